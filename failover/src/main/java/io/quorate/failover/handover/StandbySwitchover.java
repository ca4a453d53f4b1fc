package io.quorate.failover.handover;

import io.quorate.failover.ArbiterAdmin;
import io.quorate.failover.ArbiterSettings;
import io.quorate.failover.ArbiterStatus;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ArchiveTarget;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Swaps the roles of a primary and its standby: the primary is demoted, the standby gets the rest of the log, and is promoted together
 * with the slots of the archives and standbys. The point of no return is the plan's stage {@code COMMITTED}, which precedes the promotion
 * and excludes an abort. An instance serves one call.
 */
public final class StandbySwitchover {
    /**
     * What the operator asks for.
     *
     * @param slot the name under which the standby is attached
     * @param returnAddresses where the standby reaches the old primary; empty for its voters' own addresses
     * @param endSlots whether the slots that cannot move may end
     * @param maxPause how long to wait for the last entries before the primary takes writes again
     */
    public record Request(String slot, List<String> returnAddresses, boolean endSlots, Duration maxPause) {
        public Request {
            returnAddresses = List.copyOf(returnAddresses);
        }
    }

    private final ClusterAdmin here;
    private final ClusterAdmin there;
    private final ShardLeader primary;
    private final StoredPlan plan;
    private final Consumer<String> progress;
    private final List<String> notes = new ArrayList<>();

    /** Takes the primary's cluster, and then the standby's. */
    public StandbySwitchover(ClusterAdmin here, ClusterAdmin there, ShardId shard, Consumer<String> progress) {
        this.here = here;
        this.there = there;
        this.primary = new ShardLeader(here, shard);
        this.plan = new StoredPlan(new ShardLeader(here, ShardId.METADATA), shard, false);
        this.progress = progress;
    }

    /** Begins or continues the switchover. */
    public HandOverReport run(Request request) {
        primary.describe()
                .stripes()
                .ifPresent(layout ->
                        notes.add("run 'quorate raid tier' at the new primary, to keep its old log as " + layout));
        if (plan.isAt(Stage.ABORTING)) {
            progress.accept(abort());
        }
        LogState before = primary.state();
        if (before.sealed()) {
            throw primary.refusal("was split, and takes no more writes");
        }
        // A demoted primary keeps its slots until it follows its successor.
        boolean ships =
                !before.standby() || !before.replaced() && !primary.slots().isEmpty();
        if (!before.standby() || ships && plan.unfinished().isEmpty()) {
            plan.set(Optional.of(newPlan(request)));
        } else if (plan.find().isEmpty()) {
            throw isStandby();
        }
        ShardLeader standby = plannedStandby();
        Optional<Long> pause = Optional.empty();
        if (!plan.get().isDone()) {
            long millis = swapRoles(standby, request.maxPause(), !before.standby());
            pause = before.standby() ? pause : Optional.of(millis);
            protect(standby);
        } else if (standby.state().standby() || !ShardLeader.continues(standby.state(), before)) {
            throw isStandby();
        }
        noteRoutes(standby);
        return new HandOverReport(primary.id, List.of(standby.id), pause, notes);
    }

    private void noteRoutes(ShardLeader successor) {
        if (identify(successor).cluster().equals(identify(primary).cluster())) {
            NodeModules.calls(here)
                    .onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY)
                    .routes()
                    .forEach((name, route) -> {
                        if (route.shards().contains(primary.id)) {
                            notes.add("route '" + name + "' still names " + primary.id
                                    + ", which takes no writes; point its clients at " + successor.id
                                    + ", or switch back");
                        }
                    });
        }
    }

    private AdminException isStandby() {
        return primary.refusal("is a standby here; --server must name its primary's cluster");
    }

    private static Successor identify(ShardLeader standby) {
        return new Successor(
                standby.id,
                standby.describe().descriptor().orElseThrow().cluster().toString());
    }

    private ShardLeader plannedStandby() {
        Successor planned = plan.get().successors().get(0);
        ShardLeader standby = new ShardLeader(there, planned.shard());
        if (!identify(standby).equals(planned)) {
            throw primary.refusal(
                    "began its switchover to cluster " + planned.cluster() + ", and the address leads to another");
        }
        return standby;
    }

    private HandOverPlan newPlan(Request request) {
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
        slots.stream().filter(slot -> !slot.equals(chosen)).forEach(slot -> move(slot, standby, request.endSlots())
                .ifPresent(moved::add));
        Optional<HandOverPlan.Arbiter> arbiter =
                state.guarded() ? ArbiterAdmin.of(here).status(primary.id).map(this::settingsOf) : Optional.empty();
        progress.accept("waiting until the standby has caught up");
        primary.catchUp(standbys.stream().map(SlotInfo::name).toList(), progress);
        return new HandOverPlan(
                primary.id,
                UUID.randomUUID(),
                Stage.PREPARING,
                List.of(identify(standby)),
                Optional.empty(),
                Optional.empty(),
                moved.stream()
                        .map(slot -> LogOps.SlotChange.of(standby.id, slot))
                        .toList(),
                arbiter);
    }

    private static boolean isStandbyTarget(String target) {
        return !target.isEmpty() && !ArchiveTarget.isOne(target);
    }

    private void checkStandby(ShardLeader standby, LogState state, List<SlotInfo> others) {
        LogState found = standby.state();
        if (!found.standby()
                || identify(standby).equals(identify(primary))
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
                if (!e.error().equals("REFUSED")) {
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

    private HandOverPlan.Arbiter settingsOf(ArbiterStatus status) {
        if (!status.problems().isEmpty()) {
            throw primary.refusal("has an arbiter with a problem (" + String.join("; ", status.problems())
                    + "); repair or remove it first");
        }
        ArbiterSettings settings = status.settings();
        return new HandOverPlan.Arbiter(
                settings.addresses(),
                settings.shard(),
                settings.slot(),
                settings.promoteAfter().toMillis());
    }

    private List<SlotCommand> inherited() {
        return plan.get().slots().stream()
                .map(slot -> new SlotCommand(
                        SlotCommand.Operation.CREATE,
                        slot.slot(),
                        Lsn.ZERO,
                        slot.maxBytes(),
                        slot.target(),
                        slot.awaited()))
                .toList();
    }

    /** Returns the milliseconds that it took. */
    private long swapRoles(ShardLeader standby, Duration maxPause, boolean mayUndo) {
        LogState state = standby.state();
        if (!state.standby()) {
            if (!ShardLeader.continues(state, primary.state())) {
                throw primary.refusal(
                        "has entries that its promoted standby lacks; run 'quorate standby rejoin', and this command with --abort");
            }
            primary.demote();
            standby.ensure(inherited());
            return 0;
        }
        plan.advance(
                plan.get().stage()); // Writes stop only if the plan is still this one, and the metadata can be written.
        long began = System.nanoTime();
        if (plan.isAt(Stage.PREPARING)) {
            try {
                stopWrites(standby, began + maxPause.toNanos());
                plan.advance(Stage.COMMITTED);
            } catch (AdminException e) {
                throw mayUndo || e.error().equals("CHANGED") ? primary.undo(e, this::undoDemotion) : e;
            }
        }
        // A demoted primary needs no fencing, so the standby does not have to wait for the end of a lease.
        if (plan.get().arbiter().isPresent() || state.guarded()) {
            progress.accept("releasing the arbiter");
            demotedState();
            ArbiterAdmin.of(here).remove(primary.id);
            ArbiterAdmin.of(there).remove(standby.id);
        }
        noteEndedSlots();
        progress.accept("promoting the standby");
        standby.inherit(demotedState(), new Inheritance(inherited(), Optional.empty()));
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }

    /** The old leader may follow its successor before it has seen that an archive ends. */
    private void noteEndedSlots() {
        List<String> moved = inherited().stream().map(SlotCommand::slot).toList();
        primary.slots().stream().filter(slot -> !moved.contains(slot.name())).forEach(slot -> {
            notes.add("slot '" + slot.name() + "' has ended after entry " + slot.confirmed()
                    + "; set it up again at the new primary");
            if (ArchiveTarget.isOne(slot.target())) {
                new ProtectionLapses.EndedArchive(
                                primary.id.value(),
                                ArchiveTarget.parse(slot.target()).place())
                        .send(NodeModules.calls(here));
            }
        });
    }

    /** Returns the state of a primary that is demoted, and that no other shard has replaced. */
    private LogState demotedState() {
        LogState state = primary.checkedState();
        if (!state.standby() || state.replaced() || primary.slots().isEmpty()) {
            throw primary.refusal(
                    "or one of its standbys was promoted by another command; end this switchover with --abort");
        }
        return state;
    }

    private void stopWrites(ShardLeader standby, long deadline) {
        progress.accept("stopping writes to shard " + primary.id);
        primary.demote();
        LogState last = demotedState();
        progress.accept("sending the entries up to " + last.lsn());
        primary.drain(inherited().stream().map(SlotCommand::slot).toList(), last.lsn(), deadline);
        LogState state = standby.call(HandOverOps.STATE, new LogOps.Of(standby.id), deadline);
        if (state.lsn() != last.lsn()
                || !state.history().equals(last.history())
                || state.obstacle().isPresent()) {
            throw standby.refusal("at the given address is not an exact copy of the primary");
        }
    }

    /** Waits until the old primary follows, and gives the new one the arbiter. */
    private void protect(ShardLeader successor) {
        progress.accept("the new primary takes writes; waiting until the old one follows it");
        List<SlotCommand> slots = inherited();
        successor.awaitSent(
                slots.stream()
                        .filter(slot -> isStandbyTarget(slot.target()))
                        .map(SlotCommand::slot)
                        .toList(),
                successor.state().lsn(),
                progress);
        plan.get().arbiter().ifPresent(arbiter -> {
            progress.accept("setting the arbiter at the new primary");
            notes.addAll(ArbiterAdmin.of(there)
                    .set(
                            successor.id,
                            new ArbiterSettings(
                                    arbiter.addresses(),
                                    arbiter.shard(),
                                    arbiter.slot(),
                                    Duration.ofMillis(arbiter.promoteAfterMillis())))
                    .problems());
        });
        for (SlotInfo slot : successor.slots()) {
            if (ArchiveTarget.isOne(slot.target())) {
                progress.accept("the new primary archives to "
                        + ArchiveTarget.parse(slot.target()).place());
                slot.standby()
                        .filter(it -> it.failures() > 0)
                        .flatMap(AdminReplies.StandbyProgress::problem)
                        .ifPresent(why -> notes.add("the archive receives nothing: " + why));
                new ProtectionLapses.EndedArchive(primary.id.value(), "").send(NodeModules.calls(here));
            }
        }
        plan.advance(Stage.DONE);
    }

    /** An abort that came before the demotion found nothing to undo, and may have deleted the plan. */
    private void undoDemotion() {
        if (plan.takeOverAbort() && (primary.slots().isEmpty() || !isStandbyWaiting())) {
            throw primary.refusal("was replaced by a standby");
        }
        goBack();
    }

    private void goBack() {
        // A command that finishes this abort starts a timeline, so this state cannot resume the shard after a later
        // switchover.
        LogState state = primary.state();
        if (state.replaced()) {
            throw primary.refusal("was replaced by a standby");
        }
        plan.beginAbort();
        progress.accept("undoing the switchover");
        primary.resume(state);
        plan.set(Optional.empty());
    }

    /** Undoes a switchover that is not committed, or forgets one after either side was promoted. Says what it did. */
    public String abort() {
        if (plan.unfinished().isEmpty()) {
            return "shard " + primary.id + " has no unfinished switchover";
        }
        boolean paused = primary.exists()
                && primary.state().standby()
                && !primary.state().replaced()
                && !primary.slots().isEmpty()
                && isStandbyWaiting();
        if (!paused) {
            plan.set(Optional.empty());
            return "the switchover of shard " + primary.id + " is abandoned, and both sides keep their present roles";
        }
        if (plan.isAt(Stage.COMMITTED)) {
            throw primary.refusal(
                    "may be replaced by its standby at any moment; finish the switchover by repeating the command without --abort");
        }
        goBack();
        return "the switchover is undone, and shard " + primary.id + " takes writes";
    }

    private boolean isStandbyWaiting() {
        try {
            return plannedStandby().state().standby();
        } catch (AdminException e) {
            throw new AdminException(
                    e.error(),
                    "the standby may have been promoted (" + e.getMessage()
                            + "); if it is lost permanently, run 'quorate standby promote " + primary.id
                            + "' here, and repeat this",
                    e);
        }
    }
}
