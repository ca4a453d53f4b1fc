package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.StoredWallClock;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cluster time and wall-clock time over changes of leader. The tests wait until a replica has counted idle time, and then expect it. */
@Tag("integration")
class IdleTimeClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long IDLE_MILLIS = 3000;
    /** Longer than any gap that counts as an election. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private static final LogRecord COMMAND = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);

    @TempDir
    Path directory;

    private final AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
    private InProcessCluster cluster;
    private ShardDescriptor shard;
    private GrpcPeerCalls peers;

    private record Dated(long lsn, long clusterMillis, long wallMillis) {}

    private record Dating(boolean usesWallClock) implements Application {
        @Override
        public String name() {
            return "dating";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            Bytes times = Bytes.utf8(entry.timestampMillis() + " " + state.wallClockMillis(entry));
            state.put(Ledger.key(entry.lsn()), times);
            return ApplyResult.of(times);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return view.get(query).orElse(Bytes.EMPTY);
        }
    }

    private void start(String engine, int nodes, boolean usesWallClock) {
        cluster = new InProcessCluster(
                        directory,
                        List.of(() -> new Dating(usesWallClock)),
                        config -> config.withWallClock(() -> Instant.now().plus(ahead.get())))
                .using(Consensus.of(engine));
        shard = cluster.found(nodes, "s1", "dating");
        peers = new GrpcPeerCalls(
                cluster.id(),
                PATIENCE,
                address -> NettyChannelBuilder.forTarget(address).usePlaintext().build(),
                new AddressBook(),
                Optional.empty());
        cluster.onLeader(shard, leader -> leader.raiseVersions(new LogVersions(VersionSupport.OWNERSHIP, 1), PATIENCE));
    }

    @AfterEach
    void close() {
        peers.close();
        cluster.close();
    }

    private AppendOutcome append(LogRecord record) {
        return cluster.onLeader(shard, leader -> leader.append(record, WriteConcern.MAJORITY, PATIENCE));
    }

    private Dated write() {
        Committed done = (Committed) append(COMMAND);
        String[] times = done.result().value().utf8().split(" ");
        return new Dated(done.lsn().value(), Long.parseLong(times[0]), Long.parseLong(times[1]));
    }

    /** Waits until some nodes have each counted an idle time since an entry. */
    private void awaitIdle(List<String> nodes, Dated since, long millis) {
        for (String node : nodes) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(
                            () -> peers.idleTime(cluster.peer(node), shard.groupId())
                                    .join(),
                            idle -> idle.loggedMillis() == since.clusterMillis() && idle.idleMillis() >= millis);
        }
    }

    private Dated expectIdleTimeSince(Dated before, long millis) {
        Dated after = write();
        assertThat(after.clusterMillis()).isGreaterThanOrEqualTo(before.clusterMillis() + millis);
        assertThat(after.lsn()).as("nothing was logged in between").isEqualTo(before.lsn() + 1);
        return after;
    }

    private void transferTo(String node) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            ManagedShard leader = cluster.leader(shard);
            leader.membership()
                    .transferLeadership(cluster.peer(node).id(), PATIENCE)
                    .join();
            return cluster.awaitLeader(shard).equals(node);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void neitherATransferNorALostLeaderNorASuccessorThatWasAwayLosesIdleTime(String engine) throws IOException {
        start(engine, 3, false);
        Dated last = write();
        long untilAsleep = 7000;
        awaitIdle(cluster.runningNodes(), last, untilAsleep);
        transferTo(cluster.follower(shard));
        last = expectIdleTimeSince(last, untilAsleep);

        awaitIdle(cluster.runningNodes(), last, IDLE_MILLIS);
        String away = cluster.awaitLeader(shard);
        cluster.stop(away);
        last = expectIdleTimeSince(last, IDLE_MILLIS);

        awaitIdle(cluster.runningNodes(), last, IDLE_MILLIS);
        Files.delete(cluster.directory(away).resolve("IDLE"));
        cluster.start(away);
        transferTo(away);
        expectIdleTimeSince(last, IDLE_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void theOnlyMemberKeepsItsIdleTimeOverARestart(String engine) {
        start(engine, 1, false);
        Dated before = write();
        awaitIdle(List.of("n1"), before, IDLE_MILLIS);
        cluster.stop("n1");
        cluster.start("n1");

        expectIdleTimeSince(before, IDLE_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void onlyWallClockTimeIncludesAnOutageAndAJumpAndNeitherTimeGoesBack(String engine) {
        start(engine, 3, true);
        long beganNanos = System.nanoTime();
        Dated before = write();
        awaitIdle(cluster.runningNodes(), before, IDLE_MILLIS);
        String leader = cluster.awaitLeader(shard);
        List<String> others = cluster.runningNodes().stream()
                .filter(node -> !node.equals(leader))
                .toList();
        others.forEach(cluster::stop);
        await().pollDelay(OUTAGE)
                .atMost(PATIENCE)
                .until(() -> cluster.leaderNow(shard).isEmpty());
        ahead.set(Duration.ofDays(1));
        others.forEach(cluster::start);
        long dayLater = Instant.now().plus(ahead.get()).toEpochMilli();

        Dated after = write();
        long withMajority =
                Duration.ofNanos(System.nanoTime() - beganNanos).minus(OUTAGE).toMillis();
        assertThat(after.clusterMillis() - before.clusterMillis()).isBetween(IDLE_MILLIS, withMajority);
        assertThat(after.wallMillis()).isGreaterThanOrEqualTo(dayLater);

        ahead.set(Duration.ZERO);
        assertThat(write().wallMillis()).isEqualTo(after.wallMillis());
        assertThat(append(StoredWallClock.reading(Long.MAX_VALUE))).isInstanceOf(Rejected.class);
        Replicas.assertEqualState(cluster, shard);
    }
}
