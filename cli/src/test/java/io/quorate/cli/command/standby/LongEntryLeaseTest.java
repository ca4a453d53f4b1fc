package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.arbiter.core.LeaseTiming;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry that outlasts a lease and the time until a promotion, first on the primary and then on its standby. */
@Tag("chaos")
@Tag("faults")
class LongEntryLeaseTest {
    private static final List<String> ENGINES = List.of("raft", "paxos");
    private static final Duration BEYOND_A_LEASE =
            Duration.ofNanos(LeaseTiming.LEASE_NANOS).plusSeconds(2);

    private final Hold primaries = new Hold();
    private final Hold standbys = new Hold();

    @Test
    void aLongEntryNeitherFencesThePrimaryNorPromotesItsStandby(@TempDir Path directory) throws IOException {
        try (LocalCluster east = site(directory.resolve("east"), primaries);
                LocalCluster west = site(directory.resolve("west"), standbys);
                LocalCluster third = site(directory.resolve("third"), new Hold());
                Hold first = primaries;
                Hold second = standbys) {
            third.run("shards create arbiter --replicas 1");
            for (String shard : ENGINES) {
                String options = " --application slow --replicas 1 --consensus " + shard;
                east.run("shards create " + shard + options);
                west.run("standby create " + shard + options);
                east.run("standby attach " + shard + " " + west.address(1));
                east.run("standby arbiter set " + shard + " " + third.address(1) + " --promote-after 5s");
            }
            List<CompletableFuture<AppendOutcome>> writes =
                    ENGINES.stream().map(shard -> write(east, shard)).toList();

            first.awaitEntered();
            assertRolesLast(east, west);
            ENGINES.forEach(shard ->
                    assertThat(east.run("standby arbiter status " + shard)).contains("LEASED"));
            first.release();
            assertThat(writes).allMatch(write -> write.join() instanceof AppendOutcome.Committed);

            second.awaitEntered();
            third.stopAll(); // Only the busy standby can now grant leases.
            assertRolesLast(east, west);
        }
    }

    private static LocalCluster site(Path directory, Hold hold) throws IOException {
        return LocalCluster.daemons(directory, node -> new Slow(hold)).init(1);
    }

    private static CompletableFuture<AppendOutcome> write(LocalCluster site, String shard) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("migrate"));
        return replica(site, shard).append(record, WriteConcern.MAJORITY, LocalCluster.TIMEOUT);
    }

    private static void assertRolesLast(LocalCluster east, LocalCluster west) {
        await().during(BEYOND_A_LEASE)
                .atMost(BEYOND_A_LEASE.multipliedBy(3))
                .until(() -> ENGINES.stream()
                        .allMatch(shard -> !replica(east, shard)
                                        .shipping()
                                        .fencing()
                                        .isFenced()
                                && replica(west, shard).shipping().standing().standby()));
    }

    private static ManagedShard replica(LocalCluster site, String shard) {
        return site.replica("n1", shard).orElseThrow();
    }

    /** Keeps the entries of one site's shards from ending. */
    private static final class Hold implements AutoCloseable {
        private final CountDownLatch entered = new CountDownLatch(ENGINES.size());
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        void enter() {
            entered.countDown();
            released.join();
        }

        void awaitEntered() {
            await().atMost(LocalCluster.TIMEOUT).until(() -> entered.getCount() == 0);
        }

        void release() {
            released.complete(null);
        }

        @Override
        public void close() {
            release();
        }
    }

    private record Slow(Hold hold) implements Application {
        @Override
        public String name() {
            return "slow";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            hold.enter();
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return query;
        }
    }
}
