package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.ui.TopologyPage;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the manual's script for browsers in a tab of its own, on a page of a balancer's origin, and records what the script reports. */
final class BrowserWatcher {
    private static final Pattern SCRIPT = Pattern.compile("```js\n(.*?)```", Pattern.DOTALL);

    /** The subclass only counts the responses that the browser accepts as streams. */
    private static final String RECORDER = """
            document.cookie = `quorate_token=${arguments[0]}; Path=/api/v1/shards; Secure; SameSite=Strict`;
            const seen = (window.seen = { rounds: [], copy: {}, streams: 0 });
            window.EventSource = class extends EventSource {
              constructor(url) {
                super(url);
                this.addEventListener("open", () => seen.streams++);
              }
            };
            const text = (base64url) => atob(base64url.replaceAll("-", "+").replaceAll("_", "/"));
            follow(
              "users",
              (entries) => {
                seen.copy = Object.fromEntries(entries.map((entry) => [text(entry.key), text(entry.value)]));
                seen.rounds.push([]);
              },
              (change) => {
                seen.copy[change.key] = change.value;
                seen.rounds.at(-1).push(change.key);
              });
            """;

    /**
     * @param rounds the keys of the events, for each time that the script has started or started over
     * @param copy the state that it has built
     */
    record Seen(List<List<String>> rounds, Map<String, String> copy, int streams) {
        List<String> lastRound() {
            return rounds.get(rounds.size() - 1);
        }
    }

    private final Browser browser;
    private final String tab;

    BrowserWatcher(Browser browser, Balancer balancer, String token) throws IOException {
        this.browser = browser;
        Matcher script = SCRIPT.matcher(Files.readString(Path.of("../docs/retries-and-changes.md")));
        assertThat(script.find()).as("the manual has a script").isTrue();
        tab = browser.newTab();
        BalancedCluster.eventually().untilAsserted(() -> {
            browser.visit("https://" + Balancer.HOST + ":" + balancer.port() + TopologyPage.PATH);
            assertThat(browser.texts(".brand")).isNotEmpty();
        });
        browser.script(script.group(1) + RECORDER, token);
        BalancedCluster.eventually()
                .untilAsserted(() -> assertThat(seen().streams()).isPositive());
    }

    Seen seen() throws IOException {
        browser.switchTo(tab);
        return Json.MAPPER.readValue((String) browser.script("return JSON.stringify(seen)"), Seen.class);
    }
}
