package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.security.auth.module.UnixSystem;
import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.client.json.Json;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.remote.RemoteWebDriver;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The Chromium on the PATH, headless and unable to resolve host names. Its driver is started here and used as a remote one, so
 * Selenium Manager, which downloads browsers, never runs. Elements are named by CSS selectors.
 */
final class Browser implements AutoCloseable {
    private static final String PACKAGES = "chromium chromium-driver";

    private final ChromeDriverService service;
    private final RemoteWebDriver driver;
    private String origin;

    Browser() throws IOException {
        this("", false);
    }

    /** Opens a browser that finds one name at the loopback address, and accepts any certificate. */
    Browser(String host) throws IOException {
        this("MAP " + host + " 127.0.0.1, ", true);
    }

    /** Opens a browser that also reaches another loopback address. */
    static Browser reaching(String address) throws IOException {
        return new Browser("EXCLUDE " + address + ", ", false);
    }

    private Browser(String hostRules, boolean anyCertificate) throws IOException {
        ChromeOptions options = new ChromeOptions()
                .setBinary(onPath("chromium", PACKAGES))
                .addArguments("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync")
                .addArguments("--disable-background-networking", "--disable-component-update", "--no-proxy-server")
                .addArguments("--host-resolver-rules=" + hostRules + "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
                .addArguments("--disable-dev-shm-usage", "--window-size=1280,1600");
        if (new UnixSystem().getUid() == 0) {
            options.addArguments("--no-sandbox");
        }
        options.setAcceptInsecureCerts(anyCertificate);
        options.setCapability("goog:loggingPrefs", Map.of("browser", "ALL", "performance", "ALL"));
        service = new ChromeDriverService.Builder()
                .usingDriverExecutable(onPath("chromedriver", PACKAGES))
                .build();
        service.start();
        try {
            driver = new RemoteWebDriver(service.getUrl(), options, false);
        } catch (RuntimeException e) {
            service.stop();
            throw e;
        }
    }

    /** Also looks in {@code /usr/sbin}, which Debian puts only on root's PATH. */
    static File onPath(String program, String packages) {
        return Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
                .map(directory -> new File(directory, program))
                .filter(file -> file.isFile() && file.canExecute())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        program + " is not on the PATH. On Debian, run: apt-get install " + packages));
    }

    /** Opens the page at a loopback port, and discards the logs of earlier pages. */
    void open(int port) {
        open(port, TopologyPage.PATH);
    }

    void open(int port, String path) {
        open("http://127.0.0.1:" + port, path);
    }

    void open(String site, String path) {
        driver.get("about:blank");
        log("browser");
        log("performance");
        origin = site;
        driver.get(origin + path);
    }

    /** Opens an empty tab, switches to it and returns its handle. */
    String newTab() {
        return driver.switchTo().newWindow(WindowType.TAB).getWindowHandle();
    }

    void switchTo(String tab) {
        driver.switchTo().window(tab);
    }

    void back() {
        driver.navigate().back();
    }

    String address() {
        return driver.getCurrentUrl();
    }

    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    void visit(String url) {
        driver.get(url);
    }

    /** Returns the visible text of each match, read at one instant. */
    List<String> texts(String selector) {
        Object texts =
                script("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText.trim())", selector);
        return ((List<?>) texts).stream().map(String::valueOf).toList();
    }

    void awaitText(String selector, String... parts) {
        eventually(() -> assertThat(String.join("\n", texts(selector)))
                .as(() -> selector + " in " + texts("body"))
                .contains(parts));
    }

    void awaitAbsent(String selector) {
        eventually(() -> assertThat(texts(selector)).as(selector).isEmpty());
    }

    /** Clicks an element as soon as it is there and enabled. */
    void click(String selector) {
        clickEvenIfDisabled(selector + ":not([aria-disabled=true])");
    }

    void clickEvenIfDisabled(String selector) {
        eventually(() -> driver.findElement(By.cssSelector(selector)).click());
    }

    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Fills in the forms that the npm package oidc-provider has for development. */
    void signInAtProvider(String name) {
        click("input[name=login]");
        press(name);
        click("input[name=password]");
        press("any");
        click("button[type=submit]");
        awaitText("h1", "Authorize");
        click("button[type=submit]");
    }

    void tabTo(String selector) {
        for (int presses = 0; presses < 50 && !hasFocus(selector); presses++) {
            press(Keys.TAB);
        }
        assertThat(hasFocus(selector)).as("Tab reaches %s", selector).isTrue();
    }

    boolean hasFocus(String selector) {
        return Boolean.TRUE.equals(script("return document.activeElement.matches(arguments[0])", selector));
    }

    Object script(String source, Object... arguments) {
        return driver.executeScript(source, arguments);
    }

    /** Asserts that the page has asked only its own origin, and has caused no script error or violation of its policy. */
    void assertNoOutsideRequestOrError() throws IOException {
        ObjectMapper json = Json.MAPPER;
        List<String> urls = new ArrayList<>();
        for (String line : log("performance")) {
            JsonNode event = json.readTree(line).path("message");
            if (event.path("method").asString().equals("Network.requestWillBeSent")) {
                urls.add(event.at("/params/request/url").asString());
            }
        }
        assertThat(urls).isNotEmpty().allMatch(url -> url.startsWith(origin + "/"));
        assertThat(log("browser")).allMatch(line -> line.startsWith(origin + "/api/"), "a failed call to the API");
    }

    private List<String> log(String type) {
        return driver.manage().logs().get(type).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Selects the button of the action with this title. */
    static String action(String title) {
        return "button[aria-label$='" + title + "']";
    }

    static String shard(String name) {
        return "[data-shard='" + name + "']";
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(40))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        try {
            driver.quit();
        } finally {
            service.stop();
        }
    }
}
