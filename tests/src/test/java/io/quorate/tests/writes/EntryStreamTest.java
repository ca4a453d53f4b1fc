package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.replication.TermProbes;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults on a stream of entries that has moved to frames. With two voters, every commit depends on that stream. */
@Tag("integration")
@RaftOnly("watches Ratis' messages")
class EntryStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private enum Fault {
        NONE,
        DROP_REQUEST,
        DROP_REPLY,
        BREAK_BEFORE_REPLY
    }

    @TempDir
    Path directory;

    private final AtomicReference<Fault> nextFault = new AtomicReference<>(Fault.NONE);
    private final Set<Object> openCalls = ConcurrentHashMap.newKeySet();
    private final Set<Long> toldCommits = ConcurrentHashMap.newKeySet();
    private final Set<Object> stalledCalls = ConcurrentHashMap.newKeySet();
    private final Set<Object> framedCalls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean dropsNotice = new AtomicBoolean();
    private volatile boolean onFrames;
    private InProcessCluster cluster;
    private ShardDescriptor shard;

    private final class FollowerPort implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(faulty(call), headers)) {
                @Override
                public void onMessage(Q message) {
                    if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                        onFrames = Thread.currentThread().getName().contains("frame");
                        openCalls.add(call);
                        toldCommits.add(append.getLeaderCommit());
                        if (onFrames) {
                            framedCalls.add(call);
                        }
                        if (stalledCalls.contains(call) || strikes(Fault.DROP_REQUEST)) {
                            call.request(1); // The service would have asked for the next one.
                            return;
                        }
                    } else if (framedCalls.contains(call)
                            && !TermProbes.isProbe(message)
                            && dropsNotice.getAndSet(false)) {
                        call.request(1);
                        return;
                    }
                    super.onMessage(message);
                }

                @Override
                public void onComplete() {
                    openCalls.remove(call);
                    super.onComplete();
                }

                @Override
                public void onCancel() {
                    openCalls.remove(call);
                    super.onCancel();
                }
            };
        }

        private <Q, A> ServerCall<Q, A> faulty(ServerCall<Q, A> call) {
            return new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(A message) {
                    boolean acknowledges =
                            message instanceof AppendEntriesReplyProto reply && reply.getMatchIndex() >= 0;
                    if (acknowledges && strikes(Fault.BREAK_BEFORE_REPLY)) {
                        close(Status.UNAVAILABLE, new Metadata());
                    } else if (!acknowledges || !strikes(Fault.DROP_REPLY)) {
                        super.sendMessage(message);
                    }
                }
            };
        }
    }

    private boolean strikes(Fault fault) {
        return nextFault.compareAndSet(fault, Fault.NONE);
    }

    private void start(int voters, Duration electionTimeout, Duration sendDelay) {
        cluster = new InProcessCluster(
                directory,
                List.of(Ledger::new),
                config -> config.withRaft(config.raft()
                        .withElectionTimeout(electionTimeout, electionTimeout.multipliedBy(2))
                        .withSendDelay(sendDelay)));
        List.of("n1", "n2").forEach(node -> cluster.intercept(node, new FollowerPort()));
        shard = cluster.found(voters, "s1", Ledger.NAME);
        appendUntilOnFrames();
    }

    private void appendUntilOnFrames() {
        Awaitility.await("entries arrive in frames")
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> append(TIMEOUT) instanceof Committed && onFrames);
    }

    private AppendOutcome append(Duration timeout) {
        return Replicas.leader(cluster, shard)
                .append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry")), WriteConcern.MAJORITY, timeout)
                .join();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anEntryIsCommittedAfterEachKindOfLossButNotDuringAPartition() {
        start(2, Duration.ofSeconds(1), Duration.ofMillis(10));
        for (Fault fault : Fault.values()) {
            nextFault.set(fault);
            assertThat(append(TIMEOUT)).as(fault.name()).isInstanceOf(Committed.class);
            assertThat(nextFault).hasValue(Fault.NONE);
            appendUntilOnFrames();
        }
        try (Partition partition = new Partition()) {
            partition.isolate(cluster.peer(cluster.follower(shard)).id().toString());
            assertThat(append(Duration.ofMillis(500))).isNotInstanceOf(Committed.class);
        }
        appendUntilOnFrames();
        Replicas.assertEqualState(cluster, shard);

        dropsNotice.set(true);
        Awaitility.await("a notice of a commit is lost on the stream")
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    if (dropsNotice.get()) {
                        append(TIMEOUT);
                    }
                    assertThat(dropsNotice).isFalse();
                });
        Replicas.assertEqualState(cluster, shard);
    }

    @Test
    void aFollowerLearnsOfCommitsWhenAReadWaitsAndItsCallEndsWithTheLeadership() {
        start(2, Duration.ofHours(1), Duration.ofMinutes(15));
        toldCommits.clear();
        append(TIMEOUT);
        append(TIMEOUT);
        Lsn last = ((Committed) append(TIMEOUT)).lsn();
        assertThat(toldCommits).hasSize(1);

        String follower = cluster.follower(shard);
        assertThat(cluster.shard(follower, shard)
                        .readBarrier(new ReadConsistency.Session(last), TIMEOUT)
                        .join())
                .isEqualTo(last);

        Set<Object> calls = Set.copyOf(openCalls);
        cluster.leader(shard)
                .membership()
                .transferLeadership(cluster.peer(follower).id(), TIMEOUT)
                .join();
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(openCalls).doesNotContainAnyElementsOf(calls));
    }

    /** The third voter keeps the writes going, so some request to the stalled follower is always pending. */
    @Test
    void aStalledCallIsReplacedWhileWritesAndHeartbeatsContinue() {
        start(3, Duration.ofSeconds(4), Duration.ofMillis(10));
        stalledCalls.addAll(openCalls);
        Lsn missed = ((Committed) append(TIMEOUT)).lsn();
        CompletableFuture<Lsn> read =
                cluster.shard("n2", shard).readBarrier(new ReadConsistency.Session(missed), Duration.ofMinutes(1));
        Awaitility.await("the follower catches up")
                .pollInterval(Duration.ofMillis(400))
                .atMost(Duration.ofSeconds(50))
                .until(() -> append(TIMEOUT) instanceof Committed && read.isDone());
        assertThat(read).isCompleted();
        assertThat(openCalls).isNotEqualTo(stalledCalls);
    }

    @Test
    void streamsBeyondTheLimitOfThreadsStayOnGrpc() {
        // A group that loses its first election must hold another one while the test waits.
        start(2, Duration.ofSeconds(10), Duration.ZERO);
        List<ShardDescriptor> shards = new ArrayList<>();
        for (int i = 0; i < 68; i++) {
            List<Peer> members = List.of(cluster.peer("n" + (1 + i % 2)), cluster.peer("n" + (2 - i % 2)));
            shards.add(cluster.openEverywhere("more" + i, Ledger.NAME, members));
        }
        List<ManagedShard> leaders =
                shards.stream().map(more -> Replicas.leader(cluster, more)).toList();
        LogRecord entry = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        for (int round = 0; round < 20; round++) {
            framedCalls.clear();
            assertThat(leaders.stream()
                            .map(leader -> leader.append(entry, WriteConcern.MAJORITY, TIMEOUT))
                            .toList())
                    .allSatisfy(outcome -> assertThat(outcome.join()).isInstanceOf(Committed.class));
        }
        assertThat(framedCalls).hasSizeBetween(1, 64);
    }
}
