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

package io.github.redlock.woven;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

import io.github.redlock.RedLocked;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.jspecify.annotations.Nullable;

/**
 * Is woven, but not for the method whose annotation is too far from {@link RedLocked}.
 */
public class Remote {

	@RedLocked
	void near() {
	}

	@Indirectly
	void far() {
	}

	@Composed
	@Retention(RetentionPolicy.RUNTIME)
	@interface Indirectly {

	}

	@RedLocked
	@Retention(RetentionPolicy.RUNTIME)
	@interface Composed {

	}

	/**
	 * Weaves that method.
	 */
	@Aspect
	public static class Other {

		/**
		 * Run the method.
		 * @param joinPoint the call
		 * @return the result of the method
		 * @throws Throwable the exception of the method
		 */
		@Around("execution(void io.github.redlock.woven.Remote.far())")
		public @Nullable Object proceed(ProceedingJoinPoint joinPoint) throws Throwable {
			return joinPoint.proceed();
		}

	}

}
