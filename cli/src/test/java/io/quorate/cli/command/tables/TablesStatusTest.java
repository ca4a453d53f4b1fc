package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a route of tables whose shards lack their keys, of pending events, of refused messages, and of an index that has met duplicates. */
@Tag("integration")
class TablesStatusTest {
    record Note(String author, int number, String text) {}

    record NoteKey(String author, int number) {}

    sealed interface Call<R> extends Request<R> {}

    record Write(String author, Note note, int events) implements Call<Note> {}

    record Forward(String author, Note note) implements Call<Void> {}

    record Keep(String author, Note note) implements Call<Note> {}

    private static final Table<NoteKey, Note> NOTES = Table.of("notes", NoteKey.class, Note.class);
    private static final Outbox<Note> MAILS = Outbox.of("mails", Note.class);

    private static Schema.Builder firstVersion() {
        return Schema.builder("notebook", Call.class)
                .table(NOTES)
                .outbox(MAILS)
                .allowImports()
                .command(Forward.class, (it, state) -> {
                    state.send(new Keep(it.note().author(), it.note()));
                    return null;
                })
                .message(Keep.class, (it, state) -> state.insert(NOTES, it.note()))
                .command(Write.class, (it, state) -> {
                    for (int i = 0; i < it.events(); i++) {
                        state.emit(MAILS, it.note());
                    }
                    return state.put(NOTES, it.note());
                });
    }

    private static void awaitStatus(LocalCluster nodes, ExitCode code, String... parts) {
        await().untilAsserted(() ->
                assertThat(nodes.expect(code, "status --json").out()).contains(parts));
    }

    @Test
    void eachProblemIsReportedAndItsStepsLoseNoRow(@TempDir Path directory) throws IOException {
        AtomicReference<Schema> schema = new AtomicReference<>(firstVersion().build());
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new TableApplication(schema.get()))
                        .withHttp()
                        .init(1);
                QuorateClient client = QuorateClient.of(nodes.address(1))) {
            nodes.run("shards create low --application notebook");
            nodes.run("shards create high --application notebook");
            nodes.apply("routes: {book: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}\n");
            TableClient book = TableClient.of(schema.get(), Router.open(client, "book"));
            Write stray = new Write("ann", new Note("zoe", 1, "hello"), 1000);
            assertThatThrownBy(() -> book.call(stray)).isInstanceOf(Refusal.class);

            nodes.run("shards trim low --accept-all --yes");
            nodes.run("shards trim high --accept-all --yes");
            book.call(stray);
            awaitStatus(nodes, ExitCode.PARTLY, "keys_unclaimed", "shards claim low", "1000 pending events");
            assertThat(nodes.run("tables list book")).contains("outbox mails: 1000 pending events, the oldest for");
            try (var page = URI.create("http://" + nodes.httpAddress("n1") + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("quorate_outbox_pending_events{outbox=\"mails\",shard=\"low\",} 1000.0");
            }

            nodes.run("shards claim high");
            assertThat(nodes.expect(ExitCode.FAILED, "shards claim low").err()).contains("nothing was deleted");
            assertThat(book.deliver(MAILS, event -> {})).isEqualTo(1000);
            nodes.run("tables export low notes --save " + directory.resolve("rows"));
            nodes.run("tables import book notes --input " + directory.resolve("rows"));
            nodes.run("shards trim low --yes");
            assertThat(nodes.run("tables get book notes zoe 1")).contains("hello");
            await().untilAsserted(() -> assertThat(nodes.run("status --json")).doesNotContain("events_pending"));

            book.call(new Write("zoe", new Note("zoe", 2, "hello"), 0));
            schema.set(firstVersion()
                    .version(2)
                    .index(NOTES.uniqueIndex("by-text", "author", "text"))
                    .build());
            nodes.stop(1);
            nodes.start(1);
            nodes.run("shards upgrade high");
            awaitStatus(nodes, ExitCode.PARTLY, "index_unready", "by-text");
            book.call(new Write("zoe", new Note("zoe", 2, "bye"), 0));
            awaitStatus(nodes, ExitCode.OK, "healthy");
            assertThatAnIncompatibleBuildIsNamedBeforeAnyCall(nodes, schema);
        }
    }

    private static void assertThatAnIncompatibleBuildIsNamedBeforeAnyCall(
            LocalCluster nodes, AtomicReference<Schema> schema) throws IOException {
        Schema compatible = schema.get();
        Schema other = firstVersion()
                .version(2)
                .index(NOTES.index("by-text", "author", "text"))
                .build();
        nodes.run("snapshot take high");
        assertThat(problemsOf(nodes, compatible)).isEmpty();
        assertThat(problemsOf(nodes, other)).singleElement().asString().contains("high would halt", "index by-text");

        schema.set(other);
        nodes.stopInOrder("n1");
        nodes.start(1);
        await().untilAsserted(() -> assertThat(
                        nodes.replica("n1", "high").flatMap(it -> it.status().problem()))
                .hasValueSatisfying(problem -> assertThat(problem).asString().contains("contradicts version 2")));

        schema.set(compatible);
        nodes.stopInOrder("n1");
        nodes.start(1);
        awaitStatus(nodes, ExitCode.OK, "healthy");
    }

    private static List<Preflight.Problem> problemsOf(LocalCluster nodes, Schema schema) {
        Preflight found = new Preflight();
        found.storedShards(nodes.data(1), ApplicationCatalog.builtIn().with(() -> new TableApplication(schema)));
        assertThat(found.warnings()).isEmpty();
        return found.problems();
    }

    @Test
    void aRefusedMessageIsReportedUntilItIsSettledAndARestoreWarnsOfMessages(@TempDir Path directory)
            throws IOException {
        Schema schema = firstVersion().build();
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new TableApplication(schema))
                        .init(1);
                QuorateClient client = QuorateClient.of(nodes.address(1))) {
            nodes.run("shards create low --application notebook");
            nodes.run("shards create high --application notebook");
            nodes.apply("routes: {book: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}\n");
            TableClient book = TableClient.of(schema, Router.open(client, "book"));
            book.call(new Forward("ann", new Note("zoe", 1, "first")));
            book.call(new Forward("ann", new Note("zoe", 1, "second")));

            awaitStatus(nodes, ExitCode.PARTLY, "messages_refused", "tables refused high");
            assertThat(nodes.run("tables get book notes zoe 1")).contains("first");
            assertThat(nodes.run("tables refused book")).contains("zoe/", "{\"Keep\":", "second", "already has a row");
            assertThat(nodes.run("tables refused book --json")).contains("duplicate-key");
            assertThat(nodes.run("tables refused book --resend")).contains("1 message sent again");
            await().untilAsserted(
                            () -> assertThat(nodes.run("tables list book")).contains("0 pending; 1 refused"));
            nodes.expect(ExitCode.NOT_FOUND, "tables refused book zoe/0 --discard --yes");
            nodes.expect(ExitCode.USAGE, "tables refused book --discard --json");
            assertThat(nodes.run("tables refused book --discard --yes")).contains("1 message discarded");
            awaitStatus(nodes, ExitCode.OK, "healthy");

            nodes.run("backup create " + directory.resolve("place"));
            assertThat(nodes.run("backup restore " + directory.resolve("place") + " --only low --as copy --json"))
                    .doesNotContain("may exchange messages");
            nodes.run("shards remove low --yes");
            assertThat(nodes.run("backup restore " + directory.resolve("place") + " --only low --json"))
                    .contains("[low] may exchange messages");

            nodes.run("shards remove high --yes");
            assertThat(nodes.run("backup restore " + directory.resolve("place") + " --only book --json"))
                    .contains("shard low was restored earlier", "[high] may exchange messages");
        }
    }
}
