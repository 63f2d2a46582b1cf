/*
 * Copyright 2026 the original author or authors.
 *
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *      https://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

package io.github.redlock.interceptor;

import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.stream.Stream;

import io.github.redlock.KeyRules;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NativeDetector;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.AccessException;
import org.springframework.expression.BeanResolver;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.MethodExecutor;
import org.springframework.expression.TypeLocator;
import org.springframework.expression.TypedValue;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Converts values to the text of a key. Equal values have the same text in every process.
 * Unlike {@link Object#toString()}, the text does not depend on object identity, the
 * order of a hash table, or the locale and time zone of the JVM.
 */
final class KeyText {

	/** Set for keys that project or select elements: lists are sorted as well. */
	private final boolean unordered;

	private final StandardEvaluationContext context = new StandardEvaluationContext();

	/**
	 * Create a converter.
	 * @param unordered whether lists with the same elements have the same text; SpEL
	 * turns a set into a list when it projects or selects its elements
	 * @param beans resolves the beans in expressions
	 * @param types resolves the types in expressions
	 */
	KeyText(boolean unordered, BeanResolver beans, TypeLocator types) {
		this.unordered = unordered;
		this.context.setBeanResolver(beans);
		this.context.setTypeLocator(types);
		this.context.setTypeConverter(new Converter());
		this.context.setMethodResolvers(new ArrayList<>(List.of(new MethodResolver())));
	}

	/**
	 * Return a context whose expressions convert values in this way: when they
	 * concatenate them, and when they call {@code toString()}, {@code String.join},
	 * {@code String.format} or a method for hashes.
	 * @return the context, which all calls share
	 */
	StandardEvaluationContext context() {
		return this.context;
	}

	/**
	 * Convert a value.
	 * @param value the value
	 * @return its text
	 * @throws IllegalArgumentException if equal values could have different texts
	 */
	String of(@Nullable Object value) {
		Object content = withoutOptional(value);
		return switch (content) {
			case null -> ofObject(null);
			case Enum<?> constant -> constant.name();
			case Map<?, ?> map -> of(map.entrySet());
			case Map.Entry<?, ?> entry -> of(entry.getKey()) + "=" + of(entry.getValue());
			case Collection<?> collection -> ofElements(collection).toString();
			case Object array when array.getClass().isArray() -> of(Arrays.asList(ObjectUtils.toObjectArray(array)));
			case Date date when !(date instanceof java.sql.Date || date instanceof java.sql.Time) ->
				date.toInstant().toString();
			case Calendar calendar -> calendar.toInstant().toString();
			case TimeZone zone -> zone.getID();
			case InetAddress address -> address.getHostAddress();
			case Record values -> ofRecord(values);
			default -> ofObject(content);
		};
	}

	private List<String> ofElements(Collection<?> collection) {
		Stream<String> texts = collection.stream().map(this::of);
		return ((collection instanceof List && !this.unordered) ? texts : texts.sorted()).toList();
	}

	// a toString() that the record itself declares is used unchanged
	private String ofRecord(Record values) {
		if (NativeDetector.inNativeImage()) {
			return ofObject(values);
		}
		List<String> generated = new ArrayList<>();
		List<String> texts = new ArrayList<>();
		for (RecordComponent component : values.getClass().getRecordComponents()) {
			if (!component.getAccessor().trySetAccessible()) {
				return ofObject(values);
			}
			Object value = ReflectionUtils.invokeMethod(component.getAccessor(), values);
			generated.add(component.getName() + "=" + value);
			texts.add(component.getName() + "=" + of(value));
		}
		String name = values.getClass().getSimpleName();
		return values.toString().equals(name + generated) ? name + texts : ofObject(values);
	}

	private static String ofObject(@Nullable Object value) {
		String text = String.valueOf(value);
		if (value != null && text.indexOf('@') > 0 && (text.equals(ObjectUtils.identityToString(value))
				|| text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode())))) {
			throw new IllegalArgumentException("a " + value.getClass().getName()
					+ " does not override toString(), so equal objects would have different keys; "
					+ "use one of its properties");
		}
		return text;
	}

	// a format may require these types, whose text is the same in every process
	private @Nullable Object formattable(@Nullable Object value) {
		// the arguments of a format may be in one array
		if (value != null && value.getClass() == Object[].class) {
			return Stream.of((Object[]) value).map(this::formattable).toArray();
		}
		boolean unchanged = value == null || value instanceof Number || value instanceof Boolean
				|| value instanceof Character || value instanceof TemporalAccessor;
		return unchanged ? value : of(value);
	}

	// the hash of an enum, and of what contains one, differs from process to process
	private int hash(Object value) {
		String text = of(value);
		if (!(value instanceof String)) {
			KeyRules.checkIdentity(text);
		}
		return text.hashCode();
	}

	private TypedValue format(Locale locale, Object format, Object... arguments) {
		boolean array = arguments.length == 1 && arguments[0] != null && arguments[0].getClass() == Object[].class;
		Object[] values = array ? (Object[]) arguments[0] : arguments;
		return new TypedValue(
				String.format(locale, (String) format, Stream.of(values).map(this::formattable).toArray()));
	}

	/**
	 * Unwrap an optional value.
	 * @param value the value, of any type
	 * @return its content, {@code null} if it is empty, or the value itself if it is not
	 * optional
	 */
	static @Nullable Object withoutOptional(@Nullable Object value) {
		return switch (value) {
			case Optional<?> optional -> optional.orElse(null);
			case OptionalInt optional -> optional.isPresent() ? optional.getAsInt() : null;
			case OptionalLong optional -> optional.isPresent() ? optional.getAsLong() : null;
			case OptionalDouble optional -> optional.isPresent() ? optional.getAsDouble() : null;
			case null, default -> value;
		};
	}

	private final class Converter extends StandardTypeConverter {

		@Override
		public boolean canConvert(@Nullable TypeDescriptor sourceType, TypeDescriptor targetType) {
			return targetType.getType() == String.class || super.canConvert(sourceType, targetType);
		}

		@Override
		public @Nullable Object convertValue(@Nullable Object value, @Nullable TypeDescriptor sourceType,
				TypeDescriptor targetType) {
			return (value != null && targetType.getType() == String.class) ? of(value)
					: super.convertValue(value, sourceType, targetType);
		}

	}

	private final class MethodResolver extends ReflectiveMethodResolver {

		@Override
		public @Nullable MethodExecutor resolve(EvaluationContext context, Object target, String name,
				List<TypeDescriptor> argumentTypes) throws AccessException {
			if (argumentTypes.isEmpty() && name.equals("toString")) {
				return (evaluation, value, arguments) -> new TypedValue(of(value));
			}
			if (argumentTypes.isEmpty() && name.equals("hashCode")) {
				return (evaluation, value, arguments) -> new TypedValue(hash(value));
			}
			if ((target == Objects.class || target == Arrays.class) && name.startsWith("hash")) {
				return (evaluation, value, arguments) -> new TypedValue(hash(arguments));
			}
			if (target == String.class && name.equals("join") && argumentTypes.size() == 2
					&& argumentTypes.get(1) != null && argumentTypes.get(1).isCollection()) {
				return (evaluation, value, arguments) -> new TypedValue(
						String.join(String.valueOf(arguments[0]), ofElements((Collection<?>) arguments[1])));
			}
			boolean converts = (target == String.class && name.equals("valueOf"))
					|| (target == Objects.class && name.equals("toString"));
			if (converts && argumentTypes.size() == 1) {
				return (evaluation, value, arguments) -> new TypedValue(
						(arguments[0] instanceof char[] text) ? String.valueOf(text) : of(arguments[0]));
			}
			if (target instanceof String && name.equals("formatted")) {
				return (evaluation, value, arguments) -> format(Locale.ROOT, value, arguments);
			}
			if (target == String.class && name.equals("format")) {
				return (evaluation, value, arguments) -> (arguments[0] instanceof Locale locale)
						? format(locale, arguments[1], Arrays.copyOfRange(arguments, 2, arguments.length))
						: format(Locale.ROOT, arguments[0], Arrays.copyOfRange(arguments, 1, arguments.length));
			}
			if (target instanceof String && argumentTypes.isEmpty() && name.equals("toLowerCase")) {
				return (evaluation, value, arguments) -> new TypedValue(((String) value).toLowerCase(Locale.ROOT));
			}
			if (target instanceof String && argumentTypes.isEmpty() && name.equals("toUpperCase")) {
				return (evaluation, value, arguments) -> new TypedValue(((String) value).toUpperCase(Locale.ROOT));
			}
			return super.resolve(context, target, name, argumentTypes);
		}

	}

}
