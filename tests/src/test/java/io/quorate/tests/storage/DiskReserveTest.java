package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk counts as full below its reserve, so that a reserve larger than any disk needs no full one; see {@link FullDiskTest}. */
@Tag("integration")
class DiskReserveTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private static AppendOutcome append(ManagedShard leader, String text) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
        return leader.append(record, WriteConcern.MAJORITY, PATIENCE).join();
    }

    private static String read(ManagedShard leader, Lsn lsn) {
        return leader.query(Ledger.key(lsn), ReadConsistency.LINEARIZABLE, PATIENCE)
                .join()
                .value()
                .utf8();
    }

    @Test
    void aSlotThatHasFilledTheDiskCanStillBeAdvancedAndDropped() {
        AtomicLong reserve = new AtomicLong();
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(Ledger::new), config -> config.withDiskReserve(reserve.get()))) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            cluster.leader(shard)
                    .raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE)
                    .join();
            cluster.leader(shard)
                    .changeSlot(SlotCommand.of(Operation.CREATE, "away"), PATIENCE)
                    .join();
            Lsn held = ((Committed) append(cluster.leader(shard), "held")).lsn();
            cluster.leader(shard).checkpoint(PATIENCE).join();
            cluster.stop("n1");
            reserve.set(Long.MAX_VALUE / 2);
            cluster.start("n1");
            ManagedShard leader = cluster.leader(shard);

            for (SlotCommand freeing : List.of(
                    new SlotCommand(Operation.CONFIRM, "away", held, 0), SlotCommand.of(Operation.DROP, "away"))) {
                assertThat(leader.changeSlot(freeing, PATIENCE).join()).isInstanceOf(Committed.class);
            }

            assertThat(leader.slots()).isEmpty();
        }
    }

    @Test
    void aFullDiskTakesAShorterLifetimeOfIdempotencyKeys() {
        AtomicLong reserve = new AtomicLong();
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(Ledger::new), config -> config.withDiskReserve(reserve.get()))) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            cluster.leader(shard)
                    .raiseVersions(new LogVersions(VersionSupport.SAFE_DEFAULTS, 1), PATIENCE)
                    .join();
            cluster.leader(shard).checkpoint(PATIENCE).join();
            cluster.stop("n1");
            reserve.set(Long.MAX_VALUE / 2);
            cluster.start("n1");
            ManagedShard leader = cluster.leader(shard);
            IdempotencyLifetime hour = new IdempotencyLifetime(Duration.ofHours(1));

            assertThat(append(leader, "refused")).isInstanceOf(Rejected.class);
            assertThat(leader.setIdempotencyLifetime(hour, PATIENCE).join()).isInstanceOf(Committed.class);

            Awaitility.await().atMost(PATIENCE).until(leader::idempotencyLifetime, hour.value()::equals);
        }
    }

    @Test
    void aLeaderBelowItsReserveRefusesAppendsAnswersReadsAndCanBeFenced() {
        AtomicLong reserve = new AtomicLong();
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(Ledger::new), config -> config.withDiskReserve(reserve.get()))) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            Committed first = (Committed) append(cluster.leader(shard), "first");
            cluster.stop("n1");
            reserve.set(Long.MAX_VALUE / 2);
            cluster.start("n1");
            ManagedShard leader = cluster.leader(shard);
            assertThat(append(leader, "second")).isInstanceOfSatisfying(Rejected.class, rejected -> {
                assertThat(rejected.reason()).isEqualTo(RejectReason.DISK_FULL);
                assertThat(rejected.message()).contains(cluster.directory("n1").toString(), "free some");
            });
            Awaitility.await("it reads, once it has committed an entry of its own term")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> read(leader, first.lsn()).equals("first"));
            assertThat(leader.status().applied()).as("nothing was applied").isEqualTo(first.lsn());

            assertThat(leader.shipping().demote(Optional.empty(), PATIENCE).join())
                    .isInstanceOf(Committed.class);
            assertThat(leader.shipping().standing().standby()).isTrue();
        }
    }
}
