package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Page;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards that were created apart, on different nodes and engines, open each other's cursors. */
@Tag("integration")
class CursorKeyTest {
    record Note(String owner) {}

    record Key(String owner) {}

    sealed interface Call<R> extends Request<R> {}

    record Put(String owner) implements Call<Note> {}

    record All(Optional<String> after) implements Call<Page<Note>> {}

    record Sweep(String owner, Optional<String> after) implements Call<Page<Note>> {}

    private static final Table<Key, Note> NOTES = Table.of("notes", Key.class, Note.class);

    private static final Schema SCHEMA = Schema.builder("notes", Call.class)
            .table(NOTES)
            .command(Put.class, (it, state) -> state.put(NOTES, new Note(it.owner())))
            .command(Sweep.class, (it, state) -> state.page(NOTES.all().to("l"), it.after(), 1))
            .queryAll(All.class, (it, state) -> state.page(NOTES.all(), it.after(), 1), Page::merge)
            .build();

    @Test
    void aCursorWorksOnEveryShardAndAfterARestart(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new TableApplication(SCHEMA))
                        .init(2);
                QuorateClient client = nodes.client()) {
            nodes.run("shards create low --application notes --nodes n1");
            nodes.run("shards create high --application notes --nodes n2 --consensus paxos");
            nodes.apply("routes: {book: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}\n");
            TableClient book = TableClient.of(SCHEMA, Router.open(client, "book"));
            List.of("alice", "bertha", "zacharias").forEach(owner -> book.call(new Put(owner)));

            Optional<String> first = book.call(new All(Optional.empty())).next();
            assertThat(new String(Base64.getUrlDecoder().decode(first.orElseThrow()), StandardCharsets.ISO_8859_1))
                    .doesNotContain("alice");
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> book.call(new Sweep("alice", Optional.empty()))
                            .next()
                            .equals(first));

            nodes.stop(2);
            nodes.start(2);
            Page<Note> second = book.call(new All(first));
            assertThat(second.rows()).containsExactly(new Note("bertha"));
            assertThat(book.call(new Sweep("alice", first)).rows()).isEqualTo(second.rows());
            assertThat(nodes.run(
                            "tables call book All {\"after\":\"" + second.next().orElseThrow() + "\"}"))
                    .contains("zacharias");
        }
    }
}
