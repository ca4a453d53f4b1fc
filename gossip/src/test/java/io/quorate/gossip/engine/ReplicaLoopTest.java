package io.quorate.gossip.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gossip.conflict.KeyedState;
import io.quorate.gossip.conflict.MemoryKeyStore;
import io.quorate.gossip.replication.Message;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ShardMark;
import io.quorate.gossip.replication.WriteBatch;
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
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One replica with its real threads and log. The test speaks for its peers B and C. */
class ReplicaLoopTest {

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
    private static final int MAPS = 20;
    private static final long DAY_MILLIS = 86_400_000;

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

    private void pushFromC(long aheadMillis) {
        MemoryKeyStore empty = new MemoryKeyStore();
        long now = System.currentTimeMillis() + aheadMillis;
        Bytes write = new KeyedState(POLICY, Optional.empty(), empty)
                .prepare(empty, PUT, new Dot(C, 1), VersionVector.EMPTY, now);
        receive(C, now, new Message.Push(List.of(new WriteBatch(C, 1, VersionVector.EMPTY, List.of(write)))));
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

    private static void assertRejected(CompletableFuture<AppendOutcome> write, RejectReason reason, String text) {
        assertThat(write.join()).isInstanceOf(Rejected.class).asString().contains(reason.name(), text);
    }

    private CompletableFuture<AppendOutcome> putWith(VersionVector context) {
        Bytes key = Bytes.utf8("key");
        return write(List.of(new MergeCommand.Put(key, key, Optional.of(context)).encode()), WriteConcern.ONE);
    }

    /** Each of these is the first write of the same node and disk, as the one that this shard has. */
    @Test
    void aTokenOrContextOfAnotherShardOrOfAnEarlierOneIsRefused() {
        assertTakesAWrite();
        for (ShardMark other : List.of(
                ShardMark.of(new ShardId("likes"), SHARD.generation()),
                ShardMark.of(SHARD.shard(), SHARD.generation().next()))) {
            VersionVector token = VersionVector.of(new Dot(other.on(A), 1));

            assertThatThrownBy(loop.awaitApplied(token, Duration.ZERO)::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            ReadUnavailableException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(RejectReason.OTHER_HISTORY));
            assertRejected(putWith(token), RejectReason.INVALID, "another shard");
        }
    }

    /** Replica C stands for a node of 0.8, whose origins have no mark. */
    @Test
    void ownTokensAndThoseOfRelease08AreServedOrAwaited() {
        assertTakesAWrite();
        VersionVector mixed = FIRST_OF_A.with(new Dot(C, 1));
        Origin peer =
                ShardMark.of(SHARD.shard(), SHARD.generation().recovered()).on(B);
        assertRejected(putWith(mixed), RejectReason.UNAVAILABLE, "try again");
        assertRejected(putWith(VersionVector.of(new Dot(peer, 1))), RejectReason.UNAVAILABLE, "try again");
        CompletableFuture<Void> read = loop.awaitApplied(mixed, LONG);

        pushFromC(0);

        assertThat(read).succeedsWithin(LONG);
        assertThat(putWith(mixed).join()).isInstanceOf(Committed.class);
    }

    @Test
    void aHandoverDoesNotTrustAReportFromBeforeItBegan() {
        assertTakesAWrite();
        report(B, FIRST_OF_A);

        assertThatThrownBy(loop.handOver(ALL, Duration.ofMillis(100))::join)
                .hasMessageContaining("no other replica has confirmed");
        assertTakesAWrite();
    }

    @Test
    void aHandoverDoesNotWaitForLaterWritesOfOthersAndHoldsUntilTheReplicasChange() throws IOException {
        assertTakesAWrite();
        CompletableFuture<Void> handover = loop.handOver(ALL, LONG);
        pushFromC(0);
        loop.awaitApplied(VersionVector.of(new Dot(C, 1)), LONG).join();
        repeat(() -> report(B, FIRST_OF_A));
        handover.join();

        close();
        start();
        assertRejected(put(), RejectReason.UNAVAILABLE, "being removed");

        loop.configure(WITHOUT_C).join();
        assertThat(ReplicaFile.of(A.peer(), loop.published().roster())
                        .orElseThrow()
                        .replicas())
                .isEqualTo(WITHOUT_C.replicas());
        assertThatThrownBy(loop.handOver(ALL, LONG)::join).hasMessageContaining("the replicas changed");
        assertTakesAWrite();
    }

    @Test
    void aHaltedReplicaCanBeRemovedButNotDeleted() {
        assertTakesAWrite();
        VersionVector more = VersionVector.of(new Dot(WRITER, 2));
        report(B, more);
        assertThatThrownBy(loop.awaitApplied(more, LONG)::join).hasMessageContaining("Remove this replica");

        assertThat(loop.handOver(ALL, LONG)).succeedsWithin(LONG);
        assertThatThrownBy(loop.retire(ALL, LONG)::join).hasMessageContaining("sets its data aside");
    }

    @Test
    void aRemovedReplicaIsStillAwaitedAfterARestart() throws IOException {
        loop.configure(WITHOUT_C).join();
        close();
        start();

        assertThat(loop.published().awaited()).isOne();
    }

    @Test
    void aReplicaRetiresOnlyWhenAMemberHasItsWrites() {
        ReplicaFile withoutA = new ReplicaFile(A, ALL.replicas().without(A), ADDRESSES);
        assertTakesAWrite();
        assertThatThrownBy(loop.retire(withoutA, Duration.ZERO)::join).hasMessageContaining("no member has confirmed");
        assertRejected(put(), RejectReason.UNAVAILABLE, "removed");

        repeat(() -> List.of(B, C)
                .forEach(member ->
                        receive(member, 0, new Message.Pull(Message.Pull.OFFER_DECLINED, VersionVector.EMPTY))));
        assertThatThrownBy(loop.retire(withoutA, LONG)::join).hasMessageContaining("can no longer merge");

        receive(B, 0, new Message.Pull(Message.Pull.OFFER_DECLINED, FIRST_OF_A));
        assertThat(loop.retire(withoutA, LONG)).succeedsWithin(LONG);
    }

    @Test
    void lostMetadataCanNeitherChangeNorRetireAReplicaThatKnowsTheRecoveredRoster() {
        ReplicaRoster shared = loop.published().roster();
        ReplicaRoster recovered = shared.recoveredBy(Generation.FIRST.recovered());
        ReplicaRoster lost =
                shared.without(shared.peers().get(2)).without(shared.peers().get(0));
        loop.configure(ReplicaFile.seenBy(A, recovered)).join();

        receive(
                B,
                System.currentTimeMillis(),
                new Message.Reconfigure(ReplicaFile.seenBy(B, lost).replicas()));
        assertThatThrownBy(loop.retire(ReplicaFile.seenBy(A, lost), LONG)::join).hasMessageContaining("newer version");
        assertThat(loop.published().roster()).isEqualTo(recovered);
    }

    @Test
    void aPeersWriteFromADayAheadIsNotAppliedByARestart() throws IOException {
        pushFromC(DAY_MILLIS);
        assertTakesAWrite();
        assertThat(loop.published().progress().problem().orElseThrow()).contains("timestamps are ahead");

        close();
        start();
        assertTakesAWrite();
    }

    @Test
    void aSuspectKeyIsOfferedUntilItsCauseIsRecordedAndSurvivesARestartBeforeThat() throws IOException {
        MemoryKeyStore store = new MemoryKeyStore();
        KeyedState peer = new KeyedState(POLICY, Optional.empty(), store);
        VersionVector none = VersionVector.EMPTY;
        Bytes put = peer.prepare(store, PUT, new Dot(C, 1), none, 1);
        Bytes delete = peer.prepare(store, new MergeCommand.Delete(Bytes.utf8("key")).encode(), new Dot(B, 1), none, 2);
        peer.apply(store, new Dot(B, 1), none, delete);
        peer.collect(store, VersionVector.of(new Dot(B, 1)), 1, 2);
        peer.apply(store, new Dot(C, 1), none, put);
        VersionVector both = VersionVector.of(new Dot(B, 1), new Dot(C, 1));
        receive(
                B,
                System.currentTimeMillis(),
                new Message.Push(List.of(
                        new WriteBatch(B, 1, none, List.of(delete)),
                        new WriteBatch(C, 1, none, List.of(put)),
                        new WriteBatch(B, 2, both, peer.repairs(store, both)))));
        loop.awaitApplied(VersionVector.of(new Dot(B, 2)), LONG).join();
        close();
        start();

        Awaitility.await()
                .untilAsserted(() -> assertThatThrownBy(() -> loop.reportSuspectKeys(cause -> {
                            throw new IllegalStateException(cause);
                        }))
                        .hasMessageContaining("a deleted key may have returned"));
        assertTakesAWrite();
        List<String> causes = new ArrayList<>();
        loop.reportSuspectKeys(causes::add);
        assertTakesAWrite();
        loop.reportSuspectKeys(causes::add);
        assertThat(causes).hasSize(1);
    }

    @Test
    void theFirstWriteAfterAStartWaitsForAPeersClock() throws IOException {
        close();
        open();
        CompletableFuture<AppendOutcome> first = put();
        assertThat(loop.awaitApplied(FIRST_OF_A, Duration.ZERO)).failsWithin(LONG);
        receive(B, System.currentTimeMillis() - DAY_MILLIS);

        assertRejected(first, RejectReason.UNAVAILABLE, "clock is ahead");
    }

    @Test
    void theClockOfARemovedReplicaNoLongerCounts() throws IOException {
        close();
        open();
        receive(C, System.currentTimeMillis() - DAY_MILLIS);
        assertRejected(put(), RejectReason.UNAVAILABLE, "clock is ahead");

        loop.configure(WITHOUT_C).join();
        Awaitility.await().until(() -> put().join() instanceof Committed);
    }

    @Test
    void theDiskReserveKeepsOutTheWritesOfClientsAndPeersButNotANewReplicaSet() {
        node.diskFull = Optional.of("little is left");
        pushFromC(0);
        assertRejected(put(), RejectReason.DISK_FULL, "little is left");
        loop.configure(WITHOUT_C).join();

        node.diskFull = Optional.empty();
        assertTakesAWrite();
        assertThat(loop.published().applied()).isEqualTo(FIRST_OF_A);
    }

    @Test
    void aLogThatCrowdsTheDiskStopsWritesUntilThePeerThatLacksItIsRemoved() {
        node.crowded = true;
        assertTakesAWrite();
        report(B, FIRST_OF_A);
        loop.checkpointed(FIRST_OF_A);
        Awaitility.await().until(() -> loop.published().progress().problem().isPresent());
        assertRejected(put(), RejectReason.DISK_FULL, "of log for c");
        Bytes delete = new MergeCommand.Delete(Bytes.utf8("key"), Optional.empty()).encode();
        assertThat(write(List.of(delete), WriteConcern.ONE).join()).isInstanceOf(Committed.class);

        loop.configure(WITHOUT_C).join();
        Awaitility.await().until(() -> put().join() instanceof Committed);
    }

    @Test
    void smallUpdatesOfLargeMapsAreAppliedInBoundedSteps() {
        for (int bytes : List.of(1 << 19, 1)) {
            Map<Bytes, Bytes> field = Map.of(Bytes.utf8("field" + bytes), Bytes.wrap(new byte[bytes]));
            List<Bytes> updates = IntStream.range(0, 20)
                    .mapToObj(i -> new MergeCommand.UpdateMap(Bytes.utf8("map" + i), field, List.of()).encode())
                    .toList();
            assertThat(write(updates, WriteConcern.ONE).join()).isInstanceOf(Committed.class);
        }

        assertThat(node.largestWriteBytes).isLessThan(6 << 20);
    }

    private static Bytes update(int map, String field, Bytes value) {
        return new MergeCommand.UpdateMap(Bytes.utf8("map" + map), Map.of(Bytes.utf8(field), value), List.of())
                .encode();
    }

    private void writeLargeMaps() {
        Bytes large = Bytes.wrap(new byte[900_000]);
        List<Bytes> maps = IntStream.range(0, MAPS)
                .mapToObj(map -> update(map, "large", large))
                .toList();
        assertThat(write(maps, WriteConcern.ONE).join()).isInstanceOf(Committed.class);
    }

    /** Updates the large maps in turn, then puts a small key, and returns the sequence numbers. */
    private List<Long> sequencesOfABurst(int updates) {
        List<Bytes> commands = new ArrayList<>();
        IntStream.range(0, updates).forEach(i -> commands.add(update(i % MAPS, "field" + i, Bytes.EMPTY)));
        commands.add(PUT);
        List<CompletableFuture<AppendOutcome>> outcomes = commands.stream()
                .map(command -> new CompletableFuture<AppendOutcome>())
                .toList();
        loop.write(new ClientWrites.Request(
                commands,
                WriteConcern.ONE,
                System.nanoTime() + LONG.toNanos(),
                (position, outcome) -> outcomes.get(position).complete(outcome)));
        return outcomes.stream()
                .map(outcome -> ((Committed) outcome.join()).lsn().value())
                .toList();
    }

    @Test
    void noLargeRecordStaysDecodedWhileItsWriteIsSynced() {
        writeLargeMaps();

        for (int map = 0; map < MAPS; map++) {
            long before = node.readBytes;
            write(List.of(update(map, "field", Bytes.EMPTY)), WriteConcern.ONE).join();

            assertThat((node.readBytes - before) / 900_000)
                    .as("reads to prepare and to apply")
                    .isEqualTo(2);
        }
    }

    @Test
    void aFewWritesToLargeKeysKeepTheirOrder() {
        writeLargeMaps();

        assertThat(sequencesOfABurst(2 * MAPS)).isSorted();
    }

    @Test
    void aSmallWritePassesABurstOverLargeKeysWhoseOwnWritesKeepTheirOrder() {
        writeLargeMaps();
        int updates = 100 * MAPS;

        List<Long> sequences = sequencesOfABurst(updates);

        assertThat(sequences.get(updates)).isLessThan(updates / 2);
        for (int i = MAPS; i < updates; i++) {
            assertThat(sequences.get(i)).isGreaterThan(sequences.get(i - MAPS));
        }
        assertThat(loop.waitingBytes()).isZero();
    }

    @Test
    void aQuorumThatARemovalMadeImpossibleIsNotAnsweredAsMet() {
        CompletableFuture<AppendOutcome> write = write(List.of(PUT), WriteConcern.quorum(3));
        loop.awaitApplied(FIRST_OF_A, LONG).join();
        report(B, FIRST_OF_A);
        loop.configure(WITHOUT_C).join();
        loop.stop();

        assertThat(((Committed) write.join()).missing()).containsExactly("c");
    }

    @Test
    @Tag("integration")
    void aReplicaWhoseDiskHangsSendsClientsElsewhere() {
        assertTakesAWrite();
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        try {
            IntStream.range(0, 64).forEach(i -> threads.disk().execute(recovered::join));
            put();
            assertThat(loop.awaitApplied(VersionVector.of(new Dot(WRITER, 2)), Duration.ZERO))
                    .failsWithin(LONG);

            assertRejected(put(), RejectReason.UNAVAILABLE, "has not synced");
        } finally {
            recovered.complete(null);
        }
    }
}
