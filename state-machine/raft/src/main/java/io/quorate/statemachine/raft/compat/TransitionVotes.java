package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Grants the votes that Ratis 3.3.1 withholds during a change of members. In Raft a server votes without consulting its configuration,
 * because the candidate may have a newer one (Raft thesis, 4.1). Ratis refuses if the replica is an observer, has not been admitted, or
 * does not know the candidate, so a shard whose leader fails while it adds a fourth voter would elect no other.
 *
 * <p>The usual rules hold: one durable vote per term, and none against a leader that is still heard. The candidate's log must be strictly
 * newer, since otherwise it has no configuration that this replica lacks; only a voter that is being removed also accepts an equal
 * log. The caller holds the group's append gate.
 */
final class TransitionVotes {
    private static final String SERVER = "RaftServerImpl";
    private static final String REASON = "a vote during a change of members";

    private static final PrivateMember STARTED = PrivateMember.field("AtomicBoolean", SERVER, "startComplete");
    private static final PrivateMember START = PrivateMember.method("void", SERVER, "startAsPeer", "RaftPeerRole");
    private static final PrivateMember STATE = PrivateMember.field("ServerState", SERVER, "state");
    private static final PrivateMember FOLLOW = PrivateMember.method(
            "CompletableFuture", SERVER, "changeToFollowerAndPersistMetadata", "long", "boolean", "Object");
    private static final PrivateMember LAST_ENTRY = PrivateMember.method("TermIndex", "ServerState", "getLastEntry");
    private static final PrivateMember VOTED_FOR = PrivateMember.method("RaftPeerId", "ServerState", "getVotedFor");
    private static final PrivateMember GRANT = PrivateMember.method("void", "ServerState", "grantVote", "RaftPeerId");
    private static final PrivateMember PERSIST = PrivateMember.method("void", "ServerState", "persistMetadata");

    static final List<Requirement> REQUIRED =
            List.of(STARTED, START, STATE, FOLLOW, LAST_ENTRY, VOTED_FOR, GRANT, PERSIST);

    private final RaftServer.Division division;
    private final DivisionInfo info;
    private final Object state;
    private final RequestVoteRequestProto request;
    private final RaftPeerId candidate;

    TransitionVotes(RaftServer.Division division, RequestVoteRequestProto request) {
        this.division = division;
        this.info = division.getInfo();
        this.state = STATE.get(division);
        this.request = request;
        this.candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    }

    /** Returns whether Ratis has read the group's log and given the replica its first role. */
    static boolean hasOpened(RaftServer.Division division) {
        return ((AtomicBoolean) STARTED.get(division)).get();
    }

    /** Returns the reply, or empty if the request is left to Ratis. */
    Optional<RequestVoteReplyProto> decide() {
        boolean addressedHere =
                request.getServerRequest().getReplyId().equals(division.getId().toByteString());
        if (!addressedHere || !hasOpened(division)) {
            return Optional.empty();
        }
        synchronized (division) {
            startIfAdmitted();
            if (!isRefusedByConfiguration() || hearsLeader()) {
                return Optional.empty();
            }
            return Optional.ofNullable((TermIndex) LAST_ENTRY.invoke(state))
                    .filter(this::isCandidateUpToDate)
                    .map(last -> reply(request.getPreVote() || vote(), last));
        }
    }

    private boolean isCandidateUpToDate(TermIndex last) {
        int order = last.compareTo(TermIndex.valueOf(request.getCandidateLastEntry()));
        return order < 0
                || order == 0
                        && division.getRaftConf().getPreviousPeers().stream()
                                .anyMatch(voter -> voter.getId().equals(division.getId()));
    }

    private boolean isStarting() {
        return info.getLifeCycleState() == LifeCycle.State.STARTING;
    }

    private boolean isVoter(RaftPeerId peer) {
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(voter -> voter.getId().equals(peer));
    }

    /** A newcomer that restarts with the joint configuration waits for a leader, although it may be the only one that can be elected. */
    private void startIfAdmitted() {
        if (isStarting()
                && isVoter(division.getId())
                && !division.getRaftConf().getPreviousPeers().isEmpty()) {
            START.invoke(division, RaftPeerRole.FOLLOWER);
        }
    }

    private boolean isRefusedByConfiguration() {
        return isStarting() || info.getLifeCycleState().isRunning() && (info.isListener() || !isVoter(candidate));
    }

    private boolean hearsLeader() {
        RaftPeerId leader = info.getLeaderId();
        if (info.isLeader()) {
            return true;
        }
        if (isStarting() || info.isCandidate() || leader == null || leader.equals(candidate)) {
            return false;
        }
        long silenceMillis =
                info.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
        return silenceMillis < division.properties().minRpcTimeoutMs();
    }

    private boolean vote() {
        long term = request.getCandidateTerm();
        if (!mayVoteIn(term)) {
            return false;
        }
        FOLLOW.invoke(division, term, true, REASON);
        if (!mayVoteIn(term)) { // This replica's own election thread takes a term without the lock.
            return false;
        }
        GRANT.invoke(state, candidate);
        PERSIST.invoke(state);
        ElectionTimeout.restart(division);
        return true;
    }

    private boolean mayVoteIn(long term) {
        long current = info.getCurrentTerm();
        Object votedFor = VOTED_FOR.invoke(state);
        return term > current || term == current && (votedFor == null || votedFor.equals(candidate));
    }

    private RequestVoteReplyProto reply(boolean granted, TermIndex last) {
        RaftRpcRequestProto call = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(call.getRequestorId())
                        .setReplyId(call.getReplyId())
                        .setRaftGroupId(call.getRaftGroupId())
                        .setCallId(call.getCallId())
                        .setSuccess(granted))
                .setTerm(info.getCurrentTerm())
                .setLastEntry(last.toProto())
                .build();
    }
}
