package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.say;

import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Decides whether a switchover may begin, and which slots and arbiter move to the standby. */
final class SwitchoverPlanning {
    private final ClusterPort here;
    private final ClusterPort there;
    private final ShardLeader primary;
    private final List<String> notes;

    /** Adds what the operator should know to {@code notes}. */
    SwitchoverPlanning(ClusterPort here, ClusterPort there, ShardLeader primary, List<String> notes) {
        this.here = here;
        this.there = there;
        this.primary = primary;
        this.notes = notes;
    }

    /** Checks the request, waits for the standbys to catch up, and stores the plan. */
    Work begin(StandbySwitchover.Request request, StoredPlan plan, Supplier<UUID> newId) {
        LogState state = primary.checkedState();
        List<SlotInfo> slots = primary.slots();
        List<SlotInfo> standbys = slots.stream()
                .filter(slot -> isStandbyTarget(slot.target()) && slot.isActive())
                .toList();
        SlotInfo chosen = standbys.stream()
                .filter(slot -> slot.name().equals(request.slot()))
                .findAny()
                .orElseThrow(() -> primary.refusal(
                        "has no active standby named '" + request.slot() + "'; see 'quorate standby list'"));
        ShipTarget target = ShipTarget.parse(chosen.target());
        ShardLeader standby = new ShardLeader(there, target.shard().orElse(primary.id));
        checkStandby(
                standby,
                state,
                standbys.stream().filter(slot -> !slot.equals(chosen)).toList());
        if (request.returnAddresses().isEmpty() && target.addresses().get(0).contains("://")) {
            throw primary.refusal("ships over HTTP; give the HTTP addresses of its own nodes with --return-to");
        }
        List<String> back = request.returnAddresses().isEmpty() ? primary.addresses() : request.returnAddresses();
        List<SlotCommand> moved =
                new ArrayList<>(List.of(ShardLeader.copyOf(chosen, retarget(target, back, primary.id, standby.id))));
        slots.stream()
                .filter(slot -> !slot.equals(chosen))
                .forEach(slot -> move(slot, standby, request.endSlots()).ifPresent(moved::add));
        Optional<HandOverPlan.Arbiter> arbiter = arbiterToMove(standby, state);
        // An unfinished plan is the last record of an arbiter that it has released.
        boolean forgetsArbiter = arbiter.isEmpty()
                && plan.isAt(Stage.COMMITTED)
                && plan.get().arbiter().isPresent();
        if (forgetsArbiter) {
            notes.add(StandbySwitchover.ARBITER_STAYS_BEHIND);
        }
        return all(
                forgetsArbiter ? say(StandbySwitchover.ARBITER_STAYS_BEHIND) : NOTHING,
                say("waiting until the standby has caught up"),
                primary.catchUp(standbys.stream().map(SlotInfo::name).toList()),
                read(() -> {
                    HandOverPlan first = new HandOverPlan(
                            primary.id,
                            newId.get(),
                            Stage.PREPARING,
                            List.of(standby.identity()),
                            Optional.empty(),
                            Optional.empty(),
                            moved.stream()
                                    .map(slot -> LogOps.SlotChange.of(standby.id, slot))
                                    .toList(),
                            arbiter);
                    return change(() -> plan.set(Optional.of(first)));
                }));
    }

    /** A new primary gets its arbiter last, so a switchover back to its predecessor has to wait for that. */
    private Optional<HandOverPlan.Arbiter> arbiterToMove(ShardLeader standby, LogState state) {
        if (!state.guarded()) {
            planAt(standby)
                    .filter(earlier -> earlier.stage() == Stage.COMMITTED
                            && earlier.arbiter().isPresent())
                    .filter(earlier -> earlier.successors().contains(primary.identity()))
                    .ifPresent(earlier -> {
                        throw primary.refusal("has no arbiter yet, because the switchover to it has not finished;"
                                + " repeat that one in the other cluster, or end it there with --abort");
                    });
        }
        return state.guarded() || primary.state().guarded()
                ? here.arbiter(primary.id).map(this::settingsOf)
                : Optional.empty();
    }

    /** Asks only once, because a switchover does not depend on the metadata of the standby's cluster. */
    private Optional<HandOverPlan> planAt(ShardLeader standby) {
        try {
            return there.call(ShardId.METADATA, HandOverOps.PLAN, new LogOps.Of(standby.id), Duration.ZERO)
                    .plan();
        } catch (AdminException unavailable) {
            return Optional.empty();
        }
    }

    static boolean isStandbyTarget(String target) {
        return !target.isEmpty() && !ArchiveTarget.isOne(target);
    }

    private void checkStandby(ShardLeader standby, LogState state, List<SlotInfo> others) {
        LogState found = standby.state();
        if (!found.standby()
                || standby.identity().equals(primary.identity())
                || found.timelines()
                        .objectionTo(state.timelines(), new Lsn(found.lsn()))
                        .isPresent()) {
            throw standby.refusal("at the given address is not a standby of this primary");
        }
        if (found.obstacle().isPresent()) {
            throw standby.refusal("at the given address " + found.obstacle().get());
        }
        for (SlotInfo other : others) {
            ShipTarget target = ShipTarget.parse(other.target());
            if (target.shard().orElse(primary.id).equals(standby.id)
                    && !Collections.disjoint(target.addresses(), standby.addresses())) {
                throw standby.refusal(
                        "at the given address is attached as '" + other.name() + "'; give that with --name");
            }
        }
    }

    private static String retarget(ShipTarget old, List<String> addresses, ShardId receiver, ShardId sender) {
        return new ShipTarget(
                        addresses,
                        Optional.of(receiver).filter(name -> !name.equals(sender)),
                        old.compression(),
                        old.batching())
                .toString();
    }

    /** A reader's slot cannot move, because the standby has not retained the entries that the reader lacks. */
    private Optional<SlotCommand> move(SlotInfo slot, ShardLeader standby, boolean mayEnd) {
        String obstacle = slot.isActive() ? "it belongs to a reader" : "it is " + slot.condition();
        if (slot.isActive() && isStandbyTarget(slot.target())) {
            ShipTarget old = ShipTarget.parse(slot.target());
            return Optional.of(ShardLeader.copyOf(
                    slot, retarget(old, old.addresses(), old.shard().orElse(primary.id), standby.id)));
        }
        if (slot.isActive() && ArchiveTarget.isOne(slot.target())) {
            primary.checkArchive(slot);
            try {
                notes.addAll(there.checkArchive(
                        standby.id, ArchiveTarget.parse(slot.target()).place()));
                return Optional.of(ShardLeader.copyOf(slot, slot.target()));
            } catch (AdminException e) {
                if (e.kind() != AdminError.REFUSED) {
                    throw e;
                }
                obstacle = e.getMessage();
            }
        }
        if (!mayEnd) {
            throw primary.refusal("has the slot '" + slot.name() + "', which cannot move to the standby (" + obstacle
                    + "); drop it, or pass --end-slots");
        }
        return Optional.empty();
    }

    private HandOverPlan.Arbiter settingsOf(ArbiterCalls.Protection status) {
        if (!status.problems().isEmpty()) {
            throw primary.refusal("has an arbiter with a problem (" + String.join("; ", status.problems())
                    + "); repair or remove it first");
        }
        return status.arbiter();
    }
}
