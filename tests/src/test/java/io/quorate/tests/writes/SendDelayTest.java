package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader holds back, and for whom it does not. No heartbeat is due while a test lasts, so none makes up for what was not sent. */
@Tag("integration")
@RaftOnly("the send delay is a setting of Raft")
class SendDelayTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration FOR_EVER = Duration.ofMinutes(15);
    private static final int APPENDS = 50;
    private static final Bytes POISON = Bytes.utf8("poison");

    @TempDir
    Path directory;

    /** Requests with entries, by the node that they came to. */
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();

    private InProcessCluster cluster;
    private ShardDescriptor shard;

    private ServerInterceptor counter(String node) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                    @Override
                    public void onMessage(Q message) {
                        if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                            requests.merge(node, 1, Integer::sum);
                        }
                        super.onMessage(message);
                    }
                };
            }
        };
    }

    private static void swallow(LogEntry entry) {
        if (entry.payload().equals(POISON)) {
            throw new IllegalArgumentException("cannot stomach it");
        }
    }

    /** Returns the LSN of the last of some appends, one after the other. */
    private Lsn startAndAppend(Duration delay) {
        cluster = new InProcessCluster(
                directory,
                List.of(() -> new Ledger(SendDelayTest::swallow)),
                config -> config.withRaft(config.raft()
                        .withElectionTimeout(Duration.ofHours(1), Duration.ofHours(2))
                        .withSendDelay(delay)));
        List.of("n1", "n2", "n3").forEach(node -> cluster.intercept(node, counter(node)));
        shard = cluster.found(3, "s1", Ledger.NAME);
        Awaitility.await("all have heard the leader")
                .atMost(PATIENCE)
                .until(() -> cluster.runningNodes().stream()
                        .allMatch(node ->
                                cluster.shard(node, shard).status().leader().isPresent()));
        for (int i = 1; i < APPENDS; i++) {
            append(WriteConcern.MAJORITY);
        }
        return append(WriteConcern.MAJORITY).lsn();
    }

    private Committed append(WriteConcern concern) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        return (Committed) Replicas.leader(cluster, shard)
                .append(record, concern, PATIENCE)
                .join();
    }

    /** The one that was sent less comes first. */
    private List<String> followers() {
        String leader = cluster.awaitLeader(shard);
        return cluster.runningNodes().stream()
                .filter(node -> !node.equals(leader))
                .sorted(Comparator.comparing(node -> requests.getOrDefault(node, 0)))
                .toList();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void entriesGoToAMajorityUntilSomebodyAsksForAll() {
        startAndAppend(FOR_EVER);
        assertThat(requests.values().stream().mapToInt(count -> count).sum()).isLessThan(APPENDS * 3 / 2);

        assertThat(append(WriteConcern.ALL).missing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadOnTheSpareFollowerDoesNotWaitForTheDelay(boolean linearizable) {
        Lsn last = startAndAppend(FOR_EVER);
        ReadConsistency consistency = linearizable ? ReadConsistency.LINEARIZABLE : new ReadConsistency.Session(last);

        assertThat(cluster.shard(followers().get(0), shard)
                        .readBarrier(consistency, PATIENCE)
                        .join())
                .isEqualTo(last);
    }

    @Test
    void leadershipGoesToTheSpareFollowerWithoutTheDelay() {
        startAndAppend(FOR_EVER);
        String heir = followers().get(0);

        cluster.leader(shard)
                .membership()
                .transferLeadership(cluster.peer(heir).id(), PATIENCE)
                .join();

        assertThat(cluster.awaitLeader(shard)).isEqualTo(heir);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void allApplyTheLastEntryThoughNothingFollowsIt(int delayMillis) {
        Lsn last = startAndAppend(Duration.ofMillis(delayMillis));

        assertThat(Replicas.assertEqualState(cluster, shard)).isEqualTo(last);
    }

    /** The spare follower may be the only one that can apply the entry, and is not elected without it. */
    @Test
    void aLeaderThatParksHandsItsLogOnBeforeItStepsDown() {
        startAndAppend(FOR_EVER);
        ManagedShard leader = cluster.leader(shard);
        ManagedShard spare = cluster.shard(followers().get(0), shard);

        leader.append(LogRecord.sessionless(EntryKind.USER, POISON), WriteConcern.MAJORITY, PATIENCE);

        Awaitility.await("the spare follower has come to the entry")
                .atMost(PATIENCE)
                .until(() -> spare.status().health().isPresent());
        Awaitility.await("stepped down")
                .atMost(PATIENCE)
                .until(() -> !leader.status().leads());
    }

    @Test
    void theSpareFollowerStandsInForOneThatIsGone() {
        Lsn last = startAndAppend(Duration.ofSeconds(1));

        cluster.stop(followers().get(1));

        assertThat(append(WriteConcern.MAJORITY).lsn()).isGreaterThan(last);
    }
}
