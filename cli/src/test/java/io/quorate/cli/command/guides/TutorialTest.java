package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.TutorialTerminal;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.manual.ManualPage;
import io.quorate.cli.manual.ShownOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/tutorial.md. Its test is run by {@code .ci/embed}, as part of examples/locks. */
class TutorialTest {
    private static final ManualPage PAGE = ManualPage.of("docs/tutorial.md");
    private static final Path EXAMPLE = Path.of("..", "examples", "locks");
    private static final String LOCKS = "src/main/java/com/example/locks/Locks.java";
    private static final String CLIENT = "src/main/java/com/example/locks/Client.java";
    private static final String SERVICE = "## 2. Write the service";
    private static final String TEST = "## 3. Test it";
    private static final String UPGRADE = "## 7. Deploy a second version";

    @Test
    void theFinishedProjectIsTheExample() throws IOException {
        List<String> first = PAGE.blocks(SERVICE, "java");
        List<String> added = PAGE.blocks(UPGRADE, "java");
        String locks = addAbove("    static final Table<", added.get(0) + "\n", first.get(0));

        // Only the example has the test against a model.
        assertThat(Files.readString(EXAMPLE.resolve("pom.xml")).replaceFirst(".*<artifactId>jqwik<.*\n", ""))
                .isEqualToIgnoringNewLines(PAGE.blocks("xml").get(0));
        assertThat(EXAMPLE.resolve(LOCKS)).hasContent(addAbove("            .build();", added.get(1), locks));
        assertThat(EXAMPLE.resolve(CLIENT)).hasContent(addAbove("            default ->", added.get(2), first.get(1)));
        assertThat(EXAMPLE.resolve("src/test/java/com/example/locks/LocksTest.java"))
                .hasContent(PAGE.blocks(TEST, "java").get(0));
    }

    private static String addAbove(String line, String added, String source) {
        return source.replace(line, added + line);
    }

    @Test
    @Tag("release")
    void itsCommandsPrintWhatItShows(@TempDir Path directory) throws IOException {
        try (TutorialTerminal terminal = new TutorialTerminal(directory)) {
            follow(terminal, "## 1. Create the project");
            List<String> first = PAGE.blocks(SERVICE, "java");
            Files.writeString(directory.resolve(LOCKS), first.get(0));
            Files.writeString(directory.resolve(CLIENT), first.get(1));
            terminal.type(PAGE.blocks(TEST, "sh").get(0)); // This terminal's mvn builds the jar, but runs no tests.
            follow(terminal, "## 4. Run it");
            Files.writeString(directory.resolve(LOCKS), first.get(0).replace("held by", "taken by"));
            follow(terminal, "### Edit, compile, run");
            follow(terminal, "## 5. Run three nodes");
            follow(terminal, "## 6. Kill the leader");
            for (String file : List.of(LOCKS, CLIENT)) {
                Files.writeString(directory.resolve(file), Files.readString(EXAMPLE.resolve(file)));
            }
            follow(terminal, UPGRADE);
        }
    }

    private static void follow(TutorialTerminal terminal, String heading) throws IOException {
        for (String block : PAGE.blocks(heading, "sh")) {
            Optional<ShownOutput> shown = PAGE.outputOf(heading, block);
            // A timer, a follower or a new build may need a moment.
            if (block.matches("(quorate status|locks holder|curl).*\n")) {
                await().atMost(TwoClusters.PATIENCE)
                        .untilAsserted(() -> shown.orElseThrow().assertIsIn(terminal.type(block)));
            } else {
                String printed = terminal.type(block);
                shown.ifPresent(output -> output.assertIsIn(printed));
            }
        }
    }
}
