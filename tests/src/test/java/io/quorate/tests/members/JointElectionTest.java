package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.sync.VoteMirror;
import io.quorate.statemachine.shard.lifecycle.ReplicaLogs;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader is lost in a change between three voters and four, while only some of the others have the joint configuration. */
@Tag("integration")
@RaftOnly("withholds Raft's joint configuration")
class JointElectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir
    private Path directory;

    private final Set<String> muted = ConcurrentHashMap.newKeySet();
    private final AtomicLong newcomerMatch = new AtomicLong();
    private final Map<String, Long> lastOffered = new ConcurrentHashMap<>();
    private final Map<String, Long> acknowledgedAtMost = new ConcurrentHashMap<>();
    private final Map<String, Long> discardedAfter = new ConcurrentHashMap<>();
    private Partition partition;
    private InProcessCluster cluster;
    private ShardDescriptor shard;
    private ManagedShard leader;
    private List<String> followers;
    private Peer newcomer;

    @BeforeEach
    void startThreeVotersAndANewcomer() {
        partition = new Partition();
        cluster = new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity());
        List.of("n1", "n2", "n3", "n4").forEach(node -> cluster.intercept(node, acknowledgementsOf(node)));
        shard = cluster.found(3, "s1", Ledger.NAME);
        followers = new ArrayList<>(cluster.runningNodes());
        newcomer = cluster.define("n4");
        cluster.start("n4");
        cluster.open("n4", shard);
        leader = cluster.leader(shard);
        followers.remove(leader.status().self().node().value());
        assertThat(append(leader, WriteConcern.ALL).join()).isInstanceOf(Committed.class);
    }

    @AfterEach
    void stop() {
        partition.close();
        cluster.close();
    }

    private static CompletableFuture<AppendOutcome> append(ManagedShard replica, WriteConcern concern) {
        return replica.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry")), concern, TIMEOUT);
    }

    private void withholdAfter(long index, String... nodes) {
        for (String node : nodes) {
            partition.withholdBehind(cluster.peer(node).id().toString(), index);
        }
    }

    private void awaitJoint(String node) {
        await().atMost(TIMEOUT)
                .until(() -> cluster.shard(node, shard).status().peers().contains(newcomer));
    }

    private void loseLeader() {
        PeerId lost = leader.status().self();
        partition.isolate(lost.toString());
        cluster.stop(lost.node().value());
        partition.heal();
    }

    private void assertCommitsAgain() {
        await("a new leader that commits")
                .atMost(TIMEOUT)
                .until(() -> cluster.leaderNow(shard)
                        .filter(node -> append(cluster.shard(node, shard), WriteConcern.MAJORITY)
                                        .join()
                                instanceof Committed)
                        .isPresent());
    }

    private void observe() {
        leader.membership().put(newcomer.withRole(Role.OBSERVER), TIMEOUT).join();
    }

    @ParameterizedTest(name = "it was an observer: {0}")
    @ValueSource(booleans = {false, true})
    void aNewcomerVotesWithoutTheJointConfiguration(boolean observed) {
        if (observed) {
            observe();
        }
        withholdAfter(leader.status().committedIndex() + (observed ? 2 : 0), "n4");
        leader.membership().put(newcomer, TIMEOUT);
        followers.forEach(this::awaitJoint);

        loseLeader();

        assertCommitsAgain();
    }

    @Test
    void aRestartedNewcomerWithTheLongestLogIsElectedByAVoterThatDoesNotKnowIt() {
        long joint = leader.status().committedIndex() + 1;
        withholdAfter(joint - 1, followers.get(0));
        withholdAfter(joint, followers.get(1));
        muted.add(followers.get(1));
        leader.membership().put(newcomer, TIMEOUT);
        awaitJoint(followers.get(1));
        awaitJoint("n4");
        append(leader, WriteConcern.MAJORITY);
        await().atMost(TIMEOUT).until(() -> newcomerMatch.get() > joint);
        cluster.stop("n4");

        loseLeader();
        muted.clear();
        cluster.start("n4");

        assertCommitsAgain();
    }

    @Test
    void aNewcomerThatAloneHadTheJointConfigurationCanBeAddedAgain() {
        withholdAfter(leader.status().committedIndex(), followers.get(0), followers.get(1));
        leader.membership().put(newcomer, TIMEOUT);
        awaitJoint("n4");
        append(leader, WriteConcern.MAJORITY);
        await().atMost(TIMEOUT)
                .until(() -> newcomerMatch.get() > leader.status().committedIndex() + 1);
        partition.isolate(newcomer.id().toString());
        PeerId lost = leader.status().self();
        partition.isolate(lost.toString());
        cluster.stop(lost.node().value());
        withholdAfter(Long.MAX_VALUE, followers.get(0), followers.get(1));
        assertCommitsAgain();
        // Ratis tells a candidate to close only if its log ends before the leader's configuration.
        cluster.leader(shard).membership().remove(lost, TIMEOUT).join();
        partition.heal();
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.shard("n4", shard).status().health().toString().contains("closed"));

        cluster.open("n4", shard);
        cluster.leader(shard).membership().put(newcomer, TIMEOUT).join();

        Replicas.assertEqualState(cluster, shard);
    }

    @Test
    void aNewcomerWhoseDiskFailedStaysClosedWhenItIsAddedAgain() throws IOException {
        ManagedShard failing = cluster.shard("n4", shard);
        Path vote = cluster.directory("n4").resolve("raft/" + shard.groupId() + "/current/" + VoteMirror.FILE_NAME);
        Files.delete(vote);
        Files.createDirectory(vote); // The leader's term cannot be stored.
        leader.membership().put(newcomer, TIMEOUT);
        await().atMost(TIMEOUT).until(() -> ReplicaLogs.isClosed(failing));
        Files.delete(vote);

        cluster.open("n4", shard);

        assertThat(cluster.shard("n4", shard).status().health().toString()).contains("check the disk");
    }

    @Test
    void aVoterThatIsBeingRemovedStillVotes() {
        leader.membership().put(newcomer, TIMEOUT).join();
        append(leader, WriteConcern.ALL).join();
        long committed = leader.status().committedIndex();
        withholdAfter(committed, followers.get(0), followers.get(1));
        leader.membership().remove(newcomer.id(), TIMEOUT);
        append(leader, WriteConcern.ONE).join();
        append(leader, WriteConcern.ONE).join();

        loseLeader();

        assertCommitsAgain();
    }

    @Test
    void aVoterThatHasItsOwnRemovalStillVotes() {
        loseLeaderDuringStuckRemoval(true);
    }

    @Test
    void aVoterDoesNotGetItsOwnRemovalBeforeTheOthers() {
        loseLeaderDuringStuckRemoval(false);
    }

    /** @param shared whether one of the remaining followers gets the joint configuration */
    private void loseLeaderDuringStuckRemoval(boolean shared) {
        leader.membership().put(newcomer, TIMEOUT).join();
        append(leader, WriteConcern.ALL).join();
        long joint = leader.status().committedIndex() + 1;
        acknowledgedAtMost.put("n4", joint - 1);
        discardedAfter.put(followers.get(0), joint - 1);
        discardedAfter.put(followers.get(1), shared ? joint : joint - 1);
        leader.membership().remove(newcomer.id(), TIMEOUT);
        await().atMost(TIMEOUT).until(() -> lastOffered.get(followers.get(1)) >= joint);
        append(leader, WriteConcern.MAJORITY);
        await("the end of the removal's delay")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ofSeconds(3))
                .until(() -> !shared || newcomerMatch.get() >= joint);

        followers.forEach(cluster::stop); // The removed voter's election timeout is to end before theirs.
        loseLeader();
        acknowledgedAtMost.clear();
        discardedAfter.clear();
        await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
        followers.forEach(cluster::start);

        assertCommitsAgain();
    }

    @Test
    void aVoterGetsItsOwnRemovalIfTheOthersCannotCommitIt() {
        leader.membership().put(newcomer, TIMEOUT).join();
        cluster.stop(followers.get(0));

        leader.membership().remove(newcomer.id(), TIMEOUT).join();

        assertThat(leader.status().peers()).hasSize(3).doesNotContain(newcomer);
    }

    @Test
    void anObserverVotesOncePerTermAcrossARestartAndOnlyForANewerLog() {
        observe();
        await().atMost(TIMEOUT)
                .until(() -> cluster.shard("n4", shard).status().appliedIndex()
                        == leader.status().committedIndex());
        List.of("n1", "n2", "n3").forEach(cluster::stop);

        await().atMost(TIMEOUT).until(() -> grants("n1", 100, 99));
        assertThat(grants("n2", 100, 99)).as("a second vote").isFalse();
        cluster.stop("n4");
        cluster.start("n4");

        assertThat(grants("n2", 100, 99)).as("a second vote after a restart").isFalse();
        assertThat(grants("n2", 99, 98)).as("an earlier term").isFalse();
        assertThat(grants("n2", 101, 1)).as("an older log").isFalse();
        assertThat(grants("n2", 101, 99)).isTrue();
    }

    /** Asks the newcomer for its vote, as a candidate whose log ends at index 1 does. */
    private boolean grants(String candidate, long term, long lastTerm) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(
                                cluster.peer(candidate).id().toString()))
                        .setReplyId(ByteString.copyFromUtf8(newcomer.id().toString()))
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(shard.groupId()))))
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndex.valueOf(lastTerm, 1).toProto())
                .build();
        ManagedChannel channel = NettyChannelBuilder.forTarget(newcomer.address())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .requestVote(request)
                    .getServerReply()
                    .getSuccess();
        } catch (StatusRuntimeException refused) {
            assertThat(refused).hasMessageContaining("an observer");
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    /** Notes how far the newcomer has acknowledged the log, and drops the acknowledgements of the muted nodes. */
    private ServerInterceptor acknowledgementsOf(String node) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                ServerCall<Q, A> watched = new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A answer) {
                        long match = answer instanceof AppendEntriesReplyProto reply ? reply.getMatchIndex() : -1;
                        if (node.equals("n4")) {
                            newcomerMatch.accumulateAndGet(match, Math::max);
                        }
                        if (match < 0
                                || !muted.contains(node) && match <= acknowledgedAtMost.getOrDefault(node, match)) {
                            super.sendMessage(answer);
                        }
                    }
                };
                return discarding(node, next.startCall(watched, headers));
            }
        };
    }

    /** Loses entries without breaking the stream, so that the node answers heartbeats and the leader stays in office. */
    private <Q> ServerCall.Listener<Q> discarding(String node, ServerCall.Listener<Q> listener) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                long last = message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0
                        ? append.getEntries(append.getEntriesCount() - 1).getIndex()
                        : -1;
                if (last <= discardedAfter.getOrDefault(node, last)) {
                    super.onMessage(message);
                }
                lastOffered.merge(node, last, Math::max);
            }
        };
    }
}
