package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.MadeUpLog;
import io.quorate.tests.shipping.StandbyPair;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.slot.SlotCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that is elected before it has applied its log again. */
@Tag("integration")
class ReplayingLeaderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);

    private static AppendOutcome createSlot(ManagedShard leader) {
        return leader.changeSlot(SlotCommand.of(SlotCommand.Operation.CREATE, "reader"), PATIENCE)
                .join();
    }

    private static AppendOutcome append(ManagedShard leader) {
        return leader.append(StandbyPair.record("own"), WriteConcern.MAJORITY, PATIENCE)
                .join();
    }

    private static boolean isRejected(AppendOutcome outcome, RejectReason reason) {
        return outcome instanceof Rejected rejected && rejected.reason() == reason;
    }

    @Test
    void aChangeOfASlotIsNotRefusedForGoodByAFeatureLevelThatTheLogHasLeftBehind() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(() -> new Ledger(entry -> mayApply.join())), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard before = cluster.leader(shard);
            append(before);
            await("a level that is too low indeed")
                    .atMost(PATIENCE)
                    .until(() -> isRejected(createSlot(before), RejectReason.INVALID));
            before.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE)
                    .join();
            cluster.stop("n1");
            mayApply = new CompletableFuture<>();
            try {
                cluster.start("n1");
                ManagedShard replaying = cluster.leader(shard);

                assertThat(replaying.status().versions().featureLevel()).isOne();
                assertThat(createSlot(replaying)).matches(outcome -> isRejected(outcome, RejectReason.NOT_LEADER));
            } finally {
                mayApply.complete(null);
            }
            await().atMost(PATIENCE).until(() -> createSlot(cluster.leader(shard)) instanceof Committed);
        }
    }

    @Test
    void aPromotedShardIsNotTakenForTheStandbyThatItWas() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(() -> new Ledger(entry -> mayApply.join())), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.foundStandby(1, "s1", Ledger.NAME);
            ManagedShard before = cluster.leader(shard);
            await("a standby indeed").atMost(PATIENCE).until(() -> isRejected(append(before), RejectReason.STANDBY));
            before.shipping()
                    .follow(new ShipRequest(shard.shard(), 0, Lsn.ZERO, MadeUpLog.shipped(1, 1)), PATIENCE)
                    .join();
            before.shipping().promote(false, PATIENCE).join();
            cluster.stop("n1");
            mayApply = new CompletableFuture<>();
            CompletableFuture<Lsn> read;
            try {
                cluster.start("n1");
                ManagedShard replaying = cluster.leader(shard);

                assertThat(replaying.shipping().standing().standby()).isTrue();
                assertThat(append(replaying)).matches(outcome -> isRejected(outcome, RejectReason.NOT_LEADER));
                read = replaying.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE);
            } finally {
                mayApply.complete(null);
            }
            assertThat(read.handle((lsn, failure) -> String.valueOf(failure)).join())
                    .doesNotContain("standby");
            await().atMost(PATIENCE).until(() -> append(cluster.leader(shard)) instanceof Committed);
        }
    }
}
