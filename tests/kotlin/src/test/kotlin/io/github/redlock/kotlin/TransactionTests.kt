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

package io.github.redlock.kotlin

import io.github.redlock.LeaseLostException
import io.github.redlock.RedLocked
import io.github.redlock.autoconfigure.RedLockAutoConfiguration
import io.github.redlock.test.EmbeddedRedLock
import io.r2dbc.spi.ConnectionFactories
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatExceptionOfType
import org.junit.jupiter.api.BeforeEach
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.ImportAutoConfiguration
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Configuration
import org.springframework.r2dbc.connection.R2dbcTransactionManager
import org.springframework.r2dbc.core.DatabaseClient
import org.springframework.r2dbc.core.await
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional

/**
 * Tests for transactions of another bean that a locked suspending function begins on its dispatcher.
 */
@SpringBootTest(classes = [Database::class, Ledger::class, Locks::class], properties = ["redlock.node-timeout=500ms"])
@ImportAutoConfiguration(AopAutoConfiguration::class, RedLockAutoConfiguration::class)
@EmbeddedRedLock
class TransactionTests {

	@Autowired
	private lateinit var locks: Locks

	@Autowired
	private lateinit var ledger: Ledger

	@Autowired
	private lateinit var database: DatabaseClient

	@BeforeEach
	fun createTable() {
		database.sql("drop table if exists entry; create table entry (n int)").then().block()
	}

	@Test
	fun commitsWhileTheLockIsHeld() {
		runBlocking(Dispatchers.Default) {
			locks.held {
				assertThat(ledger.book()).isEqualTo(1)
				assertThat(ledger.bookAsFlow().toList()).containsExactly(1)
			}
		}
		assertThat(entries()).isEqualTo(2)
	}

	@Test
	fun rollsBackASuspendingFunctionIfTheLockIsLost() {
		assertRolledBack { ledger.book() }
	}

	@Test
	fun rollsBackAFlowIfTheLockIsLost() {
		assertRolledBack { ledger.bookAsFlow().toList() }
	}

	private fun assertRolledBack(transaction: suspend () -> Unit) {
		assertThatExceptionOfType(LeaseLostException::class.java)
			.isThrownBy { runBlocking(Dispatchers.Default) { locks.lost(transaction) } }
			.withMessageContaining("is rolled back")
		assertThat(entries()).isZero()
	}

	private fun entries() = database.sql("select n from entry").fetch().all().count().block()

}

@Configuration(proxyBeanMethods = false)
@EnableTransactionManagement
class Database {

	private val connections = ConnectionFactories.get("r2dbc:h2:mem:///ledger?options=DB_CLOSE_DELAY=-1")

	@Bean
	fun transactionManager() = R2dbcTransactionManager(connections)

	@Bean
	fun databaseClient() = DatabaseClient.create(connections)

}

open class Locks {

	@RedLocked(name = "held")
	open suspend fun held(work: suspend () -> Unit) = work()

	@RedLocked(name = "lost", maxHold = "500ms")
	open suspend fun lost(work: suspend () -> Unit) {
		delay(600)
		work()
	}

}

open class Ledger(private val database: DatabaseClient) {

	@Transactional
	open suspend fun book(): Int {
		database.sql("insert into entry values (1)").await()
		return 1
	}

	@Transactional
	open fun bookAsFlow(): Flow<Int> = flow { emit(book()) }

}
