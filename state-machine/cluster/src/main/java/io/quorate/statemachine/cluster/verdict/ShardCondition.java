package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.NodeStatus.Observation;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How a shard is, by what its replicas say of themselves.
 *
 * @param replicas those of its newest generation
 * @param declaredVoters how many voters it should have; 0 if it should have those that it has
 */
public record ShardCondition(
        String name,
        Optional<ShardRecord> listed,
        List<ReplicaStatus> replicas,
        List<Member> members,
        int declaredVoters) {
    public static final String NO_LEADER = "no leader that answers";
    public static final String NO_MAJORITY = "fewer voters than a majority are well";
    public static final String FETCHING = "a majority needs a voter that is still fetching a checkpoint";
    public static final String ILL_LEADER = "a leader with a problem";
    public static final String FENCED = "no lease from its arbiter or its standby";
    public static final String NO_REPLICA = "no replica that is well";

    /** A member, with the health monitor's {@code suspicion} of its replica or else of its node. */
    public record Member(
            Peer peer, boolean nodeAnswers, Optional<ReplicaStatus> replica, Optional<Observation> suspicion) {
        public String node() {
            return peer.id().node().value();
        }

        /** Returns whether it is a gossip replica that has handed its writes over, and waits for its removal. */
        public boolean isLeaving() {
            return replica.flatMap(ReplicaStatus::classifiedProblem)
                    .filter(problem -> problem.kind() == ReplicaProblem.Kind.LEAVING)
                    .isPresent();
        }

        /** Returns whether it takes part in commits. */
        boolean works() {
            return replica.isPresent() && ReplicaFitness.of(replica.get()).serves();
        }

        boolean isWell() {
            return replica.isPresent() && complaint(replica.get()).isEmpty();
        }
    }

    /** What is wrong with a replica, by what it says itself. */
    public static Optional<String> complaint(ReplicaStatus replica) {
        if (replica.problem().isPresent()) {
            return replica.problem();
        }
        if (!ReplicaFitness.of(replica).connected()) {
            return Optional.of("no leader is known");
        }
        if (replica.isMultiMaster() && replica.peers().isEmpty()) {
            return Optional.of("it is joining, and has not caught up yet");
        }
        return isBehind(replica) ? Optional.of(ReplicaFitness.of(replica).describeLag()) : Optional.empty();
    }

    public static boolean isBehind(ReplicaStatus replica) {
        return ReplicaFitness.of(replica).isBehind();
    }

    public ShardRecord.State lifecycle() {
        return listed.map(ShardRecord::state).orElse(ShardRecord.State.ACTIVE);
    }

    /** Returns the replica that leads in the newest epoch. */
    public Optional<ReplicaStatus> leader() {
        return replicas.stream().filter(ReplicaStatus::leads).max(Comparator.comparingLong(ReplicaStatus::epoch));
    }

    /** Returns why it takes no writes, if that is so. */
    public Optional<String> stoppedBy() {
        long working = workingVoters().count();
        if (isMultiMaster()) {
            return working > 0 ? Optional.empty() : Optional.of(NO_REPLICA);
        }
        if (leader().isEmpty()) {
            return Optional.of(NO_LEADER);
        }
        if (working < majority()) {
            return Optional.of(NO_MAJORITY);
        }
        if (members.stream()
                .noneMatch(
                        member -> member.works() && member.replica.orElseThrow().leads())) {
            return Optional.of(ILL_LEADER);
        }
        if (workingVoters()
                        .filter(replica -> !ReplicaFitness.awaitsCheckpoint(replica))
                        .count()
                < majority()) {
            return Optional.of(FETCHING);
        }
        return replicas.stream()
                        .anyMatch(replica -> replica.leads() && replica.fenced().orElse(false))
                ? Optional.of(FENCED)
                : Optional.empty();
    }

    /** Returns the entry at which replicas have halted, if that is one entry, and no replica that answers has applied it. */
    Optional<Lsn> haltedAt() {
        List<Lsn> entries = replicas.stream()
                .flatMap(replica -> replica.haltedAt().stream())
                .distinct()
                .toList();
        return entries.stream()
                .findFirst()
                .filter(entry -> entries.size() == 1
                        && replicas.stream()
                                .filter(replica -> !replica.role().equals(Optional.of(Role.WITNESS)))
                                .allMatch(replica -> replica.appliedLsn() < entry.value()));
    }

    /** Returns how many voters it has too few. Only a leader can tell. */
    public int missingVoters() {
        return leader().isEmpty() ? 0 : (int) Math.max(0, declaredVoters - voters().count());
    }

    /** Returns whether it serves with all its voters, and all of its members are well, know the leader and are caught up. */
    public boolean isWhole() {
        return stoppedBy().isEmpty() && missingVoters() == 0 && members.stream().allMatch(Member::isWell);
    }

    /** Returns whether it has no voter to spare. One that is far behind is of no help to a majority. */
    boolean isAtLimit() {
        return isMultiMaster()
                ? workingVoters().count() == 1
                : workingVoters().filter(replica -> !isBehind(replica)).count() <= majority();
    }

    /** Returns whether it could serve with the voters that pass a test. */
    boolean hasEnoughVoters(Predicate<Member> available) {
        return voters().filter(available).count() >= (isMultiMaster() ? 1 : majority());
    }

    private Stream<ReplicaStatus> workingVoters() {
        return voters().filter(Member::works).map(member -> member.replica.orElseThrow());
    }

    private boolean isMultiMaster() {
        return replicas.stream().anyMatch(ReplicaStatus::isMultiMaster);
    }

    private Stream<Member> voters() {
        return members.stream().filter(member -> member.peer.role().votes());
    }

    private long majority() {
        return voters().count() / 2 + 1;
    }
}
