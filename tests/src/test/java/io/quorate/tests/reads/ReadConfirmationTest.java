package io.quorate.tests.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.ProbeGate;
import io.quorate.tests.cluster.ProbeGate.Mode;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each way to confirm a read works while the others are closed. No election timeout ends during the test. */
@Tag("integration")
@RaftOnly("watches Ratis' messages")
class ReadConfirmationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String APPEND = "RaftServerImpl.appendEntries";

    @TempDir
    Path directory;

    private final ProbeGate second = new ProbeGate();
    private final ProbeGate third = new ProbeGate();
    private ManagedShard leader;
    private Lsn last;

    @Test
    void readsAreConfirmedByProbesByWritesOrByCalls() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory,
                List.of(Ledger::new),
                config ->
                        config.withRaft(config.raft().withElectionTimeout(Duration.ofHours(1), Duration.ofHours(2))))) {
            cluster.intercept("n2", second);
            cluster.intercept("n3", third);
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            leader = cluster.leader(shard);
            write();
            Replicas.awaitSameLsn(cluster, shard);

            set(Mode.PASS, false);
            read(1500); // This is more than the replies that a call grants at first.
            assertThat(leader.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT)
                            .thenApply(lsn -> DeferredWakeups.isDeferring())
                            .join())
                    .as("wake-ups wait for a caller's callback")
                    .isFalse();
            aCallbackMayWaitForAWrite();

            set(Mode.LEAVE_TO_RATIS, false);
            read(100);
            byAWriteAlone();
            byCallsUntilTheStreamsAreOpenAgain();
            whileFollowersAreStuckInAnAppend();
            Replicas.assertEqualState(cluster, shard);
        }
    }

    /** The reply to a write confirms the read, and the callback then needs further replies from both followers. */
    private void aCallbackMayWaitForAWrite() {
        CompletableFuture<Thread> callback = readWhoseProbesAreDropped().thenApply(lsn -> {
            append().join();
            return Thread.currentThread();
        });
        write();
        assertThat(callback.join().getName()).contains("read-callback");
        write();
    }

    private void byAWriteAlone() {
        Lsn before = last;
        CompletableFuture<Lsn> read = readWhoseProbesAreDropped();
        assertThat(read).isNotDone();
        write();
        assertThat(read.join()).isIn(before, last);
    }

    /** Returns after the read's round has begun, because an earlier write must not confirm it. Only an open round calls a voter. */
    private CompletableFuture<Lsn> readWhoseProbesAreDropped() {
        set(Mode.DROP, false);
        int calls = second.droppedCalls() + third.droppedCalls();
        CompletableFuture<Lsn> read = leader.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT);
        Awaitility.await("the round has called both voters")
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> second.droppedCalls() + third.droppedCalls() >= calls + 2);
        return read;
    }

    private void byCallsUntilTheStreamsAreOpenAgain() {
        set(Mode.RESET, true);
        for (ProbeGate gate : List.of(second, third)) {
            readUntilItRises(gate::probes, 2); // The second probe needs a new stream, which no write opens.
        }
        set(Mode.PASS, true);
        for (ProbeGate gate : List.of(second, third)) {
            readUntilItRises(gate::probes, 2);
        }
        set(Mode.PASS, false);
        read(100);
    }

    /** A follower whose disk hangs stops reading its stream once its log's queue is full. */
    private void whileFollowersAreStuckInAnAppend() {
        set(Mode.PASS, true);
        CompletableFuture<Void> stuck = new CompletableFuture<>();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CodeInjectionForTesting.put(APPEND, (local, remote, arguments) -> {
            if (((AppendEntriesRequestProto) arguments[1]).getEntriesCount() > 0) {
                stuck.complete(null);
                disk.join();
            }
            return false;
        });
        CompletableFuture<Void> write;
        try {
            write = append().thenAccept(lsn -> {});
            Awaitility.await("an append is stuck").atMost(TIMEOUT).until(stuck::isDone);
            read(20);
            assertThat(write).isNotDone();
        } finally {
            CodeInjectionForTesting.remove(APPEND);
            disk.complete(null);
        }
        write.join();
    }

    private void set(Mode mode, boolean callsAnswered) {
        second.set(mode, callsAnswered);
        third.set(mode, callsAnswered);
    }

    private void readUntilItRises(IntSupplier count, int by) {
        int wanted = count.getAsInt() + by;
        Awaitility.await().pollInterval(Duration.ofMillis(1)).atMost(TIMEOUT).until(() -> {
            read(1);
            return count.getAsInt() >= wanted;
        });
    }

    private void read(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(leader.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT).join())
                    .isEqualTo(last);
        }
    }

    private void write() {
        last = append().join();
    }

    private CompletableFuture<Lsn> append() {
        return leader.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry")), WriteConcern.MAJORITY, TIMEOUT)
                .thenApply(outcome -> ((Committed) outcome).lsn());
    }
}
