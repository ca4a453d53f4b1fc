package io.quorate.tests.page;

import static io.quorate.tests.page.Browser.action;
import static io.quorate.tests.page.Browser.shard;
import static io.quorate.tests.page.GeneratedAnswers.add;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.ui.TopologyPage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import tools.jackson.databind.node.ObjectNode;

/** The page on generated answers. */
@Tag("release")
class PageStatesTest {
    private static final String NAMES = "tr.shard th";
    private static Browser browser;
    private GeneratedAnswers answers;
    private ObjectNode cluster = GeneratedAnswers.cluster(3);

    @BeforeAll
    static void startBrowser() throws IOException {
        browser = new Browser();
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void startServer() throws IOException {
        answers = new GeneratedAnswers();
    }

    @AfterEach
    void checkRequestsAndStopServer() throws IOException {
        try {
            browser.assertNoOutsideRequestOrError();
        } finally {
            answers.close();
        }
    }

    private void report(String code, String severity, String shard) {
        ObjectNode health = cluster.withObject("/health");
        if (health.path("findings").isEmpty()) {
            health.put("state", severity.equals("critical") ? "down" : "degraded");
        }
        add(health, "findings")
                .put("code", code)
                .put("severity", severity)
                .put("shard", shard)
                .put("message", shard + " has a problem")
                .put("nextStep", "Repair it.")
                .putArray("steps")
                .addObject()
                .put("text", "Repair it.")
                .put("commandLine", "quorate salvage rebuild " + shard)
                .put("givesUpData", true);
    }

    private void open(String headline) {
        answers.show(cluster);
        browser.open(answers.port());
        browser.awaitText("h1", headline);
    }

    @Test
    void aThousandShardsArePagedAndFilteredWithProblemsFirst() {
        cluster = GeneratedAnswers.cluster(1000);
        cluster.withObject("/shards/900").put("state", "down").remove("leader");
        report("shard_down", "critical", "s900");
        for (int i = 500; i < 600; i++) {
            cluster.withObject("/shards/" + i).put("state", "degraded");
            report("shard_at_risk", "warning", "s" + i);
        }
        open("1 shard is down");
        assertThat(browser.texts("#problems button")).containsExactly("Shard s900", "100 shards", "Show the other 99");
        browser.awaitText("#problems", "s900 has a problem", "shard_down", "May give up data. Repair it.");
        assertThat(browser.texts("#problems .steps code"))
                .containsExactly("quorate salvage rebuild s900", "quorate salvage rebuild s500");
        assertThat(browser.texts(NAMES)).hasSize(25).startsWith("s900", "s500", "s501");
        browser.click("#shards nav button:last-child");
        assertThat(browser.texts(NAMES)).hasSize(25).endsWith("s999");
        browser.press("/", "s77");
        assertThat(browser.texts(NAMES)).hasSize(11).startsWith("s77", "s770");
        browser.press(" node:n9");
        browser.awaitText("#shards", "No shard matches");
        browser.click("#problems .problem:last-child > button");
        browser.awaitText("#shards", "100 of 1,000");
    }

    @Test
    void eachOfManyFindingsOfOneCodeCanBeReadInTheListAndAtItsShard() {
        cluster = GeneratedAnswers.cluster(5);
        for (int i = 0; i < 4; i++) {
            cluster.withObject("/shards/" + i).put("state", "degraded");
            report("messages_refused", "warning", "s" + i);
        }
        open("degraded");

        browser.click("#problems [aria-expanded=false]");
        browser.awaitText("#problems", "s1 has a problem", "s3 has a problem", "quorate salvage rebuild s3");
        browser.click("#shards [aria-pressed]");
        assertThat(browser.texts(NAMES)).containsExactly("s0", "s1", "s2", "s3");
        browser.click(shard("s2") + " button");
        browser.awaitText(".details", "s2 has a problem", "messages_refused", "quorate salvage rebuild s2");
    }

    @Test
    void theAddressAndTheListingAgreeAfterBackAndInANewPage() {
        cluster.withObject("/shards/2").put("state", "degraded");
        open("healthy");
        browser.tabTo("#shards select");
        browser.press("B");
        browser.click("#shards [aria-pressed]");
        browser.click(".jumps [href='#nodes']");
        browser.press("/", "s0");
        browser.awaitText("#shards", "No shard matches");

        browser.back();
        Browser.eventually(() -> assertThat(browser.texts(NAMES)).containsExactly("s2"));
        assertThat(browser.script("return filter.value")).isEqualTo("");
        assertThat(browser.address()).endsWith("?problems=only&order=name#nodes");

        browser.open(answers.port(), TopologyPage.PATH + "?problems=only&order=name");
        browser.click("#shards [aria-pressed=true]");
        assertThat(browser.texts(NAMES)).containsExactly("s0", "s1", "s2");
    }

    @Test
    void signingOutRemovesTheErrorOfAnAction() {
        answers.requireToken("right");
        open("Sign in");
        browser.press("right", Keys.ENTER);
        browser.click(action("Start maintenance of n2"));
        browser.script("for (const id of ['confirm', 'cancel']) document.getElementById(id).click()");
        browser.awaitText("#notices", "did not answer");

        browser.click("header button:last-child");
        browser.awaitText("h1", "Sign in");
        assertThat(browser.texts("#notices")).containsExactly("");
    }

    @Test
    void onAPhoneNoLinkOfTheHeaderBreaks() {
        browser.resize(390, 800);
        try {
            open("healthy");
            assertThat(browser.script("return [innerWidth, document.documentElement.scrollWidth <= innerWidth]"))
                    .isEqualTo(List.of(390L, true));
            assertThat(browser.script("""
                            return [...document.querySelectorAll('.jumps a')].map(link => {
                              const text = new Range();
                              text.selectNodeContents(link);
                              return link.scrollWidth <= link.clientWidth ? text.getClientRects().length : 0;
                            })""")).isEqualTo(Collections.nCopies(6, 1L));
        } finally {
            browser.resize(1280, 1600);
        }
    }

    @Test
    void aPageWithATokenStaysAndLinksToTheOtherNodesWhenItsNodeIsGone() throws IOException {
        try (GeneratedAnswers second = new GeneratedAnswers()) {
            String other = "http://127.0.0.1:" + second.port();
            cluster.withObject("/nodes/0").put("httpOrigin", "http://127.0.0.1:" + answers.port());
            cluster.withObject("/nodes/1").put("httpOrigin", other);
            answers.requireToken("right");
            open("Sign in");
            browser.press("right", Keys.ENTER);
            browser.awaitText("h1", "healthy");

            browser.script("window.polls = 0; const real = fetch; fetch = (...call) => (polls++, real(...call))");
            answers.close();
            browser.script("polls = 0");
            Browser.eventually(() ->
                    assertThat((Long) browser.script("return window.polls")).isGreaterThan(3));
            browser.awaitText("#verdict", "Stale", "Open this page on");
            assertThat(browser.script("return [...document.querySelectorAll('#verdict a')].map(link => link.href)"))
                    .isEqualTo(List.of(other + TopologyPage.PATH));
        }
    }

    @Test
    void eachBackupShowsItsAgeAndItsLastVerification() {
        ObjectNode answer = cluster.objectNode();
        answer.putObject("schedule")
                .put("place", "/<b>place")
                .put("everyMillis", 3_600_000)
                .put("keep", 2);
        Instant now = Instant.now();
        for (int number = 1; number <= 2; number++) {
            add(answer, "backups")
                    .put("number", number)
                    .put("started", now.minus(Duration.ofHours(10 - number)).toString())
                    .put("bytes", 380)
                    .put("complete", number == 2)
                    .putArray("lastCopyOf");
        }
        answer.withObject("/backups/0")
                .put("damage", "objects are missing")
                .withArray("/lastCopyOf")
                .add("carts");
        answer.withObject("/backups/1")
                .put("verified", now.minus(Duration.ofHours(3)).toString());
        answers.showBackups(answer);

        open("healthy");

        browser.awaitText(
                "#backups",
                "/<b>place",
                "8 h old · verified 3 h ago",
                "9 h old · not verified",
                "objects are missing",
                "writes to carts");
    }

    @Test
    void updatesThatReorderRowsKeepFocusSelectionAndTheOpenDialog() {
        open("healthy");
        browser.click(shard("s2") + " button");
        browser.script(
                "getSelection().selectAllChildren(document.querySelector(arguments[0]))", shard("s2") + " .leader");
        cluster.withObject("/shards/2").put("state", "degraded");
        report("shard_at_risk", "warning", "s2");
        answers.show(cluster);
        browser.awaitText("h1", "degraded");
        assertThat(browser.texts(NAMES)).containsExactly("s2", "s0", "s1");
        assertThat(browser.hasFocus(shard("s2") + " button")).isTrue();
        assertThat(browser.script("return String(getSelection())")).isEqualTo("n1");

        browser.click(action("Remove n3 from s2"));
        browser.awaitText("dialog[open]", "deleted permanently", "One more failure would stop all writes");
        cluster.withObject("/shards/2/replicas/1").put("health", "failed");
        answers.show(cluster);
        browser.awaitText("dialog[open]", "2 voters, 1 working. This is no majority");
        assertThat(browser.hasFocus("#cancel")).isTrue();
        browser.press(Keys.ESCAPE);
        assertThat(browser.hasFocus(action("Remove n3 from s2"))).isTrue();
        assertThat(answers.changes()).isEmpty();
    }

    @Test
    void textStaysTextInEverySection() {
        String markup = "<img src=x onerror=alert(1)><b>" + "long".repeat(100);
        String text = markup + Character.toString(0x202e);
        cluster.withObject("/nodes/2")
                .put("name", text)
                .put("zone", text)
                .put("health", "failed")
                .put("reason", text);
        cluster.put("cluster", text).withObject("/shards/1").put("name", text);
        add(cluster, "routes")
                .put("name", "users")
                .put("kind", "ranges")
                .putArray("parts")
                .addObject()
                .put("shard", "orders")
                .put("from", text);
        add(cluster, "rebuilds")
                .put("shard", text)
                .put("node", text)
                .put("kind", "log")
                .put("done", 4)
                .put("total", 10);
        add(cluster, "standbys")
                .put("shard", text)
                .put("name", text)
                .put("target", text)
                .put("state", "paused")
                .put("lagEntries", 7);
        add(cluster, "history")
                .put("id", 1)
                .put("began", "2020-01-01T00:00:00Z")
                .put("outcome", "done")
                .putObject("action")
                .put("summary", text)
                .put("reason", text);
        report(text, "warning", text);
        open("degraded");
        browser.click(".node.bad button[aria-label]");
        for (String part :
                List.of("header", "#problems", "#nodes", "#shards", "#rebuilds", "#standbys", "#planner", "dialog")) {
            browser.awaitText(part, markup + "\\u202e");
        }
        browser.awaitText("#routes", markup + "\\u202e");
        browser.awaitText("main", "4 of 10 entries", "7 entries behind");
        assertThat(browser.texts("b, [onerror]")).isEmpty();
        assertThat(browser.script("return document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo(true);
    }

    @Test
    void aFailedChangeShowsItsProblemAndIsNotRepeated() {
        open("healthy");
        browser.click(action("Start maintenance of n2"));
        browser.click("#confirm");
        browser.awaitText("dialog[open]", "may still take effect", "<b>n2</b> did not answer");
        assertThat(answers.changes()).containsExactly("PUT /api/v1/planner/maintenance/n2");
    }

    @Test
    void aHungNodeMakesThePageStaleUntilItAnswersAgain() {
        open("healthy");
        browser.click(action("Start maintenance of n2"));
        answers.hang();
        browser.awaitText("h1", "Stale");
        browser.awaitText("dialog[open]", "disabled while the data is stale");
        browser.clickEvenIfDisabled("#confirm");
        answers.show(cluster);
        browser.awaitText("h1", "healthy");
        assertThat(answers.changes()).isEmpty();
    }

    @Test
    void anAnswerThatCannotBeDrawnDoesNotLeaveTheLastVerdictStanding() {
        open("healthy");
        cluster.remove("shards");
        answers.show(cluster);
        browser.awaitText("h1", "cannot show");
    }

    @Test
    void aReaderSignsInAndIsToldWhyActionsAreDisabled() {
        cluster.withObject("/caller")
                .put("role", "reader")
                .put("mayOperate", false)
                .put("reason", "ada is a reader");
        answers.requireToken("right");
        open("Sign in");
        browser.press("wrong", Keys.ENTER);
        browser.awaitText("[role=alert]", "the token is unknown");
        browser.press("right", Keys.ENTER);
        browser.awaitText("main", "Read-only: ada is a reader");
        browser.clickEvenIfDisabled(action("Start maintenance of n2"));
        browser.awaitText("#notices", "ada is a reader");
        assertThat(browser.texts("dialog[open]")).isEmpty();

        open("healthy");
        browser.click("header button:last-child");
        assertThat(browser.texts("#shards")).isEmpty();
        open("Sign in");
    }

    @Test
    void aNodeShowsItsVersionDiskAndRecentWrites() {
        ObjectNode node = cluster.withObject("/nodes/0").put("version", "1.2.3").put("featureLevel", 9);
        node.putObject("disk").put("sizeBytes", 4096).put("freeBytes", 1024).put("dataBytes", 2048);
        ObjectNode writes = node.putObject("writes");
        writes.put("uptimeMillis", 1000).put("entries", 100).put("batches", 10).put("batchMicros", 90_000);
        open("healthy");
        browser.awaitText("[data-node=n1]", "Release unknown");

        node.put("release", "4.5").put("commit", "0123456789".repeat(4) + "-dirty");
        writes.put("uptimeMillis", 3000).put("entries", 600).put("batches", 20).put("batchMicros", 115_000);
        answers.show(cluster);
        browser.awaitText(
                "[data-node=n1]", "Version 1.2.3", "Data 2.0 KiB", "1.0 KiB of 4.0 KiB free", "250/s", "2.5 ms");
        browser.awaitText("[data-node=n1]", "Release 4.5 · commit 01234567-dirty");

        writes.put("uptimeMillis", 500).put("entries", 0);
        answers.show(cluster);
        browser.awaitText("[data-node=n1]", "Writes –");
    }
}
