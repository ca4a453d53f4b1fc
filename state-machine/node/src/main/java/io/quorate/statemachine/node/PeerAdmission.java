package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.TransferStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Has a shard's leader bring a peer up to date and let it in, and tells how far that is. It may take hours: there is no deadline for as
 * long as the peer comes nearer. Blocking.
 */
final class PeerAdmission {
    /** Who is behind by no more has caught up. */
    private static final long CLOSE_ENTRIES = 100;

    private static final int MAX_REOPENINGS = 5;

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Backoff REST_SECONDS = new Backoff(1, 16);

    private final ClusterCalls calls;
    private final EntrySkipping skips;
    private final Consumer<String> progress;

    /** How near a peer has come, and until when it is waited for. */
    private final class Approach {
        private final ShardId shard;
        private final Peer peer;
        private long until = calls.deadline();
        private long leastBehind = Long.MAX_VALUE;
        private long mostReceived;
        private Optional<TransferStatus> transfer = Optional.empty();

        /** Whether its state is of an older apply version than the leader's. It may have to get past that by a checkpoint. */
        private boolean lacksUpgrade;

        /** What the peer last said is wrong with it, as the end of a message; empty if nothing. */
        private String problem = "";

        private boolean closed;

        private int reopenings;

        Approach(ShardId shard, Peer peer) {
            this.shard = shard;
            this.peer = peer;
        }

        long until() {
            return until;
        }

        NodeId node() {
            return peer.id().node();
        }

        /** Returns how many entries it is behind; empty if it does not say. */
        OptionalLong look(ReplicaStatus leader) {
            Optional<ReplicaStatus> status = calls.replicaOn(shard, peer);
            if (status.isEmpty()) {
                progress.accept(node() + " does not say how far it is");
                return OptionalLong.empty();
            }
            problem = status.get()
                            .transfer()
                            .filter(TransferStatus::stalled)
                            .map(now -> "; it " + now.describe())
                            .orElse("")
                    + status.get()
                            .problem()
                            .map(text -> "; it reports: " + text)
                            .orElse("");
            closed = status.get()
                    .classifiedProblem()
                    .filter(reported -> reported.kind() == ReplicaProblem.Kind.CLOSED
                            || reported.kind() == ReplicaProblem.Kind.FAILED)
                    .isPresent();
            long applied = status.get().appliedIndex();
            long received = status.get().receivedBytes();
            // The leader was asked first, so the peer may have applied more by now.
            long committed = Math.max(leader.committedIndex(), applied);
            long behind = committed - applied;
            Optional<TransferStatus> earlier = transfer;
            transfer = status.get().transfer();
            if (behind < leastBehind
                    || received > mostReceived
                    || transfer.filter(now -> now.advancesSince(earlier)).isPresent()) {
                until = calls.deadline();
            }
            leastBehind = Math.min(leastBehind, behind);
            mostReceived = Math.max(mostReceived, received);
            String state = received > 0
                    ? "has received " + (received >> 20) + " MiB of a checkpoint"
                    : applied < 0 ? "has applied nothing yet" : "has applied " + applied + " of " + committed;
            progress.accept(
                    node() + " " + transfer.map(TransferStatus::describe).orElse(state));
            lacksUpgrade = peer.role().holdsData() && applyVersion(status.get()) < applyVersion(leader);
            return OptionalLong.of(behind);
        }

        /** While the leader at an address brings it up to date. */
        void watch(String address) {
            Optional<ReplicaStatus> leader = leader();
            if (leader.isPresent() && !leader.get().address().equals(address)) {
                throw new AdminException("NOT_LEADER", address + " does not lead shard " + shard + " any more");
            }
            leader.ifPresent(this::look);
            if (ClusterCalls.remaining(until).isZero()) {
                throw new AdminException(
                        "INDETERMINATE",
                        node() + " has not come nearer to shard " + shard
                                + " for a while, and may still become a member; the same command goes on where it is"
                                + problem);
            }
        }

        private Optional<ReplicaStatus> leader() {
            try {
                return Optional.of(calls.locateLeader(shard, List.of()));
            } catch (AdminException none) {
                return Optional.empty();
            }
        }
    }

    PeerAdmission(ClusterCalls calls, EntrySkipping skips, Consumer<String> progress) {
        this.calls = calls;
        this.skips = skips;
        this.progress = progress;
    }

    private static int applyVersion(ReplicaStatus replica) {
        return replica.versions().orElse(LogVersions.FIRST).applyVersion();
    }

    /** Opens a joining replica. A peer that has lost its promises in this shard first gets the leader's position in their place. */
    ShardOps.Opened open(ShardDescriptor shard, PeerId peer, String address, long deadline) {
        Supplier<ShardOps.Opened> open = () ->
                calls.call(address, ShardOps.OPEN, ShardOps.Open.of(shard, false), ClusterCalls.remaining(deadline));
        try {
            return open.get();
        } catch (AdminException e) {
            if (!e.error().equals(RepairOps.VOTES_LOST)) {
                throw e;
            }
            RepairOps.Readmission question = new RepairOps.Readmission(shard, peer, Optional.empty());
            calls.call(address, RepairOps.READMIT, calls.onLeader(shard.shard(), RepairOps.FLOOR, question, deadline));
            return open.get();
        }
    }

    /** Makes a peer a member, in the role that it has here; also where an earlier call for it was broken off and still goes on. */
    void put(ShardDescriptor shard, Peer peer, JoiningPeer joining) {
        Approach approach = new Approach(shard.shard(), peer);
        long[] seconds = {0};
        Attempts.eventually(approach::until, "'peer.put' on the leader of " + shard.shard(), () -> {
            try {
                return tryToPut(shard, peer, approach, joining);
            } catch (AdminException e) {
                if (e.error().equals(AdminProtocol.CHANGING)) {
                    for (int i = 0; i < seconds[0]; i++) {
                        Attempts.rest(SECOND, "a change of members");
                        approach.leader().ifPresent(approach::look);
                    }
                    seconds[0] = REST_SECONDS.after(seconds[0]);
                }
                throw e;
            }
        });
        joining.admitted();
    }

    private Peer tryToPut(ShardDescriptor descriptor, Peer peer, Approach approach, JoiningPeer joining) {
        ShardId shard = descriptor.shard();

        // the leader lets nobody in who was not told of all entries that it knows to be skipped
        List<Lsn> told = skips.tell(descriptor, peer, approach.until());
        ReplicaStatus leader = calls.locateLeader(shard, List.of());
        requireNoDemotion(leader, shard, peer);
        Optional<MemberOps.Expected> expected = MemberCondition.on(joining.check(leader, peer));
        MemberOps.Put request = new MemberOps.Put(
                shard, told, peer, descriptor.consensus(), AdminProtocol.MOST_TIMEOUT.toMillis(), expected);
        String address = leader.address();
        try {
            return calls.watched(() -> calls.call(address, MemberOps.PUT, request, AdminProtocol.MOST_TIMEOUT), () -> {
                approach.watch(address);
                if (approach.closed && approach.reopenings++ < MAX_REOPENINGS) {
                    approach.closed = false;
                    reopen(descriptor, peer);
                }
            });
        } catch (AdminException e) {
            throw MemberCondition.retried(e);
        }
    }

    /**
     * A former voter that missed its removal asks for votes as soon as it is opened, and Ratis then tells it to close. That stops once
     * the leader has begun to add it, so it is opened again. Its node leaves it closed if it has failed for another reason.
     */
    private void reopen(ShardDescriptor shard, Peer peer) {
        try {
            open(shard.forJoining(peer), peer.id(), peer.address(), calls.deadline());
        } catch (AdminException e) {
            progress.accept(peer.id().node() + " cannot open shard " + shard.shard() + " again: " + e.getMessage());
        }
    }

    /** Refuses a peer that the member on its node cannot become. */
    static void checkSame(ShardId shard, Peer member, Peer peer) {
        if (!member.id().equals(peer.id())) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "node " + peer.id().node() + " is a member of shard " + shard + " as "
                            + member.id() + ", an earlier incarnation, and is " + peer.id()
                            + " now; take the earlier one out first with 'quorate peers remove'");
        }
        if (!member.address().equals(peer.address())) {
            throw new AdminException(
                    "MOVED",
                    "node " + peer.id().node() + " is a member of shard " + shard + " at "
                            + member.address() + ", where the others look for it, and is at " + peer.address()
                            + " now; repeat this when 'quorate status' shows that they have found it");
        }
        if (member.role().holdsData() != peer.role().holdsData()) {
            NodeId node = peer.id().node();
            throw new AdminException(
                    "REFUSED",
                    "node " + node + " is " + (member.role().holdsData() ? "no" : "a") + " witness of shard " + shard
                            + "; to change that, take it out with 'quorate peers remove " + shard + " " + node
                            + "' and add it again");
        }
    }

    /** Before a replica is opened that the leader would not let in. */
    static void checkTakesWitness(ShardId shard, ReplicaStatus leader) {
        if (shard.equals(MetadataShard.ID)) {
            throw new AdminException(
                    "REFUSED", "the metadata shard is small, and has no witness: make that node a voter of it");
        }
        if (leader.peers().stream().anyMatch(member -> !member.role().holdsData())) {
            throw new AdminException(
                    "REFUSED", "shard " + shard + " has a witness, and one at most; remove that first");
        }
        int level = leader.versions().orElseThrow().featureLevel();
        if (level < VersionSupport.WITNESS) {
            throw new AdminException(
                    "REFUSED",
                    "shard " + shard + " is of feature level " + level + ", and a witness needs "
                            + VersionSupport.WITNESS
                            + "; raise it with 'quorate shards upgrade', for a standby at its primary");
        }
    }

    private static void requireNoDemotion(ReplicaStatus leader, ShardId shard, Peer peer) {
        if (!peer.role().votes() && leader.peers().contains(peer.withRole(Role.VOTER))) {
            NodeId node = peer.id().node();
            throw new AdminException(
                    "REFUSED",
                    "node " + node + " votes in shard " + shard
                            + "; to make it an observer, take it out with 'quorate peers remove " + shard + " " + node
                            + "' and add it again");
        }
    }

    /** Waits for a member to have applied the log: its leader looks only at what it has received. */
    void awaitCaughtUp(ShardId shard, Peer peer, JoiningPeer joining) {
        Approach approach = new Approach(shard, peer);
        Attempts.eventually(approach::until, peer.id().node() + " to catch up", () -> {
            ReplicaStatus leader = calls.awaitLeader(shard, calls.deadline());
            joining.check(leader, peer);
            OptionalLong behind = approach.look(leader);
            if (behind.isEmpty() || behind.getAsLong() > CLOSE_ENTRIES || approach.lacksUpgrade) {
                throw new AdminException(
                        "BEHIND",
                        peer.id().node()
                                + (behind.isEmpty()
                                        ? " does not answer, or does not serve shard " + shard
                                        : " is " + behind.getAsLong() + " entries behind" + approach.problem));
            }
            return EMPTY;
        });
    }
}
