package io.quorate.tests.builds;

import static io.quorate.statemachine.host.ShardVerification.Result.DIFFERENT;
import static io.quorate.statemachine.host.ShardVerification.Result.EQUAL;
import static io.quorate.statemachine.host.ShardVerification.Result.NOT_COMPARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.BlockedReads;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SmallSegments;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas with an own state are compared and sent checkpoints while their builds differ, and while their reads are slow. */
@Tag("integration")
class OwnStateBuildsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int PIN = 1;
    private static final int BUILD = 5;
    private static final int PIN_OWN = 6;

    @TempDir
    Path directory;

    private final Map<String, CountingBuild> builds = new ConcurrentHashMap<>();
    private final BlockedReads blocked = new BlockedReads();
    private InProcessCluster cluster;
    private ShardDescriptor shard;

    private void start(String engine, Supplier<CountingBuild> build) {
        NODES.forEach(node -> builds.putIfAbsent(node, build.get()));
        cluster = new InProcessCluster(
                        directory,
                        node -> List.of(() -> builds.get(node)),
                        config -> config.withRaft(SmallSegments.keeping(1, 1L << 20))
                                .withCheckpoints(Duration.ofHours(1), 1 << 20))
                .using(Consensus.of(engine));
        shard = cluster.found(3, "s", CountingBuild.NAME);
        raise(1);
        Replicas.awaitSameLsn(cluster, shard);
        NODES.stream()
                .filter(node -> builds.get(node).paddingBytes > 0)
                .forEach(node -> replica(node).checkpoint(TIMEOUT).join());
        write("x");
        Replicas.awaitSameLsn(cluster, shard);
    }

    /** The digests of so large a state are not recorded for replays, so only the test's own comparisons call for one. */
    private static CountingBuild large(boolean hasViews) {
        CountingBuild build = new CountingBuild(1, true, hasViews);
        build.paddingBytes = 17 << 20;
        return build;
    }

    @AfterEach
    void stop() {
        blocked.close();
        cluster.close();
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }

    private void raise(int applyVersion) {
        LogVersions wanted = new LogVersions(VersionSupport.EMBEDDING, applyVersion);
        eventually()
                .until(() -> cluster.onLeader(shard, leader -> leader.raiseVersions(wanted, TIMEOUT))
                        instanceof AppendOutcome.Committed);
    }

    private Lsn write(String text) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
        AppendOutcome outcome = eventually()
                .until(
                        () -> Replicas.leader(cluster, shard)
                                .append(record, WriteConcern.MAJORITY, TIMEOUT)
                                .join(),
                        AppendOutcome.Committed.class::isInstance);
        return ((AppendOutcome.Committed) outcome).lsn();
    }

    private ManagedShard replica(String node) {
        return cluster.shard(node, shard);
    }

    private CompletableFuture<ShardVerification> verify() {
        return cluster.host("n1")
                .shards()
                .comparisons()
                .verify(shard.groupId(), UUID.randomUUID().toString())
                .orElseThrow()
                .result();
    }

    private List<ShardVerification.Result> results() {
        return verify().join().replicas().stream()
                .map(ShardVerification.Replica::result)
                .toList();
    }

    private void restart(String node, CountingBuild build) {
        cluster.stop(node);
        builds.put(node, build);
        cluster.start(node);
    }

    /** Makes a call of the comparison protocol, as the node itself would. */
    private String call(String node, int kind, Encoder body) {
        String peer = cluster.peer(node).id().toString();
        return cluster.host(node)
                .shards()
                .comparisons()
                .answer(new Encoder()
                        .u8(1)
                        .text(peer)
                        .text(peer)
                        .u8(kind)
                        .bytes(body.toBytes())
                        .toBytes())
                .join()
                .utf8();
    }

    private Encoder pin() {
        return new Encoder()
                .uuid(shard.groupId())
                .uuid(UUID.randomUUID())
                .text("s")
                .number(Long.MAX_VALUE);
    }

    private String pinInBackground(String node) {
        return call(
                node,
                PIN_OWN,
                pin().text(call(node, BUILD, new Encoder().uuid(shard.groupId())))
                        .flag(true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void onlyAReplicaThatDiffersFromItsOwnBuildIsStopped(String engine) {
        builds.put("n3", new CountingBuild(2, false, false));
        start(engine, () -> new CountingBuild(1, false, false));
        assertThat(results()).containsExactly(EQUAL, EQUAL, NOT_COMPARED);
        assertThat(verify().join().replicas().get(2).detail()).contains("other builds", "apply versions 1");
        assertThat(call("n3", PIN, pin())).as("the answer to release 0.3").contains("cannot tell builds apart");
        assertThat(call("n1", PIN, pin())).doesNotContain("builds");
        assertThat(Replicas.problems(cluster, shard)).isEmpty();

        replica("n3").checkpoint(TIMEOUT).join(); // The next build hashes in another way, so it must not replay.
        restart("n3", new CountingBuild(2, true, false));
        write("x");
        Replicas.awaitSameLsn(cluster, shard);
        assertThat(results()).containsExactly(EQUAL, EQUAL, EQUAL);

        builds.get("n2").drift = 1;
        write("x");
        Replicas.awaitSameLsn(cluster, shard);
        assertThat(results()).containsExactly(EQUAL, DIFFERENT, EQUAL);
        eventually().until(() -> cluster.host("n2").shards().find(shard.shard()).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "paxos, false", "raft, true"})
    void anOldBuildRefusesASaveThatItCannotOpenAndContinuesWithTheNewBuild(String engine, boolean large) {
        builds.put("n3", new CountingBuild(1, false, false));
        start(engine, () -> new CountingBuild(2, false, false));
        replica("n3").checkpoint(TIMEOUT).join();
        Lsn before = replica("n3").status().applied();
        cluster.stop("n3");
        long last = cluster.leader(shard).status().committedIndex();
        eventually().until(() -> {
            // Several segments precede each checkpoint, because the leader keeps the log after the first one that it
            // offers to n3.
            for (int i = 0; i < 48; i++) {
                write("x".repeat(8000));
            }
            return cluster.runningNodes().stream().allMatch(node -> {
                replica(node).checkpoint(TIMEOUT).join();
                return Replicas.firstLoggedIndex(cluster, node, shard) > last + 5;
            });
        });

        if (large) {
            write("x");
            for (String node : cluster.runningNodes()) {
                builds.get(node).paddingBytes = 65 << 20;
            }
            Replicas.awaitSameLsn(cluster, shard);
            cluster.runningNodes()
                    .forEach(node -> replica(node).checkpoint(TIMEOUT).join());
        }
        cluster.start("n3");
        eventually().until(() -> replica("n3").status().health().orElse("").contains("unknown format 2"));
        assertThat(cluster.host("n3").shards().damaged().reasons()).isEmpty();
        if (large) {
            assertThat(builds.get("n3").calls).containsSequence("read format 1", "close", "version 1", "read format 2");
        } else {
            assertThat(replica("n3")
                            .query(Bytes.EMPTY, ReadConsistency.EVENTUAL, TIMEOUT)
                            .join()
                            .applied())
                    .isEqualTo(before);
        }
        restart("n3", new CountingBuild(1, false, false));
        assertThat(replica("n3").status().applied()).as("its previous save").isEqualTo(before);

        restart("n3", new CountingBuild(2, false, false));
        write("x");
        Replicas.assertEqualState(cluster, shard);
        eventually().until(() -> Replicas.problems(cluster, shard).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aNodeStartsWithAnOldBuildAndHaltsOnlyTheReplicaWithANewerSave(String engine) {
        start(engine, () -> new CountingBuild(2, true, false));
        raise(2);
        Replicas.awaitSameLsn(cluster, shard);
        replica("n3").checkpoint(TIMEOUT).join();
        restart("n3", new CountingBuild(1, true, false));
        write("x");
        assertThat(replica("n3").status().health().orElse("")).contains("supports apply versions 1, not 2");
        assertThat(builds.get("n3").calls).isEmpty();
        assertThat(cluster.host("n3").shards().damaged().reasons()).isEmpty();
        assertThat(results()).containsExactly(EQUAL, EQUAL, NOT_COMPARED);

        restart("n3", new CountingBuild(2, true, false));
        write("x");
        Replicas.assertEqualState(cluster, shard);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void writesCompleteWhileDigestsAndQueriesOnViewsAreBlocked(String engine) throws Exception {
        start(engine, () -> large(true));
        builds.values().forEach(build -> build.duringRead = blocked);
        Lsn before = cluster.leader(shard).status().applied();
        CompletableFuture<ShardVerification> verifying = verify();
        blocked.awaitCalls(3);
        List<CompletableFuture<QueryResult>> slow = NODES.stream()
                .map(node -> replica(node)
                        .query(Bytes.utf8("slow"), new ReadConsistency.Session(before), TIMEOUT.multipliedBy(5)))
                .toList();
        blocked.awaitCalls(3);

        Lsn written = write("x");
        Replicas.awaitSameLsn(cluster, shard);
        QueryResult fresh =
                cluster.onLeader(shard, leader -> leader.query(Bytes.EMPTY, ReadConsistency.LINEARIZABLE, TIMEOUT));
        assertThat(fresh.applied()).isEqualTo(written);
        assertThat(fresh.value().utf8()).isEqualTo("2");
        assertThat(verifying).isNotDone();

        blocked.close();
        assertThat(slow)
                .map(CompletableFuture::join)
                .allMatch(old ->
                        old.applied().equals(before) && old.value().utf8().equals("1"));
        assertThat(verifying.join().replicas())
                .hasSize(3)
                .allMatch(found -> found.result() == EQUAL && found.lsn() == before.value());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aSlowDigestWithoutAViewSuspendsOnlyBackgroundComparisons(String engine) throws Exception {
        start(engine, () -> large(false));
        assertThat(pinInBackground("n1")).doesNotContain("too long");
        verifyUnderLoad();

        builds.get("n1").duringRead = blocked;
        write("x");
        Replicas.awaitSameLsn(cluster, shard);
        CompletableFuture<ShardVerification> verifying = verify();
        blocked.awaitCalls(1);
        await("a digest that takes over a second")
                .during(Duration.ofMillis(1200))
                .atMost(TIMEOUT)
                .until(() -> !verifying.isDone());
        assertThat(call("n1", BUILD, new Encoder().uuid(shard.groupId())))
                .as("the node still answers its peers")
                .isNotEmpty();
        blocked.close();
        assertThat(verifying.join().result()).isEqualTo(EQUAL);

        assertThat(cluster.host("n1").shards().comparisons().suspended()).containsOnlyKeys(shard.shard());
        assertThat(pinInBackground("n1")).contains("made writes wait too long");
        assertThat(results()).containsExactly(EQUAL, EQUAL, EQUAL);
    }

    private void verifyUnderLoad() {
        AtomicBoolean writing = new AtomicBoolean(true);
        Runnable writer = () -> {
            while (writing.get()) {
                write("x");
            }
        };
        CompletableFuture<Void> load = CompletableFuture.runAsync(writer, task -> new Thread(task).start());
        try {
            assertThat(results()).containsExactly(EQUAL, EQUAL, EQUAL);
        } finally {
            writing.set(false);
            load.join();
        }
    }
}
