package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.MessageSenders;
import io.quorate.statemachine.cluster.admin.UndeliveredMessages;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.ops.ArchiveEndings;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.stripe.UserFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Prepares the orderly end of a shard's copies, readers and striped files. It lets the standbys receive what was acknowledged, and says
 * what will be lacking. Blocking.
 */
public record EndingCopies(ClusterCalls calls, ShardId shard) {
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_FILES_NAMED = 10;

    /** Returns a warning if the standby or the reader of a slot will lack writes. */
    List<String> beforeDrop(String name) {
        return leader().map(leader -> complete(leader, slot -> slot.name().equals(name)))
                .orElse(List.of());
    }

    /** Says what the standbys and readers would lack after a removal, and names the striped files. It changes nothing. */
    public List<String> previewRemoval() {
        return activeLog().map(descriptor -> lacking(bestReplica(descriptor))).orElse(List.of());
    }

    /**
     * Does the same, and completes the archives.
     *
     * @throws AdminException {@code REFUSED} if the shard has no successor and its archive lacks entries or messages may be undelivered, unless the removal is forced
     */
    List<String> beforeRemoval(boolean force) {
        Optional<ShardDescriptor> descriptor = activeLog();
        if (descriptor.isEmpty()) {
            return List.of();
        }
        Optional<Member> replica = bestReplica(descriptor.get());
        List<String> warnings = new ArrayList<>(lacking(replica));
        List<String> unarchived = replica.map(it -> ArchiveEndings.complete(calls, shard, it.slots()))
                .orElse(List.of());
        warnings.addAll(unarchived);
        if (!force
                && !unarchived.isEmpty()
                && !hasSuccessor(replica.orElseThrow().status(), descriptor.get())) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "shard " + shard + " is not removed, because it may have the last copy of writes: "
                            + String.join("; ", warnings)
                            + ". Let the archive return and catch up, or force the removal (--force) to give them up");
        }
        if (MessageSenders.maySend(descriptor.get())
                && replica.filter(it -> hasSuccessor(it.status(), descriptor.get()))
                        .isEmpty()) {
            warnings.addAll(new UndeliveredMessages(calls, List.of(shard)).beforeRemoval(force));
        }
        return warnings;
    }

    /** The archive of such a shard has ended or passed on, which status has reported. A demotion alone hands nothing over. */
    private static boolean hasSuccessor(ReplicaStatus replica, ShardDescriptor descriptor) {
        LogHistory history = replica.history().map(LogHistory::decode).orElse(LogHistory.NONE);
        boolean replaced = replica.fork().isPresent();
        return replica.isStandby()
                && !new FamilyMember(descriptor, true, ShardGuard.ABSENT, history, replaced, Optional.empty())
                        .isDemoted();
    }

    /** Returns the shard unless it can have no slots and files, or its removal is refused or has begun. */
    private Optional<ShardDescriptor> activeLog() {
        return shard.equals(ShardId.METADATA)
                ? Optional.empty()
                : calls.shards(calls.deadline()).stream()
                        .filter(record -> record.state() == ShardRecord.State.ACTIVE)
                        .map(ShardRecord::descriptor)
                        .filter(it ->
                                it.shard().equals(shard) && !it.consensus().isMultiMaster())
                        .findAny();
    }

    private record Member(ReplicaStatus status, List<SlotInfo> slots, boolean isLeader) {}

    private Optional<Member> ask(Peer peer) {
        try {
            List<SlotInfo> slots = calls.call(peer, LogOps.SLOTS, new LogOps.Of(shard), MEMBER_TIMEOUT)
                    .slots();
            return calls.replicaOn(shard, peer).map(status -> new Member(status, slots, false));
        } catch (AdminException downOrWithoutLog) {
            return Optional.empty();
        }
    }

    /** Returns the leader, or else the member that has applied the most. */
    private Optional<Member> bestReplica(ShardDescriptor descriptor) {
        try {
            ReplicaStatus leader = calls.locateLeader(descriptor);
            return Optional.of(new Member(leader, slots(leader, slot -> true), true));
        } catch (AdminException noLeader) {
            return descriptor.peers().stream()
                    .filter(peer -> peer.role() != Role.WITNESS)
                    .flatMap(peer -> ask(peer).stream())
                    .max(Comparator.comparingLong(member -> member.status().appliedLsn()));
        }
    }

    private List<String> lacking(Optional<Member> best) {
        if (best.isEmpty()) {
            return List.of("no member of shard " + shard
                    + " answers, so any archives, standbys and readers may lack its writes,"
                    + " and any striped files are lost with it");
        }
        ReplicaStatus replica = best.get().status();
        if (best.get().isLeader()) {
            return Stream.concat(complete(replica, slot -> true).stream(), files(replica).stream())
                    .toList();
        }
        return Stream.concat(
                        best.get().slots().stream()
                                .filter(slot -> slot.target().isEmpty() || feedsStandby(slot))
                                .map(slot -> describe(slot, new Lsn(replica.appliedLsn()))),
                        Stream.of("shard " + shard
                                + " has no leader to list its striped files, and any are lost with it"))
                .toList();
    }

    /** Names the striped files that the removal of the shard destroys. They may be snapshots of other shards. */
    private Optional<String> files(ReplicaStatus leader) {
        String group = leader.descriptor().orElseThrow().groupId().toString();
        List<String> names;
        try {
            names = UserFiles.of(calls.call(
                            leader.address(),
                            LogOps.OBJECTS,
                            new LogOps.ObjectQuery(shard, group, Optional.empty(), true))
                    .listing());
        } catch (AdminException e) {
            return Optional.of("any striped files of shard " + shard + " are lost with it: " + e.getMessage());
        }
        int named = Math.min(names.size(), MAX_FILES_NAMED);
        return Optional.of("the striped files of shard " + shard + " are lost with it: "
                        + String.join(", ", names.subList(0, named))
                        + (named < names.size() ? " and " + (names.size() - named) + " more" : ""))
                .filter(text -> named > 0);
    }

    private Optional<ReplicaStatus> leader() {
        try {
            return Optional.of(calls.locateLeader(shard, List.of()));
        } catch (AdminException noLeader) {
            return Optional.empty();
        }
    }

    private List<String> complete(ReplicaStatus leader, Predicate<SlotInfo> chosen) {
        Lsn end = new Lsn(leader.appliedLsn());
        boolean replaced = leader.fork().isPresent();
        Predicate<SlotInfo> wanted = chosen.and(slot -> slot.target().isEmpty() || !replaced && feedsStandby(slot));
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        try {
            List<SlotInfo> slots = Attempts.settled(
                    deadline,
                    "the standbys of shard " + shard,
                    () -> slots(leader, wanted),
                    now -> now.stream().noneMatch(slot -> isCatchingUp(slot, end)));
            return slots.stream()
                    .filter(slot -> SlotBacklog.mayHaveWrites(calls, shard, position(slot), end))
                    .map(slot -> describe(slot, end))
                    .toList();
        } catch (AdminException e) {
            return List.of(
                    "it is not known what the standbys and readers of shard " + shard + " lack: " + e.getMessage());
        }
    }

    private List<SlotInfo> slots(ReplicaStatus leader, Predicate<SlotInfo> wanted) {
        return calls.call(leader.address(), LogOps.SLOTS, new LogOps.Of(shard)).slots().stream()
                .filter(wanted)
                .toList();
    }

    private static boolean feedsStandby(SlotInfo slot) {
        return !ArchiveTarget.isOne(slot.target()) && !ShipTarget.SPLIT_SLOTS.contains(slot.name());
    }

    /** A sender that has only begun reports that it is not connected yet, but no failure. */
    private static boolean isCatchingUp(SlotInfo slot, Lsn end) {
        boolean fails = slot.standby()
                .filter(progress ->
                        progress.failures() > 0 && progress.problem().isPresent())
                .isPresent();
        return !slot.target().isEmpty()
                && slot.isActive()
                && !fails
                && position(slot).compareTo(end) < 0;
    }

    /** A standby's slot starts at the end of the log, so only the standby's answer to this leader proves what it has. */
    private static Lsn position(SlotInfo slot) {
        return new Lsn(
                slot.target().isEmpty()
                        ? slot.confirmed()
                        : slot.standby().map(StandbyProgress::applied).orElse(0L));
    }

    private String describe(SlotInfo slot, Lsn end) {
        String rest = "writes of shard " + shard + ", which ends with entry " + end;
        if (slot.target().isEmpty()) {
            return "the reader of slot '" + slot.name() + "' has confirmed only entry " + slot.confirmed()
                    + ", and may lack later " + rest;
        }
        return position(slot).equals(Lsn.ZERO)
                ? "standby '" + slot.name() + "' does not say how far it is, and may lack " + rest
                : "standby '" + slot.name() + "' has only entry " + position(slot) + ", and lacks later " + rest;
    }
}
