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

package io.github.redlock.sample;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.support.ui.WebDriverWait;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.UseMainMethod;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the page of the shop and the console in a real browser. Screenshots are
 * written to {@code target/screenshots}; those of the README are copies.
 */
@Tag("long")
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, useMainMethod = UseMainMethod.ALWAYS)
class BrowserTests {

	private static final Duration LONG = Duration.ofSeconds(60);

	private static final Path SCREENSHOTS = Path.of("target", "screenshots");

	@LocalServerPort
	private int port;

	@Autowired
	private RedisMasters masters;

	private ChromeDriver browser;

	@BeforeEach
	void open() throws IOException {
		Optional<File> chromium = onPath("chromium");
		Optional<File> driver = onPath("chromedriver");
		Assumptions.assumeTrue(chromium.isPresent() && driver.isPresent(),
				"Skipped: there is no 'chromium' and 'chromedriver' on the path");
		ChromeOptions options = new ChromeOptions().setBinary(chromium.get())
			.addArguments("--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
					"--disable-background-networking", "--disable-component-update", "--disable-sync",
					"--force-prefers-reduced-motion");
		if ("root".equals(System.getProperty("user.name"))) {
			// otherwise it does not start
			options.addArguments("--no-sandbox");
		}
		this.browser = new ChromeDriver(
				new ChromeDriverService.Builder().usingDriverExecutable(driver.get()).usingAnyFreePort().build(),
				options);
		Files.createDirectories(SCREENSHOTS);
		resize(1400, 900);
		this.browser.get("http://localhost:" + this.port);
	}

	private static Optional<File> onPath(String name) {
		return Stream.of(System.getenv("PATH").split(File.pathSeparator))
			.map((directory) -> new File(directory, name))
			.filter(File::canExecute)
			.findFirst();
	}

	@AfterEach
	void close() {
		this.masters.heal();
		if (this.browser != null) {
			this.browser.quit();
		}
	}

	@Test
	void sellsTheStockOnlyWithTheLock() {
		press("without");
		await(() -> text("without-result").endsWith("sold"));
		assertThat(sold("without-result")).isGreaterThan(50);
		press("with");
		await(() -> text("with-result").endsWith("sold"));
		assertThat(sold("with-result")).isEqualTo(50);
		assertThat(text("with-verdict")).isEqualTo("Exactly the stock");
		await(() -> inConsole("quorum").contains("5 of 5 masters vote"));
		take("at-rest");
	}

	@Test
	void showsAnOutageAndItsEnd() {
		press("buying");
		await(() -> text("sales").matches("\\d\\d+ sold.*"));
		press("hang-0");
		press("kill-1");
		await(() -> inConsole("masters").contains("no usable answer in time"));
		await(() -> inConsole("masters").contains("Connection refused"));
		String before = text("sales");
		await(() -> !text("sales").equals(before) && !text("sales").contains("no majority"));
		press("kill-2");
		await(() -> text("sales").contains("no majority of the masters"));
		await(() -> inConsole("quorum").startsWith("No lock can be acquired: 2 of 5 masters vote"));
		take("outage");
		press("heal");
		await(() -> inConsole("quorum").startsWith("Locks can be acquired"));
		await(() -> !text("sales").contains("no majority"));
		press("buying");
		assertThat(text("buying")).isEqualTo("Start selling");
	}

	@Test
	void everyButtonOfAMasterWorks() {
		for (int i = 0; i < this.masters.size(); i++) {
			RedisMaster master = this.masters.get(i);
			long first = master.pid();
			press("wipe-" + i);
			await(() -> master.isRunning() && master.pid() != first);
			press("kill-" + i);
			await(() -> !master.isRunning());
			press("heal-" + i);
			await(master::isRunning);
			press("hang-" + i);
			press("heal-" + i);
		}
	}

	@Test
	void consoleShowsTheHolderOfALock() {
		press("buying");
		this.browser.switchTo().frame(0);
		WebElement key = this.browser.findElement(By.id("key"));
		key.sendKeys("stock:lamp\n");
		await(() -> text("answer").startsWith("stock:lamp is "));
		this.browser.switchTo().defaultContent();
		press("buying");
	}

	@Test
	void consoleDescribesOnlyWhatItKnowsOfALock() {
		enterReadyConsole();
		assertThat(this.browser.executeScript("return describeLock({key: 'a', waiting: 0})"))
			.isEqualTo("a is held by an unknown instance, and never expires. Waiting instances: 0.");
		String known = "{key: 'a', instance: 'shop', dated: true, token: Date.now() * 1000, remaining: 5000, waiting: 2}";
		assertThat(this.browser.executeScript("return describeLock(" + known + ")")).asString()
			.matches("a is held by shop for \\d.*, and expires in 5.* unless it is renewed. Waiting instances: 2.");
	}

	@Test
	void consoleKeepsSpacesInKeysAndWrapsLongNames() {
		enterReadyConsole();
		// one script, so that no refresh replaces the rows
		Object shown = this.browser.executeScript(
				"""
						const lock = {key: 'a  b', instance: 'n'.repeat(200), remaining: 5000, waiting: 2, token: Date.now() * 1000};
						showLocks({found: 1, locks: [lock]});
						showTimeline({seconds: [], losses: [{at: 0, keys: ['k'.repeat(500)]}]});
						const overflows = (part) => part.scrollWidth > part.clientWidth;
						return {key: document.querySelector('td').innerText, pageOverflows: overflows(document.documentElement),
							tableOverflows: overflows(document.querySelector('.scrolls'))};""");
		assertThat(shown).isEqualTo(Map.of("key", "a  b", "pageOverflows", false, "tableOverflows", false));
	}

	@Test
	void consoleShowsAnEmptyTableWithoutScrollbars() {
		resize(1300, 900);
		enterReadyConsole();
		Object overflow = this.browser.executeScript("""
				showLocks({found: 0, locks: []});
				const table = document.querySelector('.scrolls');
				return {x: table.scrollWidth - table.clientWidth, y: table.scrollHeight - table.clientHeight};""");
		assertThat(overflow).isEqualTo(Map.of("x", 0L, "y", 0L));
	}

	@Test
	void consoleKeepsWorkingIfTheServerRejectsALookUp() {
		enterReadyConsole();
		this.browser.executeScript("find('key').value = 'k'.repeat(10000)");
		WebElement key = this.browser.findElement(By.id("key"));
		key.sendKeys("\n");
		await(() -> text("answer").startsWith("The server rejected this key (HTTP 414)"));
		assertThat(text("quorum")).contains("can be acquired");
		key.clear();
		key.sendKeys("other\n");
		await(() -> text("answer").startsWith("other is not held."));
	}

	private void press(String id) {
		// the page adds the buttons of the masters after it has loaded
		await(() -> this.browser.findElements(By.id(id)).stream().anyMatch(WebElement::isEnabled));
		this.browser.findElement(By.id(id)).click();
	}

	private String text(String id) {
		return this.browser.findElement(By.id(id)).getText();
	}

	private int sold(String id) {
		return Integer.parseInt(text(id).replaceAll(" .*", ""));
	}

	private void enterReadyConsole() {
		await(() -> inConsole("quorum").contains("can be acquired"));
		this.browser.switchTo().frame(0);
	}

	private String inConsole(String id) {
		this.browser.switchTo().frame(0);
		try {
			return text(id);
		}
		finally {
			this.browser.switchTo().defaultContent();
		}
	}

	private void await(BooleanSupplier condition) {
		new WebDriverWait(this.browser, LONG, Duration.ofMillis(100)).until((browser) -> condition.getAsBoolean());
	}

	private void take(String name) {
		for (String scheme : List.of("light", "dark")) {
			this.browser.executeCdpCommand("Emulation.setEmulatedMedia",
					Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
			resize(1400, 900);
			save(name + "-" + scheme);
			resize(500, 2000);
			save(name + "-" + scheme + "-narrow");
		}
		resize(1400, 900);
	}

	private void resize(int width, int height) {
		this.browser.manage().window().setSize(new Dimension(width, height));
	}

	private void save(String name) {
		try {
			Files.write(SCREENSHOTS.resolve(name + ".png"), this.browser.getScreenshotAs(OutputType.BYTES));
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
