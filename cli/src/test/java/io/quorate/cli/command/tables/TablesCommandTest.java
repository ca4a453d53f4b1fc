package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.manual.ManualPage;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flags, output and exit codes of {@code quorate tables}, on a route of two shards. */
@Tag("integration")
class TablesCommandTest {
    record Note(String author, int number, Optional<String> text) {}

    record NoteKey(String author, int number) {}

    enum Status {
        PLACED,
        PAID
    }

    record Order(String customer, long number, String item, long cents, Status status) {}

    record OrderKey(String customer, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Has(String author, int number) implements Call<Boolean> {}

    private static final Table<NoteKey, Note> NOTES = Table.of("notes", NoteKey.class, Note.class);

    /** An application with a table of notes, and the orders of the manual. */
    static final class Notebook extends TableApplication {
        Notebook() {
            super(Schema.builder("notebook", Call.class)
                    .table(NOTES)
                    .table(Table.of("orders", OrderKey.class, Order.class))
                    .index(NOTES.index("by-text", "text"))
                    .query(
                            Has.class,
                            (has, state) -> state.get(NOTES, new NoteKey(has.author(), has.number()))
                                    .isPresent())
                    .allowImports()
                    .build());
        }
    }

    @Test
    void rowsGoInAndOutThroughARoute(@TempDir Path directory) throws IOException {
        // The text has characters that a terminal would act on.
        String override = Character.toString(0x202e);
        List<String> rows = IntStream.range(10, 40)
                .mapToObj(i -> "{\"author\":\"a" + i + "\",\"number\":" + i + ",\"text\":\"\\u001B" + override + "\"}")
                .toList();
        String shown = rows.get(0).replace(override, "\\" + "u202e");
        Path input = Files.write(directory.resolve("input"), rows);
        Path saved = directory.resolve("saved");
        try (LocalCluster nodes =
                LocalCluster.daemons(directory, node -> new Notebook()).init(1)) {
            nodes.run("shards create left --application notebook");
            nodes.run("shards create right --application notebook");
            nodes.apply("routes: {book: {hash: [left, right]}}\n");

            assertThat(nodes.run("tables import book notes --input " + input))
                    .isEqualTo("inserted 30 rows; 0 already present");
            assertThat(nodes.run("tables import book notes --json --input " + input))
                    .isEqualTo("{\"inserted\":0,\"present\":30}");
            assertThat(nodes.run("tables export book notes --save " + saved)).startsWith("saved 30 rows");
            assertThat(saved).hasSameTextualContentAs(input);
            assertThat(nodes.run("tables scan left notes").lines().count()).isBetween(1L, 29L);
            assertThat(nodes.run("tables get book notes a10 10")).isEqualTo(shown);
            assertThat(nodes.run("tables scan book notes a10")).isEqualTo(shown);
            assertThat(nodes.run("tables scan book notes --limit 1 --json"))
                    .isEqualTo("{\"rows\":[" + shown + "],\"more\":true}");
            assertThat(nodes.run("tables list book").lines())
                    .startsWith(
                            "version 1, accepts imports",
                            "table notes, key [author, number]",
                            "  author: string",
                            "  number: int",
                            "  text: optional<string>",
                            "  index by-text [text]: ready");

            nodes.expect(ExitCode.NOT_FOUND, "tables get book notes a10 11");
            nodes.expect(ExitCode.NOT_FOUND, "tables scan book letters");
            nodes.expect(ExitCode.NOT_FOUND, "tables list shelf");
            nodes.expect(ExitCode.USAGE, "tables list meta");
            nodes.expect(ExitCode.REFUSED, "tables export book notes --save " + saved);
            Files.writeString(input, "\n{\"author\":\"b\",\"number\":\"one\"}");
            assertThat(nodes.expect(ExitCode.USAGE, "tables import book notes --input " + input)
                            .err())
                    .contains("line 2: field number: expected an integer");

            followTheManual(nodes);
            assertThat(nodes.run("log tail left --json") + nodes.run("log tail right --json"))
                    .contains("{\"quorate.Put\":{\"table\":\"orders\"", "\"cents\":\"250\"")
                    .contains(
                            "{\"quorate.Delete\":{\"table\":\"orders\",\"key\":{\"customer\":\"bob\",\"number\":\"9\"}}}");
            checkOptionsOfScanAndPut(nodes);
        }
    }

    private static void followTheManual(LocalCluster nodes) throws IOException {
        for (String order : List.of("ann 7 tea PAID", "ann 8 tea PLACED", "bob 9 pie PAID")) {
            nodes.run("tables put book orders "
                    + "{\"customer\":\"%s\",\"number\":%s,\"item\":\"%s\",\"cents\":300,\"status\":\"%s\"}"
                            .formatted((Object[]) order.split(" ")));
        }
        ManualPage page = ManualPage.of("docs/rows.md");
        Path file = nodes.directory().resolve("order.json");
        for (String heading : List.of("## Filter and count", "## Correct one row")) {
            String block = page.blocks(heading, "sh").get(0);
            List<String> printed = new ArrayList<>();
            for (String line : block.lines().toList()) {
                String[] parts = line.replace("quorate ", "")
                        .replace(" shop ", " book ")
                        .replace("'", "")
                        .replace("order.json", file.toString())
                        .split(" > ");
                String out = nodes.run(parts[0]);
                if (parts.length == 2) {
                    Files.writeString(file, out);
                } else {
                    printed.addAll(out.lines().toList());
                }
            }
            assertThat(printed)
                    .isEqualTo(page.blocks(heading, "text").get(0).lines().toList());
        }
    }

    private static void checkOptionsOfScanAndPut(LocalCluster nodes) throws IOException {
        assertThat(nodes.run("tables scan book orders --count-by cents --json"))
                .isEqualTo(
                        "{\"groups\":[{\"value\":\"250\",\"count\":1},{\"value\":\"300\",\"count\":1}],\"count\":2}");
        assertThat(nodes.run("tables scan book notes --index by-text --count --json"))
                .isEqualTo("{\"count\":30}");
        Path was = Files.writeString(nodes.directory().resolve("was"), nodes.run("tables get book orders ann 8"));
        String put = "tables put book orders {\"item\":\"jam\"} --was " + was;
        assertThat(nodes.run(put + " --json"))
                .startsWith("{\"row\":{\"customer\":\"ann\",\"number\":\"8\",\"item\":\"jam\"");
        assertThat(nodes.printed(ExitCode.REFUSED.status(), put)).contains("has changed since it was shown, in [item]");
        Map.of(
                        "scan book orders --count --limit 5", "--limit",
                        "scan book orders --where item=a --where item=b", "--where names the field item twice",
                        "put book orders", "give either JSON or --input",
                        "put book orders --input - --was -", "cannot share standard input")
                .forEach((line, error) -> assertThat(nodes.printed(ExitCode.USAGE.status(), "tables " + line))
                        .contains(error));
    }
}
