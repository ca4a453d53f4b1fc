package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.AdminPause;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** A gossip shard on three whole nodes. Every write increments one counter, so a write that is lost or applied twice shows. */
@Tag("integration")
class GossipShardTest {
    private static final ShardId CARTS = new ShardId("carts");
    private static final Bytes KEY = Bytes.utf8("counter");
    private static final Duration TIMEOUT = LocalCluster.TIMEOUT;
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private LocalCluster nodes;
    private ClusterAdmin admin;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.embedded(directory, name -> new LogApplication());
        nodes.startAll(ALL);
        admin = nodes.admin();
        admin.init(3);
        admin.typed().createShard(CARTS, "kv", List.of(), 3, Consensus.GOSSIP);
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private ManagedShard replica(String name) {
        return nodes.shard(name, CARTS);
    }

    private CompletableFuture<AppendOutcome> increment(String name, WriteConcern concern, Duration timeout) {
        Bytes command = new MergeCommand.Increment(KEY, 1).encode();
        return replica(name).append(LogRecord.sessionless(EntryKind.USER, command), concern, timeout);
    }

    private void write(List<String> names, int each, WriteConcern concern) {
        List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < each; i++) {
            names.forEach(name -> outcomes.add(increment(name, concern, TIMEOUT)));
        }
        outcomes.forEach(outcome -> assertThat(outcome.join())
                .isInstanceOfSatisfying(
                        Committed.class, done -> assertThat(done.missing()).isEmpty()));
    }

    private MergeResult.Found read(String name, VersionVector token) {
        Bytes query = new MergeRead(token, new MergeQuery.Get(KEY)).encode();
        return (MergeResult.Found) MergeResult.decode(replica(name)
                .query(query, ReadConsistency.EVENTUAL, TIMEOUT)
                .join()
                .value());
    }

    private long counter(String name) {
        return read(name, VersionVector.EMPTY)
                .state()
                .map(state -> state.counter().orElseThrow())
                .orElse(0L);
    }

    private void awaitConverged(List<String> names, long expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        names.forEach(name -> assertThat(counter(name)).as(name).isEqualTo(expected)));
        assertThat(names.stream()
                        .map(name -> replica(name).digest().join().sha256())
                        .distinct())
                .hasSize(1);
    }

    @Test
    void aCounterThatWrapsAroundIsAPossibleLoss() throws IOException {
        write(ALL, 1, WriteConcern.ALL);
        nodes.stopAll();
        nodes.start("n1");
        Bytes most = new MergeCommand.Increment(KEY, Long.MAX_VALUE - ALL.size()).encode();
        assertThat(replica("n1")
                        .append(LogRecord.sessionless(EntryKind.USER, most), WriteConcern.ONE, TIMEOUT)
                        .join())
                .isInstanceOf(Committed.class);
        nodes.stop("n1");
        nodes.start("n2");
        write(List.of("n2"), 1, WriteConcern.ONE);
        nodes.startAll(List.of("n1", "n3"));

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(admin.typed().possibleLosses())
                        .singleElement()
                        .satisfies(loss -> assertThat(loss.message()).contains("wrapped around", "suspect key")));
    }

    @Test
    void everyReplicaTakesWritesAndALoneOneAlsoAfterARestart() throws IOException {
        write(ALL, 500, WriteConcern.ALL);
        awaitConverged(ALL, 1500);
        assertThat(admin.typed().checkpoint(CARTS).values())
                .hasSize(3)
                .noneMatch(answer -> answer.error().isPresent());
        write(ALL, 100, WriteConcern.MAJORITY);
        awaitConverged(ALL, 1800);
        nodes.stopAll();

        nodes.start("n1");
        assertThat(counter("n1")).isEqualTo(1800);
        write(List.of("n1"), 10, WriteConcern.ONE);
        assertThat(increment("n1", WriteConcern.MAJORITY, Duration.ofSeconds(3)).join())
                .isInstanceOfSatisfying(
                        Committed.class, done -> assertThat(done.missing()).containsExactly("n2", "n3"));
        assertThat(admin.find(CARTS).peers()).hasSize(3);
        VersionVector token = read("n1", VersionVector.EMPTY).applied();
        nodes.stop("n1");

        nodes.start("n2");
        write(List.of("n2"), 10, WriteConcern.ONE);
        assertThatThrownBy(() -> read("n2", token)).hasMessageContaining("session token");
        nodes.start("n1");
        nodes.start("n3");
        awaitConverged(ALL, 1821);
        assertThat(read("n2", token).applied().covers(token)).isTrue();
    }

    @Test
    void replicasAreRemovedWipedAndAddedWithoutLosingAWrite() throws IOException {
        write(ALL, 100, WriteConcern.ONE);
        admin.removePeer(CARTS, new NodeId("n3"));
        assertThat(nodes.host("n3").shards().find(CARTS)).isEmpty();
        write(List.of("n1", "n2"), 50, WriteConcern.ALL);
        admin.addPeer(CARTS, nodes.address("n3"), true);
        write(ALL, 100, WriteConcern.ALL);
        awaitConverged(ALL, 700);

        admin.typed().checkpoint(CARTS);
        await().atMost(TIMEOUT).until(() -> ALL.stream().allMatch(this::isStable));
        nodes.stop("n2");
        DurableFiles.deleteTree(directory.resolve("n2"));
        admin.removePeer(CARTS, new NodeId("n2"));
        admin.addPeer(CARTS, nodes.start("n2").address(), true);
        assertThat(nodes.host("n2").shards().find(CARTS)).isPresent();
        assertThat(directory.resolve("n2").resolve("checkpoints"))
                .as("the logs were collected, so it got a checkpoint")
                .isNotEmptyDirectory();
        write(ALL, 100, WriteConcern.ALL);
        nodes.stop("n2");
        nodes.start("n2");
        write(ALL, 100, WriteConcern.ALL);
        awaitConverged(ALL, 1300);
        assertThat(admin.typed().digests(CARTS)).containsOnlyKeys(ALL);
    }

    @Test
    void aStalledReplicaRejectsWhatExceedsItsQueueAndKeepsTheRest() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        LogRecord first = LogRecord.sessionless(EntryKind.USER, new MergeCommand.Increment(KEY, 1).encode());
        Bytes put = new MergeCommand.Put(Bytes.utf8("large"), Bytes.wrap(new byte[1 << 19]), Optional.empty()).encode();
        List<CompletableFuture<AppendOutcome>> queued = new ArrayList<>();
        try {
            // The listener runs on the replica's event loop.
            replica("n1").appendAll(List.of(first), WriteConcern.ONE, TIMEOUT, (position, outcome) -> {
                stalled.complete(null);
                resumed.join();
            });
            stalled.join();
            for (int i = 0; i < 128; i++) {
                queued.add(replica("n1").append(LogRecord.sessionless(EntryKind.USER, put), WriteConcern.ALL, TIMEOUT));
            }
            assertThat(increment("n1", WriteConcern.ONE, TIMEOUT).getNow(null))
                    .isInstanceOfSatisfying(
                            Rejected.class, full -> assertThat(full.reason()).isEqualTo(RejectReason.QUEUE_FULL));
            write(List.of("n2", "n3"), 10, WriteConcern.MAJORITY);
        } finally {
            resumed.complete(null);
        }

        queued.forEach(outcome -> assertThat(outcome.join()).isInstanceOf(Committed.class));
        write(ALL, 1, WriteConcern.ALL);
        awaitConverged(ALL, 24);
    }

    @Test
    void theStepsOfAnOutdatedRemovalAreRefused() {
        admin.removePeer(CARTS, new NodeId("n3"));
        admin.addPeer(CARTS, nodes.address("n3"), true);
        write(ALL, 1, WriteConcern.ONE);
        ObjectNode outdated = AdminJson.<ObjectNode>write(admin.find(CARTS))
                .put("remove", "n3")
                .put("version", 0)
                .put("joinedBefore", 1);
        outdated.set(
                "roster",
                AdminJson.write(ReplicaRoster.founding(admin.find(CARTS).peers())));
        String leader = admin.typed().leader(MetadataShard.ID).address();

        try (AdminClient client = new AdminClient(Optional.empty())) {
            assertThatThrownBy(() -> client.call(leader, "roster.change", outdated, TIMEOUT))
                    .hasMessageContaining("changed during the handover");
            assertThatThrownBy(() -> client.call(nodes.address("n3"), "roster.drop", outdated, TIMEOUT))
                    .hasMessageContaining("added to the shard again");
        }
        awaitConverged(ALL, 3);
    }

    @Test
    void twoReplicasLeaveAtOnceOnlyWhenTheThirdHasTheirWrites() throws IOException {
        nodes.stop("n3");
        write(List.of("n1", "n2"), 50, WriteConcern.MAJORITY);

        List<CompletableFuture<Void>> removals = Stream.of("n1", "n2")
                .map(name -> CompletableFuture.runAsync(
                        () -> admin.removePeer(CARTS, new NodeId(name)), task -> new Thread(task).start()))
                .toList();
        CompletableFuture.anyOf(removals.get(0), removals.get(1)).join();
        nodes.start("n3");
        removals.forEach(CompletableFuture::join);

        awaitConverged(List.of("n3"), 100);
    }

    /** The node deletes its removed replica by itself. The addition waits for that before one of its steps, or with 0 before none. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 5, 6})
    void aReplicaThatWasRemovedWhileAwayPassesItsWritesOnBeforeItIsAddedAgain(int step) throws IOException {
        write(ALL, 1, WriteConcern.ALL);
        nodes.stopAll(List.of("n1", "n2"));
        write(List.of("n3"), 10, WriteConcern.ONE);
        nodes.stop("n3");
        nodes.startAll(2);
        admin.removePeer(CARTS, new NodeId("n3"));

        String address = nodes.start("n3").address();
        Supplier<Optional<ManagedShard>> served =
                () -> nodes.host("n3").shards().find(CARTS);
        Optional<ManagedShard> removed = served.get();
        AdminPause.beforeChange(
                admin,
                step,
                () -> await().atMost(TIMEOUT)
                        .until(() -> removed.isEmpty() || !served.get().equals(removed)));

        admin.addPeer(CARTS, address, true);
        awaitConverged(ALL, 13);
        await().atMost(TIMEOUT).until(() -> ALL.stream().allMatch(name -> isZero(name, "gossip.awaited")));
        removed.ifPresent(this::assertAnAdditionThatMeetsItMayBeRepeated);
    }

    private void assertAnAdditionThatMeetsItMayBeRepeated(ManagedShard closed) {
        ReplicaRoster roster =
                ((MultiMasterReplica) replica("n3")).group().roster().orElseThrow();
        assertThatThrownBy(((MultiMasterReplica) closed).group().configure(roster)::join)
                .cause()
                .isInstanceOfSatisfying(
                        MembershipException.class,
                        failure -> assertThat(failure.fate()).isEqualTo(MembershipException.Fate.PASSING));
    }

    private boolean isStable(String name) {
        return isZero(name, "gossip.unstable");
    }

    private boolean isZero(String name, String gaugeName) {
        return replica(name).metrics().getGauges((metric, gauge) -> metric.contains(gaugeName)).values().stream()
                .map(gauge -> gauge.getValue())
                .toList()
                .equals(List.of(0L));
    }

    @Test
    void whatNeedsALeaderIsRefusedByNameAndTheShardCanBeRemoved() {
        assertThatThrownBy(() -> admin.typed().slots(CARTS)).hasMessageContaining("is a gossip shard");
        assertThatThrownBy(() -> admin.typed().transferLeadership(CARTS, new NodeId("n1")))
                .hasMessageContaining("no leader");
        assertThatThrownBy(() -> admin.tail(CARTS, new Lsn(1), Duration.ZERO)).hasMessageContaining("reads by LSN");
        assertThatThrownBy(() -> admin.typed().skipEntry(CARTS, new Lsn(1))).hasMessageContaining("is a gossip shard");
        assertThatThrownBy(() -> admin.addPeer(CARTS, nodes.address("n1"), Role.OBSERVER))
                .hasMessageContaining("no observers");
        assertThatThrownBy(() -> admin.typed().createStandby(new ShardId("copy"), "kv", List.of(), 3, Consensus.GOSSIP))
                .hasMessageContaining("cannot be a standby");
        assertThatThrownBy(() -> replica("n1")
                        .readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT)
                        .join())
                .hasMessageContaining("session token");
        assertThat(increment("n1", WriteConcern.quorum(4), TIMEOUT).join()).isInstanceOf(Rejected.class);
        LogRecord garbled = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("garbled"));
        assertThat(replica("n1").append(garbled, WriteConcern.ONE, TIMEOUT).join())
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.INVALID));
        write(ALL, 1, WriteConcern.ALL);

        admin.typed().removeShard(CARTS);
        admin.typed().createShard(CARTS, "kv", List.of(), 3, Consensus.GOSSIP);
        write(ALL, 2, WriteConcern.ALL);
        awaitConverged(ALL, 6);
    }
}
