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

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLocked;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import io.netty.util.HashedWheelTimer;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.annotation.AliasFor;
import org.springframework.samples.redlock.SampleService;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the places where {@link RedLocked @RedLocked} is supported, with each kind of
 * proxy.
 */
@EmbeddedRedLock
class PlacementTests {

	private static final List<String> NOTHING = List.of("nothing");

	private final ApplicationContextRunner contexts;

	PlacementTests(RedisMasters masters) {
		this.contexts = LockedApplication.runner(masters).withBean(Service.class, ServiceBean::new);
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void guardsWithEveryKindOfProxyWithAndWithoutAspectJ(boolean proxyTargetClass, boolean aspectj) {
		this.contexts.withPropertyValues("spring.aop.proxy-target-class=" + proxyTargetClass)
			.withClassLoader(aspectj ? new FilteredClassLoader("none") : new FilteredClassLoader("org.aspectj"))
			.run((context) -> {
				Service service = context.getBean(Service.class);
				assertThat(AopUtils.isCglibProxy(service)).isEqualTo(proxyTargetClass);
				assertThat(Proxy.isProxyClass(service.getClass())).isEqualTo(!proxyTargetClass);
				assertThat(service.onInterface("a")).containsExactly("ServiceBean.onInterface:a");
				assertThat(service.onClass("b")).containsExactly("ServiceBean.onClass:b");
				assertThat(service.composed("c")).containsExactly("orders:c");
				assertThat(service.generic("d")).containsExactly("generic:d");
				assertThat(service.byDefault("e")).containsExactly("ServiceBean.byDefault:e");
				assertThat(service.inherited("f")).containsExactly("ServiceBean.inherited:f");
				assertThat(service.plain()).isEqualTo(NOTHING);
			});
	}

	@Test
	void guardsWithoutProxyAutoConfiguration() {
		this.contexts.withPropertyValues("spring.aop.auto=false")
			.run((context) -> assertThat(context.getBean(ServiceBean.class).onInterface("a")).isNotEqualTo(NOTHING));
	}

	@Test
	void guardsAMethodOfAGenericInterfaceThatASuperclassImplements() {
		this.contexts.withBean(StringHandler.class)
			.run((context) -> assertThat(((Handler<String>) context.getBean(StringHandler.class)).handle("a"))
				.containsExactly("StringHandler.handle:a"));
	}

	@Test
	void guardsNonPrivateMethodsDeclaredByAnAnnotatedClass() {
		this.contexts.withBean(Stock.class).run((context) -> {
			Stock stock = context.getBean(Stock.class);
			assertThat(stock.sell()).containsExactly("Stock.sell");
			assertThat(stock.notPublic()).containsExactly("Stock.notPublic");
			assertThat(stock.ofSuperclass()).isEqualTo(NOTHING);
			assertThat(stock).hasToString("the stock");
		});
	}

	@Test
	void annotationOnTheMethodOverridesThatOnTheClass() {
		this.contexts.withBean(Stock.class)
			.run((context) -> assertThat(context.getBean(Stock.class).named()).containsExactly("named"));
	}

	@Test
	void guardsTheMethodsOfAnAnnotatedInterface() {
		this.contexts.withBean(LockedInterface.class, OfLockedInterface::new)
			.run((context) -> assertThat(context.getBean(LockedInterface.class).work())
				.containsExactly("OfLockedInterface.work"));
	}

	@Test
	void guardsAMethodOfAnAnnotatedInterfaceThatASuperclassImplements() {
		this.contexts.withBean(LockedInterface.class, Inheriting::new)
			.run((context) -> assertThat(context.getBean(LockedInterface.class).work())
				.containsExactly("Inheriting.work"));
	}

	@Test
	void namesTheUserClassInsteadOfItsProxy() {
		this.contexts.withUserConfiguration(Jobs.class)
			.run((context) -> assertThat(context.getBean(Jobs.class).job()).containsExactly("Jobs.job"));
	}

	@Test
	void guardsAClassWhosePackageStartsLikeThoseOfSpring() {
		this.contexts.withBean(SampleService.class)
			.run((context) -> assertThat(context.getBean(SampleService.class).keys("a")).isEqualTo("sample:a"));
	}

	@Test
	void inspectsOnlyClassesWithTheAnnotation() {
		assertThat(List.of(Stock.class, OfLockedInterface.class, Overriding.class, ServiceBean.class))
			.allMatch(LockedMethods::isCandidate);
		assertThat(List.of(SpringApplication.class, ArrayList.class, HashedWheelTimer.class))
			.noneMatch(LockedMethods::isCandidate);
	}

	@Test
	void inspectsAClassThatRefersToAMissingClass() throws ClassNotFoundException {
		OverridingClassLoader loader = new OverridingClassLoader(new FilteredClassLoader(Missing.class));
		loader.excludeClass(Missing.class.getName());
		assertThat(LockedMethods.isCandidate(Incomplete.class)).isFalse();
		assertThat(LockedMethods.isCandidate(loader.loadClass(Incomplete.class.getName()))).isTrue();
	}

	@Test
	void guardsAMethodThatOverridesAnAnnotatedOne() {
		this.contexts.withBean(Overriding.class)
			.run((context) -> assertThat(context.getBean(Overriding.class).work()).containsExactly("Overriding.work"));
	}

	@Test
	void guardsAMethodThatIsNotPublic() {
		this.contexts.withBean(NotPublic.class)
			.run((context) -> assertThat(context.getBean(NotPublic.class).work()).containsExactly("NotPublic.work"));
	}

	@Test
	void namesTheLocksOfAProxyBeanAfterItsInterface() {
		this.contexts.withBean("client", LockedClient.class, () -> proxy(LockedClient.class))
			.withBean("mapper", ProxyFactoryBean.class)
			.run((context) -> {
				assertThat(context.getBean(LockedClient.class).work()).containsExactly("LockedClient.work");
				assertThat(context.getBean(LockedMapper.class).work()).containsExactly("LockedMapper.work");
			});
	}

	@Test
	void doesNotGuardTheFallbackOfAnAnnotatedClass() {
		this.contexts.withBean(WithFallback.class).run((context) -> {
			WithFallback bean = context.getBean(WithFallback.class);
			assertThat(bean.work()).containsExactly("WithFallback.work");
			assertThat(bean.later()).isEqualTo(NOTHING);
		});
	}

	@Test
	void guardsAnOverloadOfTheFallbackOfAnAnnotatedClass() {
		this.contexts.withBean(WithOverloadedFallback.class).run((context) -> {
			WithOverloadedFallback bean = context.getBean(WithOverloadedFallback.class);
			assertThat(bean.work("a")).containsExactly("work:a");
			try (Lease lease = context.getBean(RedLockClient.class).lock("work:a").acquire()) {
				assertThat(bean.work("a")).containsExactly("busy");
			}
		});
	}

	@Test
	void guardsAnOverriddenOverloadOfTheFallback() {
		this.contexts.withBean(OverridingOverload.class).run((context) -> {
			OverridingOverload bean = context.getBean(OverridingOverload.class);
			assertThat(bean.work("a")).containsExactly("work:a");
			assertThat(bean.work("a", 1)).isEqualTo(NOTHING);
		});
	}

	@Test
	void annotationOnAnInterfaceAppliesToTheMethodsThatItInherits() {
		this.contexts.withBean(InheritingApi.class, () -> PlacementTests::locked)
			.run((context) -> assertThat(context.getBean(InheritingApi.class).call()).containsExactly("api"));
	}

	@Test
	void annotationOnAnInterfaceAppliesOnlyToItsOwnMethods() {
		this.contexts.withBean(Report.class, PaymentsAndReport::new).run((context) -> {
			assertThat(context.getBean(Report.class).report()).isEqualTo(NOTHING);
			assertThat(((Payments) context.getBean(Report.class)).pay("a")).containsExactly("PaymentsAndReport.pay:a");
		});
	}

	@Test
	void refusesInterfacesThatLockAMethodInDifferentWays() {
		this.contexts.withBean(Conflicting.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("Payments, ")
				.hasMessageContaining("Transfers")
				.hasMessageContaining("ambiguous"));
		this.contexts.withBean(Resolved.class)
			.run((context) -> assertThat(context.getBean(Payments.class).pay("a")).containsExactly("resolved:a"));
	}

	@Test
	void findsTheFallbackBesideTheMethodOfASuperclass() {
		this.contexts.withBean(OrderHandler.class).run((context) -> {
			OrderHandler bean = context.getBean(OrderHandler.class);
			try (Lease lease = context.getBean(RedLockClient.class).lock(List.of("private", "generic")).acquire()) {
				assertThat(bean.withPrivateFallback()).isEqualTo("private fallback");
				assertThat(bean.generic("a")).isEqualTo("fallback for a");
			}
		});
	}

	@Test
	void callsTheFallbackOnTheObjectItselfIfTwoProxiesWrapIt() {
		this.contexts.withBean("second", DefaultAdvisorAutoProxyCreator.class)
			.withBean(OrderHandler.class)
			.run((context) -> {
				try (Lease lease = context.getBean(RedLockClient.class).lock("private").acquire()) {
					assertThat(context.getBean(OrderHandler.class).withPrivateFallback()).isEqualTo("private fallback");
				}
			});
	}

	@Test
	void guardsARepositoryWhoseTargetLacksItsInterface() {
		this.contexts.withBean(RepositoryFactoryBean.class).run((context) -> {
			LockedRepository repository = context.getBean(LockedRepository.class);
			assertThat(repository.work()).containsExactly("LockedRepository.work");
			assertThat(repository.inherited()).containsExactly("LockedRepository.inherited");
			try (Lease lease = context.getBean(RedLockClient.class).lock("LockedRepository.work").acquire()) {
				assertThat(repository.work()).containsExactly("later");
			}
		});
	}

	@Test
	void guardsRepositoriesThatAreCalledThroughAGenericInterface() {
		this.contexts.withBean("stock", CrudFactoryBean.class, () -> new CrudFactoryBean(StockRepository.class))
			.withBean("customers", CrudFactoryBean.class, () -> new CrudFactoryBean(CustomerRepository.class))
			.withBean("whole", CrudFactoryBean.class, () -> new CrudFactoryBean(WholeRepository.class))
			.run((context) -> {
				Crud<String> stock = context.getBean(StockRepository.class);
				assertThat(stock.save("a")).containsExactly("StockRepository.save:a");
				assertThat(stock.find("a")).containsExactly("StockRepository.find:StockRepository:a");
				assertThat(context.getBean(CustomerRepository.class).find("a"))
					.containsExactly("CustomerRepository.find:CustomerRepository:a");
				assertThat(context.getBean(WholeRepository.class).save("a")).containsExactly("WholeRepository.save");
			});
	}

	@Test
	void guardsAProxyIfOnlyOneOfItsInterfacesIsAnnotated() {
		this.contexts.withBean("job", Object.class, () -> {
			ProxyFactory factory = new ProxyFactory();
			factory.setInterfaces(Supplier.class, Job.class);
			factory.addAdvice((MethodInterceptor) (invocation) -> locked());
			return factory.getProxy();
		}).run((context) -> assertThat(((Supplier<?>) context.getBean("job")).get()).isEqualTo(List.of("Job.get")));
	}

	@ParameterizedTest
	@ValueSource(ints = { 1000, 7 })
	void usesTheConfiguredOrder(int order) {
		this.contexts.withPropertyValues((order != 1000) ? "redlock.aspect.order=" + order : "a=b")
			.run((context) -> assertThat(context.getBean(RedLockedAdvisor.class).getOrder()).isEqualTo(order));
	}

	@Test
	void doesNothingWhenDisabled() {
		this.contexts.withPropertyValues("redlock.enabled=false")
			.run((context) -> assertThat(context.getBean(Service.class).onInterface("a")).isEqualTo(NOTHING));
	}

	private static <T> T proxy(Class<T> type) {
		return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type },
				(proxy, method, arguments) -> switch (method.getName()) {
					case "work" -> locked();
					case "hashCode" -> System.identityHashCode(proxy);
					case "equals" -> proxy == arguments[0];
					default -> method.getName();
				}));
	}

	private static List<String> locked() {
		try {
			return Lease.current().keys();
		}
		catch (IllegalStateException ex) {
			return NOTHING;
		}
	}

	@Target(ElementType.METHOD)
	@Retention(RetentionPolicy.RUNTIME)
	@RedLocked(name = "orders", lease = "5s")
	@interface OrderLocked {

		@AliasFor(annotation = RedLocked.class, attribute = "key")
		String[] key();

	}

	public interface Generic<T> {

		List<String> generic(T argument);

		@RedLocked("#id")
		List<String> inherited(T id);

	}

	public interface Service extends Generic<String> {

		@RedLocked("#id")
		List<String> onInterface(String id);

		List<String> onClass(String id);

		List<String> composed(String id);

		@RedLocked("#id")
		default List<String> byDefault(String id) {
			return locked();
		}

		List<String> plain();

	}

	public interface Handler<T> {

		@RedLocked("#item")
		List<String> handle(T item);

	}

	public static class Handling {

		public List<String> handle(String other) {
			return locked();
		}

	}

	public static class StringHandler extends Handling implements Handler<String> {

	}

	public static class Base<T> {

		public List<String> inherited(T argument) {
			return locked();
		}

	}

	public static class ServiceBean extends Base<String> implements Service {

		@Override
		public List<String> onInterface(String renamed) {
			return locked();
		}

		@Override
		@RedLocked("#id")
		public List<String> onClass(String id) {
			return locked();
		}

		@Override
		@OrderLocked(key = "#id")
		public List<String> composed(String id) {
			return locked();
		}

		@Override
		@RedLocked(name = "generic", key = "#text.toLowerCase()")
		public List<String> generic(String text) {
			return locked();
		}

		@Override
		public List<String> plain() {
			return locked();
		}

	}

	public static class Inventory {

		public List<String> ofSuperclass() {
			return locked();
		}

	}

	@RedLocked
	public static class Stock extends Inventory {

		public List<String> sell() {
			return locked();
		}

		@RedLocked(name = "named")
		public List<String> named() {
			return locked();
		}

		List<String> notPublic() {
			return locked();
		}

		@Override
		public String toString() {
			return "the stock";
		}

	}

	@RedLocked
	public interface LockedInterface {

		List<String> work();

	}

	public static class OfLockedInterface implements LockedInterface {

		@Override
		public List<String> work() {
			return locked();
		}

	}

	@RedLocked(name = "work", key = "#id", fallback = "work")
	public static class WithOverloadedFallback {

		public List<String> work(String id) {
			return locked();
		}

		public List<String> work(String id, LockBusyException ex) {
			return List.of("busy");
		}

	}

	public static class OverridingOverload extends WithOverloadedFallback {

		@Override
		public List<String> work(String id) {
			return locked();
		}

		public List<String> work(String id, int helper) {
			return locked();
		}

	}

	public interface CommonApi {

		List<String> call();

	}

	@RedLocked(name = "api")
	public interface InheritingApi extends CommonApi {

	}

	@RedLocked("#id")
	public interface Payments {

		List<String> pay(String id);

	}

	@RedLocked(name = "transfers", key = "#id")
	public interface Transfers {

		List<String> pay(String id);

	}

	public interface Report {

		List<String> report();

	}

	public static class PaymentsAndReport implements Payments, Report {

		@Override
		public List<String> pay(String id) {
			return locked();
		}

		@Override
		public List<String> report() {
			return locked();
		}

	}

	public static class Conflicting implements Payments, Transfers {

		@Override
		public List<String> pay(String id) {
			return locked();
		}

	}

	public static class Resolved extends Conflicting {

		@Override
		@RedLocked(name = "resolved", key = "#id")
		public List<String> pay(String id) {
			return locked();
		}

	}

	public static class Handlers<T> {

		private final String prefix = "private ";

		@RedLocked(name = "private", fallback = "busy")
		public String withPrivateFallback() {
			return "ran";
		}

		private String busy() {
			return this.prefix + "fallback";
		}

		@RedLocked(name = "generic", fallback = "later")
		public String generic(T item) {
			return "ran";
		}

		public String later(T item) {
			return "ran";
		}

	}

	public static class OrderHandler extends Handlers<String> {

		@Override
		public String later(String item) {
			return "fallback for " + item;
		}

	}

	public static class Worker {

		public List<String> work() {
			return locked();
		}

	}

	public static class Inheriting extends Worker implements LockedInterface {

	}

	@Configuration
	public static class Jobs {

		@RedLocked
		public List<String> job() {
			return locked();
		}

	}

	public interface LockedClient {

		@RedLocked
		List<String> work();

	}

	@RedLocked
	public interface LockedMapper {

		List<String> work();

	}

	static class ProxyFactoryBean implements FactoryBean<LockedMapper> {

		@Override
		public LockedMapper getObject() {
			return proxy(LockedMapper.class);
		}

		@Override
		public Class<?> getObjectType() {
			return LockedMapper.class;
		}

	}

	public interface LockedRepository {

		@RedLocked(fallback = "later")
		List<String> work();

		@RedLocked
		List<String> inherited();

		default List<String> later() {
			return List.of("later");
		}

	}

	public static class StandardRepository {

		public List<String> inherited() {
			return NOTHING;
		}

	}

	/**
	 * Creates a proxy as Spring Data does: an interceptor implements the interface.
	 */
	static class RepositoryFactoryBean implements FactoryBean<LockedRepository> {

		@Override
		public LockedRepository getObject() {
			ProxyFactory factory = new ProxyFactory(new StandardRepository());
			factory.addInterface(LockedRepository.class);
			factory.addAdvice((MethodInterceptor) (invocation) -> invocation.getMethod().isDefault() ? InvocationHandler
				.invokeDefault(((ProxyMethodInvocation) invocation).getProxy(), invocation.getMethod()) : locked());
			return (LockedRepository) factory.getProxy();
		}

		@Override
		public Class<?> getObjectType() {
			return LockedRepository.class;
		}

	}

	public interface Job {

		@RedLocked
		Object get();

	}

	public interface Crud<T> {

		List<String> save(T entity);

		@RedLocked(key = "#root.targetClass.simpleName + ':' + #id")
		List<String> find(String id);

	}

	public interface StockRepository extends Crud<String> {

		@Override
		@RedLocked(key = "#entity")
		List<String> save(String entity);

	}

	public interface CustomerRepository extends Crud<Integer> {

	}

	@RedLocked
	public interface WholeRepository extends Crud<String> {

	}

	public static class StandardCrud implements Crud<Object> {

		@Override
		public List<String> save(Object entity) {
			return locked();
		}

		@Override
		public List<String> find(String id) {
			return locked();
		}

	}

	/**
	 * Creates a proxy as Spring Data does: its target implements only general interfaces.
	 */
	record CrudFactoryBean(Class<?> type) implements FactoryBean<Object> {

		@Override
		public Object getObject() {
			ProxyFactory factory = new ProxyFactory();
			factory.setTarget(new StandardCrud());
			factory.setInterfaces(this.type, Crud.class);
			factory.addAdvice((MethodInterceptor) (invocation) -> locked());
			return factory.getProxy();
		}

		@Override
		public Class<?> getObjectType() {
			return this.type;
		}

	}

	@RedLocked(fallback = "later")
	public static class WithFallback {

		public List<String> work() {
			return locked();
		}

		public List<String> later() {
			return locked();
		}

	}

	static class Overridden {

		@RedLocked
		List<String> work() {
			return locked();
		}

	}

	static class Overriding extends Overridden {

		@Override
		List<String> work() {
			return locked();
		}

	}

	static class NotPublic {

		@RedLocked
		protected List<String> work() {
			return locked();
		}

	}

	static class Incomplete {

		void use(Missing missing) {
		}

	}

	static class Missing {

	}

}
