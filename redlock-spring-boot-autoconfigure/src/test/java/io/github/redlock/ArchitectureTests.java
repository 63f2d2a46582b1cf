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

package io.github.redlock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import com.tngtech.archunit.library.Architectures;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import org.junit.jupiter.api.Test;
import org.redisson.api.RedissonClient;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the dependencies between packages, and for the size of the engine.
 */
class ArchitectureTests {

	private static final String ROOT = "io.github.redlock";

	private static final Path ENGINE = Path.of("src/main/java/io/github/redlock/quorum");

	private static final JavaClasses CLASSES = new ClassFileImporter()
		.withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
		.importPackages(ROOT);

	@Test
	void packagesFollowTheLayersWithoutCycles() {
		Architectures.layeredArchitecture()
			.consideringOnlyDependenciesInAnyPackage(ROOT + "..")
			.layer("root")
			.definedBy(ROOT)
			.layer("quorum")
			.definedBy(ROOT + ".quorum..")
			.layer("memory")
			.definedBy(ROOT + ".memory..")
			.layer("redisson")
			.definedBy(ROOT + ".redisson..")
			.layer("rlock")
			.definedBy(ROOT + ".rlock..")
			.layer("interceptor")
			.definedBy(ROOT + ".interceptor..")
			.layer("autoconfigure")
			.definedBy(ROOT + ".autoconfigure..")
			.whereLayer("autoconfigure")
			.mayNotBeAccessedByAnyLayer()
			.whereLayer("interceptor")
			.mayOnlyBeAccessedByLayers("autoconfigure")
			.whereLayer("rlock")
			.mayOnlyBeAccessedByLayers("autoconfigure")
			.whereLayer("memory")
			.mayOnlyBeAccessedByLayers("autoconfigure")
			.whereLayer("redisson")
			.mayOnlyBeAccessedByLayers("autoconfigure")
			.whereLayer("quorum")
			.mayOnlyBeAccessedByLayers("memory", "redisson", "rlock", "autoconfigure")
			.check(CLASSES);
		SlicesRuleDefinition.slices().matching(ROOT + ".(*)..").should().beFreeOfCycles().check(CLASSES);
	}

	@Test
	void publicApiDependsOnlyOnTheJdkAndSpringAnnotations() {
		ArchRuleDefinition.classes()
			.that()
			.resideInAPackage(ROOT)
			.should()
			.onlyDependOnClassesThat()
			.resideInAnyPackage(ROOT, "java..", "org.jspecify..", "org.springframework.core.annotation",
					"org.springframework.aot.hint.annotation")
			.check(CLASSES);
	}

	@Test
	void quorumDependsOnlyOnTheJdk() {
		ArchRuleDefinition.classes()
			.that()
			.resideInAnyPackage(ROOT + ".quorum..", ROOT + ".memory..")
			.should()
			.onlyDependOnClassesThat()
			.resideInAnyPackage(ROOT, ROOT + ".quorum..", ROOT + ".memory..", ROOT + ".support", "java..",
					"org.jspecify..")
			.check(CLASSES);
	}

	@Test
	void noFileOfTheEngineHasMoreThan400Lines() throws IOException {
		try (Stream<Path> files = Files.walk(ENGINE)) {
			assertThat(files.filter(Files::isRegularFile)).isNotEmpty()
				.allSatisfy((file) -> assertThat(Files.readAllLines(file).size()).isLessThanOrEqualTo(400));
		}
	}

	@Test
	void contendedPathListsAtMost16Concepts() throws IOException {
		assertThat(Files.readAllLines(ENGINE.resolve("queue/package-info.java")))
			.filteredOn((line) -> line.contains("<li>"))
			.hasSizeBetween(1, 16);
	}

	@Test
	void onlyOneClassUsesTheLoggingOfTheJdkWhichIsSilentDuringAShutdown() {
		ArchRuleDefinition.noClasses()
			.that()
			.doNotHaveSimpleName("Loggers")
			.should()
			.callMethod(System.class, "getLogger", String.class)
			.orShould()
			.dependOnClassesThat()
			.resideInAPackage("java.util.logging")
			.check(CLASSES);
	}

	@Test
	void supportDependsOnlyOnTheJdkExceptForTheOptionalLogger() {
		ArchRuleDefinition.classes()
			.that()
			.resideInAPackage(ROOT + ".support")
			.and()
			.doNotHaveSimpleName("CommonsLogger")
			.should()
			.onlyDependOnClassesThat()
			.resideInAnyPackage(ROOT + ".support", "java..", "org.jspecify..")
			.check(CLASSES);
	}

	@Test
	void interceptorAndAutoConfigurationDoNotDependOnRedisson() {
		ArchRuleDefinition.classes()
			.that()
			.resideInAnyPackage(ROOT + ".interceptor..", ROOT + ".autoconfigure..")
			.should()
			.onlyDependOnClassesThat()
			.resideOutsideOfPackages("org.redisson..", "io.netty..")
			.check(CLASSES);
	}

	@Test
	void onlyOneClassUsesRedissonInternals() {
		ArchRuleDefinition.noClasses()
			.that()
			.doNotHaveFullyQualifiedName(ROOT + ".redisson.MasterClient")
			.should()
			.dependOnClassesThat()
			.resideInAnyPackage("org.redisson.command..", "org.redisson.client.handler..", "org.redisson.liveobject..",
					"org.redisson.pubsub..")
			.orShould()
			.dependOnClassesThat()
			.haveNameMatching(
					"org\\.redisson\\.(RedissonObject|RedissonTopic|client\\.RedisConnection|client\\.protocol\\.CommandData|connection\\.(ConnectionManager|MasterSlaveEntry))")
			.check(CLASSES);
	}

	@Test
	void onlyTheTransactionPackageDependsOnTransactions() {
		ArchRuleDefinition.noClasses()
			.that()
			.resideInAPackage(ROOT + "..")
			.and()
			.resideOutsideOfPackages(ROOT + ".interceptor.transaction", ROOT + ".autoconfigure")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("org.springframework.transaction..")
			.check(CLASSES);
	}

	@Test
	void optionalLibrariesAreUsedOnlyInTheirOwnPackages() {
		onlyIn(".autoconfigure.metrics", "io.micrometer..");
		onlyIn(".autoconfigure.health", "org.springframework.boot.health..",
				"org.springframework.boot.actuate.health..", "org.springframework.boot.actuate.autoconfigure.health..");
		onlyIn(".autoconfigure.endpoint", "org.springframework.boot.actuate.endpoint..",
				"org.springframework.boot.actuate.autoconfigure.endpoint..",
				"org.springframework.boot.actuate.audit..");
		onlyIn(".autoconfigure.testcontainers", "org.testcontainers..", "org.springframework.boot.testcontainers..");
		onlyIn(".autoconfigure.dockercompose", "org.springframework.boot.docker..");
		onlyIn(".interceptor.transaction", "org.hibernate..", "org.springframework.orm..");
	}

	private static void onlyIn(String knowing, String... optional) {
		ArchRuleDefinition.noClasses()
			.that()
			.resideInAPackage(ROOT + "..")
			.and()
			.resideOutsideOfPackage(ROOT + knowing)
			.should()
			.dependOnClassesThat()
			.resideInAnyPackage(optional)
			.check(CLASSES);
	}

	@Test
	void onlyTheReactiveExecutionAndItsTransactionsDependOnReactor() {
		ArchRuleDefinition.noClasses()
			.that()
			.haveNameNotMatching(
					ROOT + ".interceptor.(ReactiveExecution|transaction.ReactiveTransactionPostProcessor).*")
			.should()
			.dependOnClassesThat()
			.resideInAnyPackage("reactor..", "org.reactivestreams..", "io.reactivex..", "kotlin..", "kotlinx..")
			.check(CLASSES);
	}

	@Test
	void onlyOneClassDependsOnAspectJ() {
		ArchRuleDefinition.noClasses()
			.that()
			.haveNameNotMatching(ROOT + ".interceptor.RedLockedAspect(\\$.*)?")
			.should()
			.dependOnClassesThat()
			.resideInAPackage("org.aspectj..")
			.check(CLASSES);
	}

	@Test
	void noRedissonClientIsABean() {
		ArchRuleDefinition.methods()
			.that()
			.areAnnotatedWith(Bean.class)
			.should()
			.notHaveRawReturnType(RedissonClient.class)
			.check(CLASSES);
	}

}
