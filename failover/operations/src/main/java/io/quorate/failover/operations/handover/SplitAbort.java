package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.poll;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.say;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Undoes a split whose shard is not sealed: the shard takes writes again, and the halves are removed. */
final class SplitAbort {
    private final ClusterPort cluster;
    private final ShardLeader source;
    private final ShardLeader metadata;
    private final StoredPlan plan;

    private final Function<String, Work> end;

    SplitAbort(ClusterPort cluster, ShardId shard) {
        this(cluster, shard, Work::undone);
    }

    /** @param end turns the description of what was done into the outcome */
    SplitAbort(ClusterPort cluster, ShardId shard, Function<String, Work> end) {
        this.end = end;
        this.cluster = cluster;
        this.source = new ShardLeader(cluster, shard);
        this.metadata = new ShardLeader(cluster, ShardId.METADATA);
        this.plan = new StoredPlan(cluster, shard, true);
    }

    private List<ShardId> names() {
        return plan.get().successors().stream().map(Successor::shard).toList();
    }

    Work work() {
        plan.load();
        if (plan.unfinished().isEmpty()) {
            return end.apply("shard " + source.id + " has no unfinished split");
        }
        Work forget = change(() -> plan.set(Optional.empty()));
        if (!source.exists()) {
            return all(
                    forget, end.apply("shard " + source.id + " was removed, so " + names() + " are left as they are"));
        }
        return ifUnsealed(state -> {
            List<ShardLeader> halves = names().stream()
                    .map(half -> new ShardLeader(cluster, half))
                    .filter(ShardLeader::exists)
                    .toList();
            List<ReplicaStatus> replicas = cluster.replicas();
            halves.forEach(half -> checkOnlyCopy(half, state, replicas));
            return all(
                    change(plan::beginAbort),
                    say("undoing the split"),
                    ifUnsealed(source::cancelDemotion),
                    ifUnsealed(this::resume),
                    read(() -> each(
                            source.slots().stream()
                                    .map(SlotInfo::name)
                                    .filter(ShipTarget.SPLIT_SLOTS::contains)
                                    .toList(),
                            slot -> source.changeSlot(SlotCommand.of(SlotCommand.Operation.DROP, slot)))),
                    read(this::removeHalves),
                    // A member that is down deletes its replicas when it returns.
                    poll(
                            ClusterCalls.STEP.toNanos(),
                            () -> halves.stream().noneMatch(ShardLeader::exists),
                            gone -> gone,
                            gone -> NOTHING),
                    // Below feature level 10, the split that this aborts may have demoted the shard meanwhile.
                    ifUnsealed(last -> {
                        boolean stays = mayHaveSuccessor(source, last);
                        return all(
                                stays ? NOTHING : source.resume(last),
                                forget,
                                end.apply("the split is undone, and shard " + source.id
                                        + (stays ? " stays a standby" : " takes writes")));
                    }));
        });
    }

    private Work resume(LogState state) {
        return mayHaveSuccessor(source, state) ? NOTHING : source.resume(state);
    }

    /**
     * Returns whether the shard may be a standby because another shard took its place, so that a split must not promote it. A shard that a
     * split has demoted has the split's slots, or else it is still in its own timeline and has no standby.
     */
    static boolean mayHaveSuccessor(ShardLeader source, LogState state) {
        if (!state.standby()) {
            return false;
        }
        List<SlotInfo> slots = source.slots();
        if (slots.stream().map(SlotInfo::name).anyMatch(ShipTarget.SPLIT_SLOTS::contains)) {
            return false;
        }
        LogHistory history = state.timelines();
        return state.replaced()
                || slots.stream().map(SlotInfo::target).anyMatch(SwitchoverPlanning::isStandbyTarget)
                || history.life() == 0
                || !history.lives()
                        .get(history.life() - 1)
                        .group()
                        .equals(source.describe().descriptor().orElseThrow().groupId());
    }

    private Work removeHalves() {
        // The groups tell these halves from those of a later split.
        List<ShardOps.Name> copies = cluster.shards().stream()
                .map(record -> record.descriptor())
                .filter(shard -> names().contains(shard.shard()))
                .map(shard -> new ShardOps.Name(shard.shard().value(), Optional.of(shard.groupId())))
                .toList();
        return ifUnsealed(state -> all(
                say("removing the halves"), each(copies, copy -> change(() -> metadata.call(ShardOps.REMOVE, copy)))));
    }

    /** Continues with the shard's state if the shard is not sealed, and the plan is still this one after that was read. */
    private Work ifUnsealed(Function<LogState, Work> then) {
        return read(() -> {
            LogState state = source.state();
            if (state.sealed()) {
                throw source.refusal(
                        "has handed its keys over permanently; finish the split by repeating the command without --abort");
            }
            return all(change(plan::confirm), read(() -> then.apply(state)));
        });
    }

    /** Asks the replicas, because a half without a leader is one reason to abort. A witness applies nothing, and does not count. */
    private void checkOnlyCopy(ShardLeader half, LogState original, List<ReplicaStatus> replicas) {
        for (ReplicaStatus replica : replicas) {
            if (replica.shard().equals(half.id)
                    && replica.appliedLsn() > 0
                    && (!replica.isStandby()
                            || replica.history()
                                    .map(LogHistory::decode)
                                    .flatMap(history ->
                                            history.objectionTo(original.timelines(), new Lsn(replica.appliedLsn())))
                                    .isPresent())) {
                throw half.refusal(
                        "may have writes that " + source.id + " lacks; save them, remove it, and repeat the command");
            }
        }
    }
}
