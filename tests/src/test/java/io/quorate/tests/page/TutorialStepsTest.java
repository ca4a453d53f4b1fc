package io.quorate.tests.page;

import static io.quorate.cli.manual.TutorialSources.LOCKS;
import static io.quorate.cli.manual.TutorialSources.PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.proto.trace.v1.Span;
import io.quorate.cli.command.TutorialTerminal;
import io.quorate.cli.manual.ShownOutput;
import io.quorate.cli.manual.TutorialSources;
import io.quorate.tests.tables.SpanReceiver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/tutorial.md from its first step to its last, in one terminal and two browsers. */
@Tag("release")
class TutorialStepsTest {
    private static final String TRACE = "## 12. Follow one request";
    private static final String DONE = "Done, in trace ";
    private static final int PAGE_PORT = 7108;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** A failure leaves the logs of all processes here. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private TutorialTerminal terminal;

    @BeforeEach
    void openTerminal() throws IOException {
        terminal = new TutorialTerminal(directory);
    }

    @AfterEach
    void closeTerminal() {
        terminal.close();
    }

    @Test
    @Timeout(1800)
    void itsCommandsAndPagesShowWhatItSays() throws IOException {
        buildAndDeployTheService();
        save(TutorialSources.thirdVersion());
        follow(TutorialSources.THIRD_VERSION);
        List<String> signIn = PAGE.blocks("## 9. Sign users in", "sh");
        terminal.type(signIn.getFirst());
        save(TutorialSources.web());
        run("## 9. Sign users in", signIn.subList(1, signIn.size()));
        follow("## 10. Add a live page");
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> new Socket(terminal.host(), PAGE_PORT).close());

        try (Browser ann = Browser.reaching(terminal.host());
                Browser bob = Browser.reaching(terminal.host())) {
            signIn("ann", ann);
            signIn("bob", bob);
            shareALock(ann, bob);
            getAMail(ann);
            followATrace(bob, ann);
        }
    }

    private void buildAndDeployTheService() throws IOException {
        follow("## 1. Create the project");
        save(TutorialSources.firstVersion());
        terminal.type(PAGE.blocks("## 3. Test it", "sh").getFirst()); // This terminal's mvn runs no tests.
        follow("## 4. Run it");
        save(Map.of(LOCKS, TutorialSources.firstVersion().get(LOCKS).replace("held by", "taken by")));
        follow("### Edit, compile, run");
        follow("## 5. Run three nodes");
        follow("## 6. Kill the leader");
        save(TutorialSources.secondVersion());
        follow(TutorialSources.SECOND_VERSION);
    }

    private void signIn(String name, Browser browser) {
        browser.open("http://" + terminal.host() + ":" + PAGE_PORT, "/");
        browser.signInAtProvider(name);
        browser.awaitText("#user", "Signed in as " + name);
        browser.awaitText("#board", "printer: ann");
    }

    private static void shareALock(Browser ann, Browser bob) {
        submit(ann, "take", "coffee", 600);
        List.of(ann, bob).forEach(browser -> browser.awaitText("#board", "coffee: login|ann"));
        submit(bob, "take", "coffee", 600);
        bob.awaitText("#answer", "held by login|ann");
        submit(bob, "give-back", "coffee", 600);
        bob.awaitText("#answer", "you do not hold that lock");
        submit(ann, "give-back", "coffee", 600);
        List.of(ann, bob)
                .forEach(browser -> Browser.eventually(() -> assertThat(browser.texts("#board li"))
                        .contains("printer: ann")
                        .doesNotContain("coffee: login|ann")));
    }

    private void getAMail(Browser ann) throws IOException {
        String heading = "## 11. Add a worker";
        List<String> blocks = PAGE.blocks(heading, "sh");
        terminal.type(blocks.getFirst());
        String trace = takeTea(ann);
        run(heading, blocks.subList(1, blocks.size()));
        assertThat(directory.resolve("mails.log")).content().contains(trace);
    }

    private void followATrace(Browser bob, Browser ann) throws IOException {
        List<String> blocks = PAGE.blocks(TRACE, "sh");
        try (SpanReceiver collector = new SpanReceiver(new InetSocketAddress(terminal.host(), 4318))) {
            terminal.type(blocks.getFirst());
            String trace = takeTea(bob);
            List<String> shown = PAGE.blocks(TRACE, "console")
                    .getFirst()
                    .lines()
                    .map(line -> line.replace("└─", "").strip())
                    .toList();
            await().atMost(PATIENCE).untilAsserted(() -> assertChain(collector, trace, shown));
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(directory.resolve("mails.log")).content().contains(trace));

            submit(bob, "take", "milk", 600);
            ann.awaitText("#board", "milk: login|bob");
            terminal.type(blocks.getLast());
            assertThat(terminal.type("jobs -r\n")).doesNotContain("Running");
        }
    }

    /** Asserts that the trace has spans of these names, and that each is a child of the one before it. */
    private static void assertChain(SpanReceiver collector, String trace, List<String> names) {
        List<Span> candidates = collector.all().stream()
                .filter(span -> SpanReceiver.hex(span.getTraceId()).equals(trace))
                .toList();
        for (String name : names) {
            assertThat(candidates).extracting(Span::getName).contains(name);
            candidates = candidates.stream()
                    .filter(span -> span.getName().equals(name))
                    .flatMap(span -> collector.childrenOf(SpanReceiver.hex(span.getSpanId())).stream())
                    .toList();
        }
    }

    /** Returns the id of the trace that the page shows. */
    private static String takeTea(Browser browser) {
        submit(browser, "take", "tea", 2);
        browser.awaitText("#answer", DONE);
        return browser.texts("#answer").getFirst().substring(DONE.length());
    }

    private static void submit(Browser browser, String button, String lock, int seconds) {
        browser.script("""
                document.getElementById("answer").textContent = "";
                const fields = document.forms[0].elements;
                [fields.lock.value, fields.seconds.value] = arguments;
                """, lock, seconds);
        browser.click("button[value=" + button + "]");
    }

    private void save(Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            terminal.save(file.getKey(), file.getValue());
        }
    }

    private void follow(String heading) throws IOException {
        run(heading, PAGE.blocks(heading, "sh"));
    }

    private void run(String heading, List<String> blocks) throws IOException {
        for (String block : blocks) {
            Optional<ShownOutput> shown = PAGE.outputOf(heading, block);
            // A timer, a follower, a worker or a new build may need a moment.
            if (block.matches("(quorate status|locks holder|curl|tail).*\n")) {
                await().atMost(PATIENCE).untilAsserted(() -> shown.orElseThrow().assertIsIn(terminal.type(block)));
            } else {
                String printed = terminal.type(block);
                shown.ifPresent(output -> output.assertIsIn(printed));
            }
        }
    }
}
