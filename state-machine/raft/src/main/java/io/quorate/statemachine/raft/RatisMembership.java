package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.raft.compat.MembershipFailures;
import io.quorate.statemachine.raft.election.Candidacy;
import io.quorate.statemachine.raft.election.LeadershipTransfer;
import io.quorate.statemachine.raft.group.LocalCalls;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.raft.replication.Senders;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes of members on the leader. Each change is a compare-and-set against the configuration that was looked at, so that two
 * operators cannot undo one another's change unseen.
 */
final class RatisMembership implements Membership, Candidacy.Elections {
    private static final Logger log = LoggerFactory.getLogger(RatisMembership.class);
    private static final Duration STEP_DOWN = Duration.ofSeconds(3);
    /** Beyond the time that Ratis has, for its answer: it says more than a timeout of ours. */
    private static final Duration ANSWER_ROOM = Duration.ofMillis(200);

    private static final String CHANGE = "change of members";

    private final RaftContext shard;
    private final Supplier<RaftServer> server;
    private final RaftGroupId group;
    private final RaftView view;
    private final LocalCalls calls;
    private final Senders senders;
    private final Executor after;
    private final LeadershipTransfer transfer;
    /** From before the first step of a promotion until after the second: between the two Ratis knows of no change. */
    private final AtomicBoolean promoting = new AtomicBoolean();

    RatisMembership(RaftContext shard, GroupListener listener, Executor after) {
        RatisNode node = shard.node();
        this.shard = shard;
        this.server = node.server();
        this.group = shard.group();
        this.view = shard.view();
        this.calls = node.calls();
        this.senders = shard.senders();
        this.after = after;
        Function<Peer, CompletableFuture<PeerCalls.Running>> runs =
                heir -> node.peers().runs(heir, group.getUuid()).whenComplete((answer, e) -> senders.hurry());
        this.transfer = new LeadershipTransfer(
                view,
                listener::pauseProposals,
                listener::resumeProposals,
                runs,
                node.startPatience(),
                this::ask,
                after);
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Duration timeout) {
        return onSettled(now -> promoting.get() ? busy() : put(now, peer, timeout));
    }

    @Override
    public CompletableFuture<Void> put(Peer peer, Set<Peer> expected, Duration timeout) {
        Set<Peer> result = without(expected, peer.id());
        result.add(peer);
        return onExpected(expected, result, now -> put(now, peer, timeout));
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Set<Peer> expected, Duration timeout) {
        return onExpected(expected, without(expected, peer), now -> remove(now, peer, timeout));
    }

    private static Set<Peer> without(Collection<Peer> members, PeerId peer) {
        Set<Peer> rest = new HashSet<>(members);
        rest.removeIf(member -> member.id().equals(peer));
        return rest;
    }

    /** Ratis compares again when it starts the change. A change that loses there is busy, so that its repetition is compared here. */
    private CompletableFuture<Void> onExpected(
            Set<Peer> expected, Set<Peer> result, Function<RaftConfiguration, CompletableFuture<Void>> change) {
        return onSettled(now -> {
            Set<Peer> members = RaftView.peersOf(now);
            if (promoting.get()) {
                return busy();
            }
            if (!members.equals(expected) && !members.equals(result)) {
                return CompletableFuture.failedFuture(changed(expected, members));
            }
            return change.apply(now)
                    .exceptionallyCompose(failure ->
                            MembershipFailures.lostComparison(failure) && !members.equals(Set.copyOf(view.peers()))
                                    ? busy()
                                    : CompletableFuture.failedFuture(failure));
        });
    }

    private static MembershipException changed(Set<Peer> expected, Set<Peer> members) {
        return new MembershipException(
                Fate.MEMBERS_CHANGED, "the members are " + members + ", and the change expects " + expected);
    }

    /** The configuration is read before anything is decided by it, so that a change in between fails the comparison. */
    private CompletableFuture<Void> onSettled(Function<RaftConfiguration, CompletableFuture<Void>> change) {
        Optional<RaftConfiguration> now = view.open().map(RaftServer.Division::getRaftConf);
        Optional<MembershipException> unsettled = now.isEmpty() ? Optional.of(notLeader()) : unsettled();
        return unsettled.isPresent() ? CompletableFuture.failedFuture(unsettled.get()) : change.apply(now.get());
    }

    private CompletableFuture<Void> put(RaftConfiguration now, Peer peer, Duration timeout) {
        if (view.peers().contains(peer)) {
            return CompletableFuture.completedFuture(null);
        }
        Optional<MembershipException> objection = objectionOfWitness(peer);
        if (objection.isPresent()) {
            return CompletableFuture.failedFuture(objection.get());
        }
        List<Peer> wanted = new ArrayList<>(view.peers());
        if (!peer.role().votes() && wanted.contains(peer.withRole(Role.VOTER))) {
            return refuse(peer.id() + " votes; to make it an observer, remove it and add it again");
        }
        boolean observes = wanted.stream()
                .anyMatch(member ->
                        member.id().equals(peer.id()) && !member.role().votes());
        if (observes && peer.role().votes()) {
            return promote(now, peer, timeout);
        }
        wanted.removeIf(member -> member.id().equals(peer.id()));
        for (Peer member : wanted) {
            if (member.id().node().equals(peer.id().node())) {
                return refuse("node " + peer.id().node() + " is a member already as " + member.id()
                        + ", an earlier incarnation; remove that one first");
            }
        }
        wanted.add(peer);
        return change(now, wanted, timeout);
    }

    /** @param peer is no member in its role */
    private Optional<MembershipException> objectionOfWitness(Peer peer) {
        Optional<Peer> witness = view.peers().stream()
                .filter(member -> !member.role().holdsData())
                .findFirst();
        boolean isMember = view.peers().stream().anyMatch(member -> member.id().equals(peer.id()));
        if (witness.filter(member -> member.id().equals(peer.id())).isPresent()
                || isMember && !peer.role().holdsData()) {
            return Optional.of(new MembershipException(peer.id()
                    + " is a member; to make it a witness, or a witness something else, remove it and add it again"));
        }
        if (peer.role().holdsData()) {
            return Optional.empty();
        }
        if (witness.isPresent()) {
            return Optional.of(new MembershipException(
                    "a shard has one witness at most; remove " + witness.get().id() + " first"));
        }
        List<PeerId> lacking = shard.witnesses().lacking(shard.state().checkpointIndex(), senders::matchIndex);
        if (!view.mayAppend() || !lacking.isEmpty()) {
            return Optional.of(new MembershipException(
                    Fate.PASSING,
                    "a witness can be added only when all voters with data have caught up; not known to have caught up: "
                            + (lacking.isEmpty() ? view.self() : lacking)
                            + "; first remove any voter that is permanently gone"));
        }
        int level = shard.state().facts().versions().featureLevel();
        return level >= VersionSupport.WITNESS
                ? Optional.empty()
                : Optional.of(new MembershipException("the log is of feature level " + level + ", and a witness needs "
                        + VersionSupport.WITNESS + "; raise it with 'quorate shards upgrade'"));
    }

    /**
     * Out as an observer, and in as a voter with the log that it has. In one change the joint configuration would name it in both roles, and
     * nobody whose log ends with that can ever lead: {@code LeaderStateImpl} (3.3.1) fails at its second sender to the same peer.
     */
    private CompletableFuture<Void> promote(RaftConfiguration now, Peer voter, Duration timeout) {
        if (!promoting.compareAndSet(false, true)) {
            return busy();
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        Set<Peer> others = without(RaftView.peersOf(now), voter.id());
        return CompletableFuture.completedFuture(now) // so that it ends also where the first step throws
                .thenCompose(observing -> remove(observing, voter.id(), timeout))
                .thenCompose(out -> letBackIn(voter, others, Duration.ofNanos(deadline - System.nanoTime())))
                .whenComplete((in, failure) -> promoting.set(false));
    }

    private CompletableFuture<Void> letBackIn(Peer voter, Set<Peer> others, Duration timeout) {
        senders.expectBack(RaftView.toRaftPeer(voter).getId());
        return onSettled(now -> RaftView.peersOf(now).equals(others)
                        ? put(now, voter, timeout)
                        : CompletableFuture.failedFuture(changed(others, RaftView.peersOf(now))))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(MembershipFailures.ofReturn(voter.id(), failure)));
    }

    @Override
    public CompletableFuture<Void> remove(PeerId peer, Duration timeout) {
        return onSettled(now -> promoting.get() ? busy() : remove(now, peer, timeout));
    }

    /** Ratis is asked also about who is no member: it alone knows whether somebody is being let in, and logs nothing for no change. */
    private CompletableFuture<Void> remove(RaftConfiguration now, PeerId peer, Duration timeout) {
        List<Peer> wanted = new ArrayList<>(view.peers());
        wanted.removeIf(member -> member.id().equals(peer));
        return shard.witnesses()
                .needing(
                        peer,
                        Math.max(now.getLogEntryIndex(), shard.state().checkpointIndex()),
                        senders::matchIndex,
                        after)
                .thenCompose(needing -> needing.isEmpty()
                        ? change(now, wanted, timeout)
                        : CompletableFuture.failedFuture(new MembershipException(
                                Fate.PASSING,
                                peer + " may have entries that neither the witness has nor " + needing
                                        + "; remove those first, or let them catch up")));
    }

    private CompletableFuture<Void> change(RaftConfiguration now, List<Peer> wanted, Duration timeout) {
        if (wanted.stream().noneMatch(peer -> peer.role() == Role.VOTER)) {
            return refuse("the shard would be left without a voter that holds data");
        }
        senders.markMembersCaughtUp();
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(List.copyOf(now.getCurrentPeers()))
                .setListenersInCurrentConf(List.copyOf(now.getCurrentPeers(RaftPeerRole.LISTENER)))
                .setServersInNewConf(raftPeers(wanted, true))
                .setListenersInNewConf(raftPeers(wanted, false))
                .build();
        SetConfigurationRequest request = new SetConfigurationRequest(
                calls.clientId(), server.get().getId(), group, calls.nextCallId(), arguments);
        Call change = () -> server.get()
                .setConfigurationAsync(request)
                .whenCompleteAsync((reply, failure) -> senders.markMembersCaughtUp(), after)
                .copy(); // also where it outlasts the timeout
        return run(change, timeout)
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(MembershipFailures.ofChange(CHANGE, failure)));
    }

    /**
     * Why the members cannot be told or changed now. Only a leader's committed configuration counts: one that is merely logged may
     * still be replaced by another leader's.
     */
    private Optional<MembershipException> unsettled() {
        if (!view.leads() || shard.state().isWitness()) {
            return Optional.of(notLeader());
        }
        if (!view.isConfigurationCommitted()) {
            return Optional.of(underWay());
        }
        return Optional.empty();
    }

    private static MembershipException underWay() {
        return new MembershipException(Fate.BUSY, "another change of members is under way; try again when it is done");
    }

    private MembershipException notLeader() {
        return new MembershipException(
                Fate.PASSING,
                "this replica does not lead the shard; the leader is "
                        + view.leader().map(Peer::toString).orElse("not known"));
    }

    private static List<RaftPeer> raftPeers(List<Peer> peers, boolean voters) {
        return peers.stream()
                .filter(peer -> peer.role().votes() == voters)
                .map(RaftView::toRaftPeer)
                .toList();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId target, Duration timeout) {
        if (!view.leads()) {
            return CompletableFuture.failedFuture(notLeader());
        }
        if (view.self().equals(target)) {
            return CompletableFuture.completedFuture(null);
        }
        Optional<Peer> heir = view.peers().stream()
                .filter(p -> p.id().equals(target) && p.role() == Role.VOTER)
                .findFirst();
        if (heir.isEmpty()) {
            return refuse(target + " is no voter of this shard that holds data");
        }
        return transfer.to(heir.get(), timeout)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        MembershipFailures.ofTransfer("transfer of leadership to " + target, failure)));
    }

    private CompletableFuture<Void> ask(PeerId target, Duration timeout) {
        TransferLeadershipRequest request = transferTo(RaftPeerId.valueOf(target.toString()), timeout);
        return run(() -> server.get().transferLeadershipAsync(request), timeout.plus(ANSWER_ROOM));
    }

    /** @param target null, which Ratis takes for whoever wins */
    private TransferLeadershipRequest transferTo(RaftPeerId target, Duration timeout) {
        return new TransferLeadershipRequest(
                calls.clientId(), server.get().getId(), group, calls.nextCallId(), target, timeout.toMillis());
    }

    @Override
    public CompletableFuture<?> pause() {
        return server.get()
                .leaderElectionManagementAsync(LeaderElectionManagementRequest.newPause(
                        calls.clientId(), server.get().getId(), group, calls.nextCallId()));
    }

    @Override
    public CompletableFuture<?> resume() {
        return server.get()
                .leaderElectionManagementAsync(LeaderElectionManagementRequest.newResume(
                        calls.clientId(), server.get().getId(), group, calls.nextCallId()));
    }

    @Override
    public boolean isCandidate() {
        return view.open().map(division -> division.getInfo().isCandidate()).orElse(false);
    }

    /**
     * Ratis refused an append, or a change of members, since it hands leadership over. Where nobody hands anything over it would do so
     * for as long as this replica leads: {@code TransferLeadership.start} (3.3.1) answers a transfer that fails at once, and does not
     * take the request back. So it resigns: whoever leads next, were it this replica again, is free of it.
     */
    void refusedAsSteppingDown() {
        if (transfer.isAsking()) {
            return;
        }
        after.execute(() -> {
            if (view.leads()) {
                log.warn("[{}] Ratis refuses appends behind a transfer of leadership that failed; resigns", group);
            }
            stepDown();
        });
    }

    @Override
    public void stepDown() {
        if (!view.leads()) {
            return;
        }
        TransferLeadershipRequest toWhoever = transferTo(null, STEP_DOWN);
        run(() -> server.get().transferLeadershipAsync(toWhoever), STEP_DOWN).whenComplete((nothing, failure) -> {
            if (failure != null) {
                log.warn("[{}] cannot step down", group, failure);
            }
        });
    }

    private interface Call {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    /**
     * Fails with what Ratis says. What follows it runs on a thread of ours: Ratis answers in the middle of its own changes of state,
     * with its locks held, where a second call of ours would wait for ever.
     */
    private CompletableFuture<Void> run(Call call, Duration timeout) {
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = call.send();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return reply.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((answer, failure) -> failure != null ? failure : answer.getException(), after)
                .thenCompose(failure -> {
                    if (Completions.cause(failure) instanceof LeaderSteppingDownException) {
                        refusedAsSteppingDown();
                    }
                    return failure == null
                            ? CompletableFuture.completedFuture(null)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private static <T> CompletableFuture<T> busy() {
        return CompletableFuture.failedFuture(underWay());
    }

    private static <T> CompletableFuture<T> refuse(String why) {
        return CompletableFuture.failedFuture(new MembershipException(why));
    }
}
