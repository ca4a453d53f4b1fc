package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One caller's mistake is that caller's result, or else a finding. */
@Tag("integration")
class OneCallerTest {
    private static final String BUG = "java.lang.IllegalStateException: no such row";
    private static final AtomicInteger RUNS = new AtomicInteger();

    private static LocalCluster nodes;

    private static Bytes answer(Bytes query) {
        int run = RUNS.incrementAndGet();
        return switch (query.utf8()) {
            case "bug" -> throw new IllegalStateException("no such row");
            case "null" -> null;
            case "disk" -> {
                if (run == 1) {
                    throw new IllegalStateException("lookup failed", new StateStoreException("a bad block"));
                }
                yield query;
            }
            default -> query;
        };
    }

    private static final class Rows implements Application {
        @Override
        public String name() {
            return "rows";
        }

        @Override
        public void validate(Bytes command, int applyVersion) {
            answer(command);
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return answer(query);
        }
    }

    private record Own(String name) implements StatefulApplication, OwnState {
        @Override
        public OwnState open(ShardId shard, Path directory) {
            return this;
        }

        @Override
        public void validate(Bytes command, int applyVersion) {
            answer(command);
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) {
            return answer(query);
        }

        @Override
        public Saver save(Path directory) {
            return Saver.DONE;
        }

        @Override
        public Optional<View> view() {
            return Optional.<View>of(new View() {
                        @Override
                        public Bytes query(Bytes query) {
                            return answer(query);
                        }

                        @Override
                        public Optional<Bytes> digest() {
                            return Optional.empty();
                        }
                    })
                    .filter(view -> name.equals("viewed"));
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        nodes = LocalCluster.servers(
                        directory,
                        node -> node.application(Rows::new)
                                .application(() -> new Own("own"))
                                .application(() -> new Own("viewed")))
                .withHttp()
                .init(1);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({"raft,rows", "paxos,rows", "raft,own", "paxos,viewed"})
    void aFailureOfTheApplicationIsTheResultOfItsRequest(String engine, String application) throws Exception {
        String name = engine + "-" + application;
        nodes.run("shards create " + name + " --consensus " + engine + " --application " + application);
        try (QuorateClient client = nodes.client()) {
            ShardClient shard = client.shard(new ShardId(name));
            RUNS.set(0);
            assertThat(shard.queryAndWait(Bytes.utf8("disk")).value().utf8())
                    .as("a failure of the store is tried again")
                    .isEqualTo("disk");

            RUNS.set(0);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> shard.queryAndWait(Bytes.utf8("bug")))
                    .withMessage("the application's query failed: " + BUG);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> shard.queryAndWait(Bytes.utf8("null")))
                    .withMessageContaining("NullPointerException");
            assertThat(RUNS).hasValue(2);
            assertThat(shard.appendAndWait(Bytes.utf8("sound"))).isInstanceOf(Committed.class);
        }
        nodes.assertFails(ExitCode.REFUSED, BUG, "app", "query", name, "bug");
        nodes.assertFails(ExitCode.REFUSED, BUG, "app", "append", name, "bug");
        for (String route : List.of("query", "entries")) {
            URI uri = URI.create("http://" + nodes.httpAddress("n1") + "/api/v1/shards/" + name + "/" + route);
            HttpResponse<String> reply = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(uri)
                                    .header("Content-Type", "application/octet-stream")
                                    .POST(HttpRequest.BodyPublishers.ofString("bug"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(reply.statusCode()).as(reply.body()).isEqualTo(400);
            assertThat(reply.body()).contains(BUG);
        }

        assertThat(nodes.expect(ExitCode.PARTLY, "status").out()).contains("handler_failing", name + " on n1");
        nodes.run("app query " + name + " sound");
        nodes.run("app append " + name + " sound");
        nodes.run("status");
    }

    @Test
    void aShardWithoutAFreeSessionIsAFindingUntilOneIsClosed() {
        nodes.run("shards create crowded");
        ManagedShard shard = nodes.replica("n1", "crowded").orElseThrow();
        LogRecord open = LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(3_600_000));
        List<AppendOutcome> opened =
                append(shard, Collections.nCopies(SessionLimits.FEATURE_LEVEL_1.maxSessions(), open));

        assertThat(nodes.expect(ExitCode.PARTLY, "status").out())
                .contains("crowded has its limit of 10000 writer sessions");

        WriterId first = new WriterId(((Committed) opened.get(0)).lsn().value());
        append(shard, List.of(LogRecord.of(EntryKind.SESSION_CLOSE, first, 1, 0, Bytes.EMPTY)));
        nodes.run("status");
    }

    private static List<AppendOutcome> append(ManagedShard shard, List<LogRecord> records) {
        Stream<CompletableFuture<AppendOutcome>> outcomes =
                records.stream().map(record -> shard.append(record, WriteConcern.MAJORITY, LocalCluster.TIMEOUT));
        return outcomes.toList().stream().map(CompletableFuture::join).toList();
    }
}
