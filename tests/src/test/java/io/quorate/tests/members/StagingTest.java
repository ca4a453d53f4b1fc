package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.WriteConcern;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that is being added has no vote and is nobody's majority until it has caught up. */
@Tag("integration")
class StagingTest {
    private static final Duration PATIENCE = Duration.ofSeconds(50);
    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private static Committed append(ManagedShard leader, String text, WriteConcern concern, Duration timeout) {
        return (Committed) leader.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)), concern, timeout)
                .join();
    }

    private static Peer letObserve(InProcessCluster cluster, ShardDescriptor shard, String node) {
        Peer peer = cluster.define(node);
        cluster.start(node);
        cluster.open(node, shard);
        cluster.leader(shard)
                .membership()
                .put(peer.withRole(Role.OBSERVER), PATIENCE)
                .join();
        return peer;
    }

    private static void awaitApplied(ManagedShard replica, Committed entry) {
        await().atMost(PATIENCE).until(() -> replica.status().applied().equals(entry.lsn()));
    }

    private static void assertFails(CompletableFuture<Void> change, Fate fate) {
        assertThatThrownBy(change::join)
                .cause()
                .isInstanceOfSatisfying(
                        MembershipException.class, e -> assertThat(e.fate()).isEqualTo(fate));
    }

    @ParameterizedTest(name = "the observer has the joint configuration: {0}")
    @ValueSource(booleans = {false, true})
    @RaftOnly("withholds Raft's joint configuration")
    void aLeaderThatEndsWhileItGivesAVoteIsElectedAgain(boolean hasJoint) {
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            append(cluster.leader(shard), "alone", WriteConcern.ALL, PATIENCE);
            Peer second = letObserve(cluster, shard, "n2");
            ManagedShard observer = cluster.shard("n2", shard);
            ManagedShard leader = cluster.leader(shard);
            awaitApplied(observer, append(leader, "observed", WriteConcern.ALL, PATIENCE));

            long joint = leader.status().committedIndex() + 3; // behind the two by which the observer leaves
            partition.withholdBehind(second.id().toString(), hasJoint ? joint : joint - 1);
            leader.membership().put(second, PATIENCE);
            await().atMost(PATIENCE)
                    .until(() -> hasJoint
                            ? leader.status().committedIndex() == joint
                            : leader.status().peers().contains(second));
            cluster.stop("n1");
            await("the observer does not campaign, which would close it")
                    .during(Duration.ofSeconds(hasJoint ? 0 : 3))
                    .atMost(PATIENCE)
                    .until(() -> observer.status().health().isEmpty());
            partition.heal();
            cluster.start("n1");

            await("a leader, who completes it")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> cluster.leader(shard)
                            .membership()
                            .put(second, PATIENCE)
                            .join());
            assertThat(append(cluster.leader(shard), "elected", WriteConcern.ALL, PATIENCE)
                            .missing())
                    .isEmpty();
        }
    }

    @Test
    void anObserverThatIsAwayHoldsNoAdditionUpAndIsPromotedWithTheStateThatItHas() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            append(leader, "alone", WriteConcern.ALL, PATIENCE);
            Peer second = letObserve(cluster, shard, "n2");
            cluster.stop("n2");
            letObserve(cluster, shard, "n3");
            letObserve(cluster, shard, "n4"); // by now it lacks the configuration

            AtomicInteger installs = new AtomicInteger();
            cluster.intercept("n2", counting("installSnapshot", installs));
            cluster.start("n2");
            awaitApplied(cluster.shard("n2", shard), append(leader, "back", WriteConcern.ALL, PATIENCE));
            leader.checkpoint(PATIENCE).join();
            leader.membership().put(second, PATIENCE).join();

            assertThat(installs).hasValue(0);
            assertThatThrownBy(leader.membership().put(second.withRole(Role.OBSERVER), PATIENCE)::join)
                    .hasMessageContainingAll("remove it", "add it again");
        }
    }

    @Test
    void whoIsBeingLetInOrGivenAVoteIsNotSaidToBeRemoved() {
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            append(leader, "alone", WriteConcern.ALL, PATIENCE);
            Peer second = letObserve(cluster, shard, "n2");
            // Raft takes the observer out in two entries before it gives it a vote. Paxos promotes it in one step.
            long out = leader.status().committedIndex() + (SuiteEngine.isRaft() ? 2 : 0);
            partition.isolate(second.id().toString());

            CompletableFuture<Void> promoted = leader.membership().put(second, PATIENCE);
            do { // without a pause: one may come between its steps
                assertFails(leader.membership().remove(second.id(), PATIENCE), Fate.BUSY);
            } while (leader.status().committedIndex() < out && !promoted.isDone());
            assertFails(leader.membership().remove(second.id(), PATIENCE), Fate.BUSY);
            partition.heal();
            promoted.join();
            assertThat(leader.status().peers()).contains(second);

            Peer neverStarted = cluster.define("n3");
            leader.membership().remove(neverStarted.id(), PATIENCE).join();
            leader.membership().put(neverStarted, PATIENCE);
            assertFails(leader.membership().remove(neverStarted.id(), PATIENCE), Fate.BUSY);
        }
    }

    @Test
    @RaftOnly("changes a setting of Ratis")
    void aPromotionThatIsGivenUpHalfWayIsNoRefusal() throws ReflectiveOperationException {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            Peer first = cluster.define("n1");
            Peer second = cluster.define("n2");
            giveNewcomersUpAtOnce(cluster.start("n1"));
            cluster.start("n2");
            ShardDescriptor shard =
                    cluster.openEverywhere("s1", Ledger.NAME, List.of(first, second.withRole(Role.OBSERVER)));
            ManagedShard leader = cluster.leader(shard);
            append(leader, "observed", WriteConcern.ALL, PATIENCE);
            cluster.stop("n2");

            CompletableFuture<Void> promoted = leader.membership().put(second, PATIENCE);

            assertThatThrownBy(promoted::join).hasMessageContaining("was given up");
            assertFails(promoted, Fate.INDETERMINATE);
            assertThat(leader.status().peers()).containsExactly(first);
            leader.membership().remove(second.id(), PATIENCE).join(); // nothing is under way any more
        }
    }

    /** In place of a minute, which is no setting; for shards that it comes to lead from now on. */
    private static void giveNewcomersUpAtOnce(RatisShardHost host) throws ReflectiveOperationException {
        Field port = ShardHost.class.getDeclaredField("port");
        port.setAccessible(true);
        Object raft = ((Optional<?>) port.get(host.shards())).orElseThrow();
        Method server = raft.getClass().getDeclaredMethod("server");
        server.setAccessible(true);
        ((RaftServer) server.invoke(raft)).getProperties().set("raft.server.staging.timeout", "1ms");
    }

    @Test
    @RaftOnly("drops Ratis' messages")
    void anIdleShardLetsInWhoseAnswerToItsLastEntryWasLost() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            append(leader, "alone", WriteConcern.ALL, PATIENCE);
            AtomicLong last = new AtomicLong(Long.MAX_VALUE);
            AtomicInteger lost = new AtomicInteger();
            cluster.intercept("n2", losingAnswersTo(last, lost));
            Peer second = letObserve(cluster, shard, "n2");
            last.set(leader.status().committedIndex() + 2); // the second of those by which the observer leaves

            leader.membership().put(second, PATIENCE).join();

            assertThat(lost).hasPositiveValue();
            assertThat(leader.status().peers()).contains(second);
        }
    }

    private static ServerInterceptor losingAnswersTo(AtomicLong index, AtomicInteger lost) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                ServerCall<Q, A> losing = new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A answer) {
                        if (answer instanceof AppendEntriesReplyProto reply && reply.getMatchIndex() == index.get()) {
                            lost.incrementAndGet();
                        } else {
                            super.sendMessage(answer);
                        }
                    }
                };
                return next.startCall(losing, headers);
            }
        };
    }

    private static ServerInterceptor counting(String method, AtomicInteger calls) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (method.equals(call.getMethodDescriptor().getBareMethodName())) {
                    calls.incrementAndGet();
                }
                return next.startCall(call, headers);
            }
        };
    }

    @Test
    void whoHasNotCaughtUpIsNotCounted() {
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            append(leader, "before", WriteConcern.ALL, PATIENCE);
            Peer fourth = cluster.define("n4");
            cluster.start("n4");
            cluster.open("n4", shard);
            // nothing reaches the new one, nor one of the old: of four voters two would be no majority
            Peer away = cluster.peer(cluster.follower(shard));
            partition.isolate(fourth.id().toString());
            partition.isolate(away.id().toString());
            CompletableFuture<Void> added = leader.membership().put(fourth, PATIENCE);
            for (int i = 0; i < 20; i++) {
                assertThat(append(leader, "without both " + i, WriteConcern.MAJORITY, PATIENCE)
                                .missing())
                        .isEmpty();
            }
            assertThat(append(leader, "all", WriteConcern.ALL, SHORT).missing())
                    .as("voters that are missing")
                    .containsExactly(away.id().toString());
            assertThat(added).isNotDone();
            assertThat(leader.status().leads()).isTrue();
            assertThat(leader.status().peers()).hasSize(3).doesNotContain(fourth);

            partition.heal();
            added.join();
            ManagedShard leading = cluster.leader(shard);
            assertThat(leading.status().peers()).hasSize(4).contains(fourth);
            assertThat(append(leading, "all four", WriteConcern.ALL, PATIENCE).missing())
                    .isEmpty();
            partition.isolate(fourth.id().toString());
            assertThat(append(leading, "three of four", WriteConcern.ALL, SHORT).missing())
                    .as("now it counts")
                    .containsExactly(fourth.id().toString());
            partition.heal();
            Replicas.assertEqualState(cluster, shard);
        }
    }
}
