package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tables.TableApplication;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica drops the names of callers below feature level 13, and none after the raise. */
@Tag("integration")
class CallerLevelTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Optional<String> ANN = Optional.of("ann");
    private static final LogRecord ENTER =
            LogRecord.sessionless(EntryKind.USER, request("Enter")).calledBy(ANN);

    private static Bytes request(String name) {
        return new TupleWriter().string(name).string("hall").toBytes();
    }

    private static String whoAmI(ManagedShard shard) {
        return shard.query(CallerQuery.as(ANN, request("WhoAmI")), ReadConsistency.LINEARIZABLE, TIMEOUT)
                .join()
                .value()
                .utf8();
    }

    private static long raise(ManagedShard shard, int featureLevel) {
        return ((Committed) shard.raiseVersions(new LogVersions(featureLevel, 1), TIMEOUT)
                        .join())
                .lsn()
                .value();
    }

    @Test
    void exactlyTheCommandsAfterTheRaiseHaveAName(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(
                directory, node -> List.of(() -> new TableApplication(CallersTest.SCHEMA)), UnaryOperator.identity())) {
            ManagedShard leader = cluster.leader(cluster.found(1, "rooms", "rooms"));
            raise(leader, VersionSupport.OUTCOMES);
            List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
            outcomes.add(leader.append(ENTER, WriteConcern.MAJORITY, TIMEOUT));
            outcomes.get(0).join();
            assertThat(whoAmI(leader)).contains("<anonymous>");

            CompletableFuture<Long> raised =
                    CompletableFuture.supplyAsync(() -> raise(leader, VersionSupport.SERVICES));
            while (!raised.isDone()) {
                outcomes.add(leader.append(ENTER, WriteConcern.MAJORITY, TIMEOUT));
                outcomes.get(Math.max(0, outcomes.size() - 8)).join();
            }
            outcomes.add(leader.append(ENTER, WriteConcern.MAJORITY, TIMEOUT));

            for (CompletableFuture<AppendOutcome> outcome : outcomes) {
                Committed entered = (Committed) outcome.join();
                assertThat(entered.result().value().utf8())
                        .contains(entered.lsn().value() > raised.join() ? "ann" : "<anonymous>");
            }
            assertThat(whoAmI(leader)).contains("ann");
        }
    }
}
