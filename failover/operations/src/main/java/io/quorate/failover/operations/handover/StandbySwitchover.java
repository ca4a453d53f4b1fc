package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.attempt;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.check;
import static io.quorate.failover.operations.handover.Work.done;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.fail;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.say;
import static io.quorate.failover.operations.handover.Work.timed;

import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Swaps the roles of a primary and its standby. An instance serves one caller.
 *
 * <ol>
 *   <li>Decide which slots and arbiter move, and store the plan. A crash up to here leaves the primary writable.
 *   <li>Demote the primary, and send its last entries. After a crash neither side takes writes until the switchover is continued or aborted.
 *   <li>Advance the plan to {@code COMMITTED}. This is the point of no return, and excludes an abort.
 *   <li>Release the arbiter, and promote the standby together with the slots of the archives and standbys.
 *   <li>Wait until the old primary follows, give the new one the arbiter, and mark the plan as done. A crash here leaves the new primary
 *       writable, but perhaps without its arbiter.
 * </ol>
 *
 * <p>A new instance continues from the plan and the shards' states.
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

    static final String ARBITER_STAYS_BEHIND =
            "the arbiter does not move, because the primary had none when the switchover began; run 'quorate standby arbiter set' at the new primary";

    private final ClusterPort here;
    private final ClusterPort there;
    private final ShardLeader primary;
    private final StoredPlan plan;
    private final Consumer<String> progress;
    private final List<String> notes = new ArrayList<>();
    private Optional<Long> pauseMillis = Optional.empty();
    private OptionalLong mark = OptionalLong.empty();

    /** Takes the primary's cluster, and then the standby's. */
    public StandbySwitchover(ClusterAdmin here, ClusterAdmin there, ShardId shard, Consumer<String> progress) {
        this(new AdminPort(here, progress), new AdminPort(there, progress), shard, progress);
    }

    StandbySwitchover(ClusterPort here, ClusterPort there, ShardId shard, Consumer<String> progress) {
        this.here = here;
        this.there = there;
        this.primary = new ShardLeader(here, shard);
        this.plan = new StoredPlan(here, shard, false);
        this.progress = progress;
    }

    /** Begins or continues the switchover. */
    public HandOverReport run(Request request) {
        return LocalRun.run(procedure(request), progress);
    }

    /** Undoes a switchover that is not committed, or forgets one after either side was promoted. Says what it did. */
    public String abort() {
        return LocalRun.abort(Script.undoing(this::backward), progress);
    }

    /** Returns {@link #run} and {@link #abort} as steps, which carry the progress lines. */
    public Procedure<HandOverReport> procedure(Request request) {
        return new Script(() -> forward(request), this::backward);
    }

    /**
     * As {@link #procedure(Request)}, for an operation that is attempted again without an operator. Its plans have ids that begin with
     * its mark, so it does not begin a second switchover after its first was committed.
     */
    public Procedure<HandOverReport> procedure(Request request, long mark) {
        this.mark = OptionalLong.of(mark);
        return procedure(request);
    }

    /** Returns whether the switchover has made its last change. A primary may still have the finished plan of an earlier one. */
    public boolean isComplete() {
        return plan.read().filter(HandOverPlan::isDone).isPresent()
                && primary.state().standby();
    }

    private UUID newPlanId() {
        UUID random = here.newId();
        return new UUID(mark.orElse(random.getMostSignificantBits()), random.getLeastSignificantBits());
    }

    private boolean hasCommittedOwnPlan() {
        return (plan.isAt(Stage.COMMITTED) || plan.isAt(Stage.DONE))
                && mark.equals(OptionalLong.of(plan.get().id().getMostSignificantBits()));
    }

    private Work forward(Request request) {
        plan.load();
        notes.clear();
        pauseMillis = Optional.empty();
        primary.describe()
                .stripes()
                .ifPresent(layout ->
                        notes.add("run 'quorate raid tier' at the new primary, to keep its old log as " + layout));
        return all(plan.isAt(Stage.ABORTING) ? undo(Work::say) : NOTHING, read(() -> {
            LogState before = primary.state();
            if (before.sealed()) {
                throw primary.refusal("was split, and takes no more writes");
            }
            // A demoted primary keeps its slots until it follows its successor.
            boolean ships =
                    !before.standby() || !before.replaced() && !primary.slots().isEmpty();
            boolean begins = !before.standby() || ships && plan.unfinished().isEmpty();
            if (!begins && plan.find().isEmpty()) {
                throw isStandby();
            }
            if (begins && hasCommittedOwnPlan()) {
                throw primary.refusal(
                        "was promoted again after this switchover had been committed; repeat the command to"
                                + " begin another, or end it with --abort");
            }
            return all(
                    begins
                            ? new SwitchoverPlanning(here, there, primary, notes).begin(request, plan, this::newPlanId)
                            : NOTHING,
                    read(() -> switchOver(before, request.maxPause())));
        }));
    }

    private Work switchOver(LogState before, Duration maxPause) {
        ShardLeader standby = plannedStandby();
        Work report = read(() -> {
            noteRoutes(standby);
            return done(new HandOverReport(
                    primary.id, List.of(standby.id), before.standby() ? Optional.empty() : pauseMillis, notes));
        });
        if (!plan.get().isDone()) {
            return all(swapRoles(standby, maxPause, before), protect(standby), report);
        }
        if (standby.state().standby() || !ShardLeader.continues(standby.state(), before)) {
            throw isStandby();
        }
        return report;
    }

    private void noteRoutes(ShardLeader successor) {
        if (successor.identity().cluster().equals(primary.identity().cluster())) {
            primary.routes()
                    .keySet()
                    .forEach(name -> notes.add("route '" + name + "' still names " + primary.id
                            + ", which takes no writes; point its clients at " + successor.id
                            + ", or switch back"));
        }
    }

    private AdminException isStandby() {
        return primary.refusal("is a standby here; --server must name its primary's cluster");
    }

    private ShardLeader plannedStandby() {
        Successor planned = plan.get().successors().get(0);
        ShardLeader standby = new ShardLeader(there, planned.shard());
        if (!standby.identity().equals(planned)) {
            throw primary.refusal(
                    "began its switchover to cluster " + planned.cluster() + ", and the address leads to another");
        }
        return standby;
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

    private Work swapRoles(ShardLeader standby, Duration maxPause, LogState before) {
        LogState state = standby.state();
        if (!state.standby()) {
            LogState last = primary.state();
            if (!ShardLeader.continues(state, last)) {
                throw primary.refusal(
                        "has entries that its promoted standby lacks; run 'quorate standby rejoin', and this command with --abort");
            }
            pauseMillis = Optional.of(0L);
            return all(primary.demote(last), standby.ensure(inherited()));
        }
        // Writes stop only if the plan is still this one, and the metadata can be written.
        return all(
                change(plan::confirm),
                timed(began -> all(
                        plan.isAt(Stage.PREPARING) ? commit(standby, began + maxPause.toNanos(), before) : NOTHING,
                        plan.get().arbiter().isPresent() || state.guarded() ? releaseArbiter(standby) : NOTHING,
                        read(this::noteEndedSlots),
                        read(() -> say(
                                "promoting the standby",
                                standby.inherit(demotedState(), new Inheritance(inherited(), Optional.empty())))),
                        timed(now -> {
                            pauseMillis = Optional.of(TimeUnit.NANOSECONDS.toMillis(now - began));
                            return NOTHING;
                        }))));
    }

    private Work commit(ShardLeader standby, long deadline, LogState before) {
        return attempt(
                all(stopWrites(standby, deadline, before), change(() -> plan.advance(Stage.COMMITTED))),
                AdminException.class,
                e -> !before.standby() || e.kind() == AdminError.CHANGED ? primary.undo(e, undoDemotion()) : fail(e));
    }

    /** A demoted primary needs no fencing, so the standby does not have to wait for the end of a lease. */
    private Work releaseArbiter(ShardLeader standby) {
        return all(say("releasing the arbiter"), read(() -> {
            int timeline = demotedState().timelines().life();
            boolean moves = plan.get().arbiter().isPresent();
            if (!moves) {
                notes.add(ARBITER_STAYS_BEHIND);
            }
            return all(
                    moves ? NOTHING : say(ARBITER_STAYS_BEHIND),
                    change(() -> here.removeArbiter(primary.id, timeline)),
                    change(() -> there.removeArbiter(standby.id, timeline)));
        }));
    }

    /** The old leader may follow its successor before it has seen that an archive ends. */
    private Work noteEndedSlots() {
        List<String> moved = inherited().stream().map(SlotCommand::slot).toList();
        return each(
                primary.slots().stream()
                        .filter(slot -> !moved.contains(slot.name()))
                        .toList(),
                slot -> {
                    notes.add("slot '" + slot.name() + "' has ended after entry " + slot.confirmed()
                            + "; set it up again at the new primary");
                    return ArchiveTarget.isOne(slot.target())
                            ? noteEndedArchive(
                                    ArchiveTarget.parse(slot.target()).place())
                            : NOTHING;
                });
    }

    private Work noteEndedArchive(String place) {
        return change(() -> here.note(new ProtectionLapses.EndedArchive(primary.id.value(), place)));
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

    private Work stopWrites(ShardLeader standby, long deadline, LogState before) {
        return all(say("stopping writes to shard " + primary.id, primary.demote(before)), read(() -> {
            LogState last = demotedState();
            return all(
                    say("sending the entries up to " + last.lsn()),
                    primary.drain(inherited().stream().map(SlotCommand::slot).toList(), last.lsn(), deadline),
                    standby.checkState(deadline, state -> {
                        if (state.lsn() != last.lsn()
                                || !state.history().equals(last.history())
                                || state.obstacle().isPresent()) {
                            throw standby.refusal("at the given address is not an exact copy of the primary");
                        }
                    }));
        }));
    }

    /** Waits until the old primary follows, and gives the new one the arbiter. */
    private Work protect(ShardLeader successor) {
        List<String> standbys = inherited().stream()
                .filter(slot -> SwitchoverPlanning.isStandbyTarget(slot.target()))
                .map(SlotCommand::slot)
                .toList();
        return all(
                say("the new primary takes writes; waiting until the old one follows it"),
                read(() -> successor.awaitSent(standbys, successor.state().lsn())),
                plan.get()
                        .arbiter()
                        .map(arbiter -> setArbiter(successor, arbiter))
                        .orElse(NOTHING),
                read(() -> each(
                        successor.slots(),
                        slot -> ArchiveTarget.isOne(slot.target()) ? continueArchive(slot) : NOTHING)),
                change(() -> plan.advance(Stage.DONE)));
    }

    private Work setArbiter(ShardLeader successor, HandOverPlan.Arbiter arbiter) {
        return change(
                "setting the arbiter at the new primary", () -> notes.addAll(there.setArbiter(successor.id, arbiter)));
    }

    private Work continueArchive(SlotInfo slot) {
        slot.standby()
                .filter(it -> it.failures() > 0)
                .flatMap(AdminReplies.StandbyProgress::problem)
                .ifPresent(why -> notes.add("the archive receives nothing: " + why));
        return all(
                say("the new primary archives to "
                        + ArchiveTarget.parse(slot.target()).place()),
                noteEndedArchive(""));
    }

    /** An abort that came before the demotion found nothing to undo, and may have deleted the plan. */
    private Work undoDemotion() {
        return all(
                plan.takeOverAbort(check(() -> {
                    if (primary.slots().isEmpty() || !isStandbyWaiting()) {
                        throw primary.refusal("was replaced by a standby");
                    }
                })),
                read(this::goBack));
    }

    private Work goBack() {
        // A command that finishes this abort starts a timeline, so this state cannot resume the shard after a later
        // switchover.
        LogState state = primary.state();
        if (state.replaced()) {
            throw primary.refusal("was replaced by a standby");
        }
        return all(change(plan::beginAbort), say("undoing the switchover"), primary.resume(state), endAbort());
    }

    /** Deletes a plan that is marked as aborted, once no demotion of it can take effect any more. */
    private Work endAbort() {
        return all(
                read(() -> confirmAfter(primary.state(), primary::cancelDemotion)),
                read(() -> {
                    LogState state = primary.state();
                    if (state.standby() && !isPaused(state)) {
                        throw primary.refusal("was replaced by a standby");
                    }
                    return state.standby() ? confirmAfter(state, primary::resume) : NOTHING;
                }),
                change(() -> plan.set(Optional.empty())));
    }

    /** The state must not be that of a later switchover. */
    private Work confirmAfter(LogState state, Function<LogState, Work> then) {
        return all(change(plan::confirm), then.apply(state));
    }

    private boolean isPaused(LogState state) {
        return state.standby() && !state.replaced() && !primary.slots().isEmpty() && isStandbyWaiting();
    }

    private Work backward() {
        plan.load();
        return undo(Work::undone);
    }

    /** Aborts the switchover, and continues with a sentence that says what it did. */
    private Work undo(Function<String, Work> outcome) {
        if (plan.unfinished().isEmpty()) {
            return outcome.apply("shard " + primary.id + " has no unfinished switchover");
        }
        Optional<LogState> state = primary.exists() ? Optional.of(primary.state()) : Optional.empty();
        if (state.filter(this::isPaused).isEmpty()) {
            boolean mayBeDemoted = state.filter(it -> !it.standby()).isPresent() && !plan.isAt(Stage.COMMITTED);
            String arbiter = plan.isAt(Stage.COMMITTED) && plan.get().arbiter().isPresent()
                    ? "; the primary may have no arbiter now, so run 'quorate standby arbiter set' there"
                    : "";
            return all(
                    mayBeDemoted ? all(change(plan::beginAbort), endAbort()) : change(() -> plan.set(Optional.empty())),
                    outcome.apply("the switchover of shard " + primary.id
                            + " is abandoned, and both sides keep their present roles" + arbiter));
        }
        if (plan.isAt(Stage.COMMITTED)) {
            throw primary.refusal(
                    "may be replaced by its standby at any moment; finish the switchover by repeating the command without --abort");
        }
        return all(goBack(), outcome.apply("the switchover is undone, and shard " + primary.id + " takes writes"));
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
