package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ShardMark;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.gossip.wire.ReplicationPacket;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default concern, at one replica with its real threads and log. The test speaks for its peers B and C. */
class SecondReplicaWaitTest {

    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final Origin B = new Origin(PeerId.parse("b.0000000000000002"), 0);
    private static final Origin C = new Origin(PeerId.parse("c.0000000000000003"), 0);
    private static final Map<Origin, String> ADDRESSES = Map.of(A, "a:1", B, "b:1", C, "c:1");
    private static final ReplicaFile ALL = new ReplicaFile(A, new ReplicaSet(0, List.of(A, B, C)), ADDRESSES);
    private static final ReplicaFile WITHOUT_C =
            new ReplicaFile(A, ALL.replicas().without(C), ADDRESSES);
    private static final ShardDescriptor SHARD = new ShardDescriptor(
            ClusterId.parse("00000000-0000-4000-8000-000000000001"),
            new ShardId("carts"),
            Generation.FIRST,
            "kv",
            1,
            false,
            List.of(new Peer(A.peer(), "a:1", Role.VOTER)),
            Consensus.GOSSIP);
    private static final ConflictPolicy POLICY = ConflictPolicy.of(Map.of());
    private static final Bytes PUT = new MergeCommand.Put(Bytes.utf8("key"), Bytes.utf8("value")).encode();
    private static final Origin WRITER =
            ShardMark.of(SHARD.shard(), SHARD.generation()).on(A);
    private static final VersionVector FIRST_OF_A = VersionVector.of(new Dot(WRITER, 1));
    private static final Duration LONG = Duration.ofMinutes(1);

    private final GossipThreads threads = GossipThreads.create("a", new ThreadOwner(), HeapShares.ofJvm());

    @TempDir
    private Path directory;

    private FakeNode node;
    private ReplicaLoop loop;

    @BeforeEach
    void start() throws IOException {
        open();
        report(B, VersionVector.EMPTY);
        report(C, VersionVector.EMPTY);
    }

    private void open() throws IOException {
        GroupFiles files = TestGroupFiles.in(directory, SHARD.groupId());
        files.begin(ALL);
        node = new FakeNode();
        LogIdentity identity = new LogIdentity(SHARD.cluster(), SHARD.shard(), SHARD.generation());
        loop = new ReplicaLoop(
                new GroupParts(SHARD, POLICY, node, node, threads, files),
                ALL,
                ReplicaLog.open(Directory.onDisk(files.log()), identity, A, ReplicaLog.LIMITS));
        repeat(() -> loop.tick(Long.MAX_VALUE));
    }

    private void close() throws IOException {
        loop.stop().join();
        loop.closeLog();
    }

    @AfterEach
    void stop() throws IOException {
        close();
        threads.shutdown();
    }

    private void repeat(Runnable task) {
        threads.timer().scheduleWithFixedDelay(task, 0, 5, TimeUnit.MILLISECONDS);
    }

    private void receive(Origin from, long clockMillis, Message... messages) {
        loop.receive(
                new Delivery(
                        ADDRESSES.get(from),
                        new ReplicationPacket(
                                SHARD.shard(), SHARD.generation(), from, A, List.of(messages), clockMillis)),
                1);
    }

    private void report(Origin from, VersionVector has) {
        receive(
                from,
                System.currentTimeMillis(),
                new Message.Status(0, true, VersionVector.EMPTY, has, has, has, VersionVector.EMPTY));
    }

    /** Returns the outcome of the last command. */
    private CompletableFuture<AppendOutcome> write(List<Bytes> commands, WriteConcern concern) {
        CompletableFuture<AppendOutcome> last = new CompletableFuture<>();
        loop.write(
                new ClientWrites.Request(commands, concern, System.nanoTime() + LONG.toNanos(), (position, outcome) -> {
                    if (position == commands.size() - 1) {
                        last.complete(outcome);
                    }
                }));
        return last;
    }

    private CompletableFuture<AppendOutcome> put() {
        return write(List.of(PUT), WriteConcern.ONE);
    }

    private void assertTakesAWrite() {
        assertThat(put().join()).isInstanceOf(Committed.class);
    }

    private CompletableFuture<AppendOutcome> putByDefault() {
        return write(List.of(PUT), WriteConcern.TWO_IF_REACHABLE);
    }

    private static void assertSucceeds(CompletableFuture<AppendOutcome> write, boolean onSecondReplica) {
        assertThat(write).succeedsWithin(LONG).isInstanceOfSatisfying(Committed.class, committed -> {
            assertThat(MergeResult.decode(committed.result().value()))
                    .isEqualTo(new MergeResult.Written(WRITER, onSecondReplica));
            assertThat(committed.missing()).isEmpty();
        });
    }

    /** The later write with concern one is answered in the same step in which the first would be if it did not wait. */
    @Test
    void byDefaultAWriteWaitsForASecondReplica() {
        CompletableFuture<AppendOutcome> write = putByDefault();
        assertTakesAWrite();
        assertTakesAWrite();
        assertThat(write).isNotDone();

        report(C, FIRST_OF_A);

        assertSucceeds(write, true);
    }

    @Test
    void theOnlyReplicaOfAShardAnswersAloneAndSaysSo() {
        loop.configure(new ReplicaFile(A, WITHOUT_C.replicas().without(B), ADDRESSES))
                .join();

        CompletableFuture<AppendOutcome> write = putByDefault();
        assertTakesAWrite();
        assertTakesAWrite();

        assertThat(write).isDone();
        assertSucceeds(write, false);
    }

    @Test
    void aPeerThatAnswersButTakesNoWritesDelaysOnlyTheFirstUntilItHasCaughtUp() {
        AtomicReference<VersionVector> atB = new AtomicReference<>(VersionVector.EMPTY);
        repeat(() -> report(B, atB.get()));
        assertSucceeds(putByDefault(), false);

        CompletableFuture<AppendOutcome> second = putByDefault();
        assertTakesAWrite();
        assertTakesAWrite();
        assertThat(second).isDone();
        assertSucceeds(second, false);

        report(C, VersionVector.of(new Dot(WRITER, 4)));
        CompletableFuture<AppendOutcome> fifth = putByDefault();
        assertTakesAWrite();
        assertTakesAWrite();
        assertThat(fifth).isNotDone();
        atB.set(VersionVector.of(new Dot(WRITER, 5)));
        assertSucceeds(fifth, true);
    }
}
