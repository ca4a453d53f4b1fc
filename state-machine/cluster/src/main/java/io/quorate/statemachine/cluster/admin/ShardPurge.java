package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Removes what was deleted from the files of a shard's members. Nothing is deleted that a member or a slot needs, and a repeat is safe.
 * Blocking.
 *
 * <ol>
 *   <li>The leader erases the copies in the replicated state, such as the results of commands.
 *   <li>Each member rewrites its store.
 *   <li>The readers of slots get time to confirm the log up to there.
 *   <li>Each member replaces both of its checkpoints, which deletes the log by the usual rules.
 *   <li>Each member deletes the rest, and names what it must keep.
 * </ol>
 */
public final class ShardPurge {
    /** A reader that runs confirms about once a second. */
    private static final Duration READER_TIMEOUT = Duration.ofSeconds(10);

    /** An archive confirms only when it flushes, so the purge waits that much longer, up to this limit. */
    private static final Duration MAX_FLUSH_WAIT = Duration.ofMinutes(10);

    private final ClusterCalls calls;
    private final ShardId shard;
    private final Duration timeout;
    private final Map<String, Logged> checkpoints = new TreeMap<>();
    private final Map<String, String> failures = new TreeMap<>();

    public ShardPurge(ClusterCalls calls, ShardId shard, Duration timeout) {
        this.calls = calls;
        this.shard = shard;
        this.timeout = timeout;
    }

    /**
     * Returns the results by node. A member without an error has nothing that was deleted before the call. Its warnings name the copies
     * that lie elsewhere.
     *
     * @param discardJournals whether to delete the journals of messages, which otherwise count as a copy that stays
     */
    public Map<String, ReplicaResult<Logged>> run(boolean discardJournals) {
        List<Peer> members = purgeableLeader().peers();
        appendEntry(); // Nothing is erased unless all members answer.
        List<String> inState = calls.onLeader(LogOps.PURGE_STATE, new LogOps.PurgeState(shard, discardJournals))
                .copies();
        runStep(members, LogOps.BEGIN_PURGE);
        List<SlotInfo> slots =
                calls.onLeader(LogOps.SLOTS, new LogOps.Of(shard)).slots();
        awaitReaders(members, slots);
        runStep(members, LogOps.CHECKPOINT);
        runStep(members, LogOps.CHECKPOINT);
        forEach(members, member -> call(member, LogOps.CHECK_PURGE));
        calls.awaitLeader(shard, calls.deadline()).peers().stream()
                .map(ShardPurge::nodeOf)
                .filter(node -> !checkpoints.containsKey(node))
                .forEach(node -> failures.putIfAbsent(node, "it has joined during the purge; try again"));
        members.forEach(member -> inState.forEach(
                copy -> failures.merge(nodeOf(member), copy, (first, second) -> first + "; also, " + second)));
        return results(slots);
    }

    private ReplicaStatus purgeableLeader() {
        ReplicaStatus leader = calls.awaitLeaderOrMaster(shard, calls.deadline());
        if (leader.descriptor()
                .filter(known -> known.consensus().engine().equals(Consensus.GOSSIP.engine()))
                .isPresent()) {
            throw new AdminException(
                    AdminError.UNSUPPORTED, "only Raft and Paxos shards can be purged, and " + shard + " uses gossip");
        }
        if (leader.standby().orElse(false)) {
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "shard " + shard + " is a standby; purge its primary, and then replace it with a new one");
        }
        return leader;
    }

    private Map<String, ReplicaResult<Logged>> results(List<SlotInfo> slots) {
        List<String> elsewhere = slots.stream()
                .filter(slot -> !slot.target().isEmpty())
                .map(slot -> ArchiveTarget.isOne(slot.target())
                        ? "the archive at " + ArchiveTarget.parse(slot.target()).place()
                                + " keeps deleted rows until its --keep has passed, or until you replace it"
                        : "the standby of slot " + slot.name()
                                + " keeps deleted rows until you replace it with a new one")
                .toList();
        Map<String, ReplicaResult<Logged>> results = new TreeMap<>();
        checkpoints.forEach((node, checkpoint) -> results.put(
                node, new ReplicaResult<>(Optional.of(new Logged(checkpoint.lsn(), elsewhere)), Optional.empty())));
        failures.forEach((node, why) -> results.put(node, new ReplicaResult<>(Optional.empty(), Optional.of(why))));
        return results;
    }

    /** Waits only for active slots. The last step names those that are still late. */
    private void awaitReaders(List<Peer> members, List<SlotInfo> slots) {
        List<SlotInfo> active = slots.stream().filter(SlotInfo::isActive).toList();
        List<String> names = active.stream().map(SlotInfo::name).toList();
        long flushNanos = active.stream()
                .filter(slot -> ArchiveTarget.isOne(slot.target()))
                .map(slot -> ArchiveTarget.parse(slot.target()).flush())
                .filter(flush -> flush.compareTo(MAX_FLUSH_WAIT) <= 0)
                .mapToLong(Duration::toNanos)
                .max()
                .orElse(0);
        long deadline = System.nanoTime() + flushNanos + Math.min(timeout.toNanos(), READER_TIMEOUT.toNanos());
        forEach(
                members,
                member -> Attempts.settled(
                        deadline,
                        "the slots of shard " + shard,
                        () -> call(member, LogOps.PURGE_SLOTS).slots(),
                        late -> Collections.disjoint(late, names)));
    }

    /** No checkpoint replaces another at the same entry. An entry with the versions in force changes nothing. */
    private Lsn appendEntry() {
        Versions survey = calls.onLeader(LogOps.VERSIONS, new LogOps.Of(shard));
        if (!survey.silent().isEmpty()) {
            throw new AdminException(
                    AdminError.UNREACHABLE,
                    "a purge needs all members of shard " + shard + ", but some do not answer: " + survey.silent());
        }
        return calls.onLeader(LogOps.RAISE, LogOps.Raise.repeating(shard, survey.versions()))
                .lsn()
                .orElseThrow();
    }

    /** Runs a step on each member, once all have applied a new entry. */
    private void runStep(List<Peer> members, AdminOperation<LogOps.Of, ?> step) {
        long index = indexAfter(appendEntry());
        forEach(members, member -> awaitApplied(member, index));
        forEach(members, member -> {
            if (call(member, step) instanceof Logged checkpoint) {
                checkpoints.put(nodeOf(member), checkpoint);
            }
        });
    }

    /** Leaves out the members for which an earlier action has failed. */
    private void forEach(List<Peer> members, Consumer<Peer> action) {
        for (Peer member : members) {
            try {
                if (!failures.containsKey(nodeOf(member))) {
                    action.accept(member);
                }
            } catch (AdminException e) {
                Attempts.rethrowIfDenied(e);
                failures.put(nodeOf(member), e.getMessage());
            }
        }
    }

    private <R> R call(Peer member, AdminOperation<LogOps.Of, R> step) {
        return calls.callLong(member, step, new LogOps.Of(shard), System.nanoTime() + timeout.toNanos());
    }

    private static String nodeOf(Peer member) {
        return member.id().node().value();
    }

    /** A witness counts no LSNs, so the wait is for an index of the consensus log. */
    private long indexAfter(Lsn entry) {
        ReplicaStatus leader = Attempts.settled(
                calls.deadline(),
                "the leader to apply entry " + entry,
                () -> calls.awaitLeader(shard, calls.deadline()),
                found -> found.appliedLsn() >= entry.value());
        if (leader.appliedLsn() < entry.value()) {
            throw new AdminException(
                    AdminError.BEHIND, "the leader of shard " + shard + " has not applied entry " + entry);
        }
        return leader.appliedIndex();
    }

    private void awaitApplied(Peer member, long index) {
        Attempts.settled(
                        calls.deadline(),
                        "node " + member.id().node() + " to apply the log up to index " + index,
                        () -> calls.replicaOn(shard, member),
                        found -> found.filter(replica -> replica.appliedIndex() < index
                                        && ReplicaFitness.of(replica).serves())
                                .isEmpty())
                .filter(replica -> replica.appliedIndex() >= index)
                .orElseThrow(() -> new AdminException(
                        AdminError.BEHIND, "the replica is down, or has not applied the log up to index " + index));
    }
}
