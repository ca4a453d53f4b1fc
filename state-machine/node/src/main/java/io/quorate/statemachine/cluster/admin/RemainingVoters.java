package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.health.DiskGuard;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.log.LogStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The voters that a shard keeps when a member leaves, by one look at them, and what speaks against each: its commits must not come to
 * need one that cannot take part in them now.
 */
public record RemainingVoters(ShardId shard, List<Voter> voters) {
    /** Name of the error where those that are well are no majority. */
    static final String TOO_FEW = "QUORUM_WOULD_BE_LOST";

    private static final String NO_LEADER = "knows no leader";
    private static final String BEHIND = " entries behind";

    /** @param trouble why it does not count; empty if it is well */
    record Voter(Peer peer, long appliedIndex, Optional<String> trouble, boolean hasRoom) {
        Voter(Peer peer, long appliedIndex, Optional<String> trouble) {
            this(peer, appliedIndex, trouble, true);
        }
    }

    public RemainingVoters {
        voters = List.copyOf(voters);
    }

    /**
     * Asks them. Blocking.
     *
     * @param leader the shard's status on its leader
     */
    public static RemainingVoters look(ClusterCalls calls, ShardId shard, ReplicaStatus leader, List<Peer> staying) {
        long committed = leader.committedIndex();
        return new RemainingVoters(
                shard,
                staying.stream()
                        .map(peer -> voter(peer, calls.replicaOn(shard, peer), committed))
                        .toList());
    }

    private static Voter voter(Peer peer, Optional<ReplicaStatus> replica, long committed) {
        long applied = replica.map(ReplicaStatus::appliedIndex).orElse(-1L);
        Optional<String> trouble =
                replica.isEmpty() ? Optional.of("does not answer") : trouble(replica.get(), committed - applied);
        return new Voter(
                peer,
                applied,
                trouble,
                replica.flatMap(ReplicaStatus::problem)
                        .filter(DiskGuard::isMessage)
                        .isEmpty());
    }

    /** Who has a problem does not count: whether it still logs is not known, and it may not come back by itself. Below its disk reserve, it logs. */
    private static Optional<String> trouble(ReplicaStatus replica, long behind) {
        Optional<String> problem = replica.problem();
        if (problem.isPresent() && !ReplicaHealth.isWarning(problem.get()) && !DiskGuard.isMessage(problem.get())) {
            return Optional.of("has a problem (" + problem.get() + ")");
        }
        if (behind > LogStatus.MAX_LAG_ENTRIES) {
            return Optional.of("is " + behind + BEHIND);
        }
        return replica.leader().isPresent() ? Optional.empty() : Optional.of(NO_LEADER);
    }

    private List<Voter> well() {
        return voters.stream().filter(voter -> voter.trouble().isEmpty()).toList();
    }

    private int needed() {
        return VoterSets.majority(Math.max(1, voters.size()));
    }

    /** Returns true if they are no majority only because some are electing a leader or catching up. */
    public boolean areSettling() {
        return !areQuorum()
                && voters.stream()
                                .filter(voter -> voter.trouble()
                                        .filter(why -> !why.equals(NO_LEADER) && !why.endsWith(BEHIND))
                                        .isEmpty())
                                .count()
                        >= needed();
    }

    private boolean canTakeWrites() {
        return well().stream().anyMatch(voter -> voter.hasRoom() && voter.peer().role() == Role.VOTER);
    }

    /** @throws AdminException {@code QUORUM_WOULD_BE_LOST} if only the leaving voter has the disk space to lead */
    public void checkRoom(ClusterCalls calls, ReplicaStatus leader, Peer leaving) {
        if (!canTakeWrites() && look(calls, shard, leader, List.of(leaving)).canTakeWrites()) {
            throw new AdminException(
                    TOO_FEW,
                    "the other voters of shard " + shard
                            + " are below their disk reserve (DISK_FULL), so it would take no writes without "
                            + leaving.id().node() + "; free space or add a voter first");
        }
    }

    public boolean areQuorum() {
        return well().size() >= needed();
    }

    /** @throws AdminException {@code QUORUM_WOULD_BE_LOST} if those that are well are no majority */
    public void checkQuorum() {
        if (!voters.isEmpty()
                && voters.stream().noneMatch(voter -> voter.peer().role().holdsData())) {
            throw new AdminException(
                    TOO_FEW, "shard " + shard + " would have its witness only, which holds no data; add a voter first");
        }
        if (!areQuorum()) {
            int all = voters.size();
            int well = well().size();
            throw new AdminException(
                    TOO_FEW,
                    "shard " + shard + " would have " + all + (all == 1 ? " voter" : " voters") + ", of which " + well
                            + (well == 1 ? " is" : " are") + " well, and needs " + needed()
                            + (well == all ? "" : ": " + troubles())
                            + "; add or restart nodes first, and let those that are behind catch up");
        }
    }

    /** A witness may have been brought up past one that is not well, on account of the others: none of those may leave then. */
    public boolean needOthers() {
        return voters.stream().anyMatch(voter -> !voter.peer().role().holdsData())
                && voters.stream()
                        .anyMatch(voter -> voter.peer().role().holdsData()
                                && voter.trouble().isPresent());
    }

    /** Why one that is well must stay, by {@link #needOthers}. */
    public AdminException needed(Peer leaving) {
        return new AdminException(
                TOO_FEW,
                "node " + leaving.id().node() + " may have entries of shard " + shard
                        + " that neither its witness nor these have: " + troubles()
                        + "; remove those first, or let them catch up");
    }

    /** Of those that are well and hold data, the one that has applied most. */
    public Peer heir() {
        return well().stream()
                .filter(voter -> voter.peer().role().holdsData())
                .max(Comparator.comparing(Voter::hasRoom).thenComparingLong(Voter::appliedIndex))
                .map(Voter::peer)
                .orElseThrow(() -> new AdminException(
                        "BEHIND", "no voter that stays can lead shard " + shard + " now: " + troubles()));
    }

    private String troubles() {
        return voters.stream()
                .filter(voter -> voter.trouble().isPresent())
                .map(voter -> voter.peer().id().node() + " " + voter.trouble().get())
                .collect(Collectors.joining(", "));
    }
}
