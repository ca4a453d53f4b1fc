package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.attempt;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.check;
import static io.quorate.failover.operations.handover.Work.done;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.fail;
import static io.quorate.failover.operations.handover.Work.pause;
import static io.quorate.failover.operations.handover.Work.poll;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.say;
import static io.quorate.failover.operations.handover.Work.timed;

import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Splits a shard. An instance serves one caller.
 *
 * <ol>
 *   <li>Check the request and the nodes' room, and store the plan in the metadata.
 *   <li>Create the halves as standbys, and let them catch up. A crash up to here leaves the shard writable. If a node runs out of room,
 *       the split undoes itself.
 *   <li>Demote the shard, and send its last entries. After a crash it takes no writes until the split is continued or aborted.
 *   <li>Seal it. This is the point of no return. It is a record in the shard's own log, so it excludes any promotion of that shard.
 *   <li>Promote the halves, and change the routes. After a crash, the sealed shard still has every write, and can refill a lost half.
 *   <li>Trim each half to its own keys, and mark the plan as done.
 * </ol>
 *
 * <p>A new instance continues from the plan and the shards' states.
 */
public final class ShardSplit {
    /**
     * What the operator asks for. A repetition may leave out all but the pause.
     *
     * @param halves the two new names; empty for the shard's name with {@code -a} and {@code -b}
     * @param boundary for a route by ranges, the first key of the second half
     * @param archives the location under which the halves of an archived shard are archived
     * @param maxPause how long to wait for the last entries before the shard takes writes again
     */
    public record Request(
            List<ShardId> halves, Optional<String> boundary, Optional<String> archives, Duration maxPause) {
        public Request {
            halves = List.copyOf(halves);
        }
    }

    private static final List<String> SLOTS = ShipTarget.SPLIT_SLOTS;

    private final ClusterPort cluster;
    private final ShardLeader source;
    private final ShardLeader metadata;
    private final StoredPlan plan;
    private final Consumer<String> progress;

    public ShardSplit(ClusterAdmin admin, ShardId shard, Consumer<String> progress) {
        this(new AdminPort(admin, progress), shard, progress);
    }

    ShardSplit(ClusterPort cluster, ShardId shard, Consumer<String> progress) {
        this.cluster = cluster;
        this.source = new ShardLeader(cluster, shard);
        this.metadata = new ShardLeader(cluster, ShardId.METADATA);
        this.plan = new StoredPlan(cluster, shard, true);
        this.progress = progress;
    }

    /** Begins or continues the split. */
    public HandOverReport run(Request request) {
        return LocalRun.run(procedure(request), progress);
    }

    /** Undoes a split whose shard is not sealed yet, and says what it did. */
    public String abort() {
        return LocalRun.abort(Script.undoing(new SplitAbort(cluster, source.id)::work), progress);
    }

    /**
     * Returns {@link #run} and {@link #abort} as steps. The steps carry the progress lines, except for those of the creation of a half,
     * which go to the constructor's consumer.
     */
    public Procedure<HandOverReport> procedure(Request request) {
        return new Script(() -> forward(request), new SplitAbort(cluster, source.id)::work);
    }

    /** Returns whether the split has made its last change. */
    public boolean isComplete() {
        return plan.read().filter(stored -> stored.isSplit() && stored.isDone()).isPresent();
    }

    private Work forward(Request request) {
        plan.load();
        return attempt(
                all(
                        read(() -> plan.find().filter(HandOverPlan::isSplit).isPresent()
                                ? check(() -> checkSame(request))
                                : storeNewPlan(request)),
                        read(() -> plan.isAt(Stage.COMMITTED)
                                ? all(
                                        RecoveredHalves.promote(cluster, plan.get()),
                                        change(() -> plan.advance(Stage.DONE)))
                                : NOTHING),
                        read(() -> plan.get().isDone()
                                ? done(new HandOverReport(source.id, names(), Optional.empty(), List.of()))
                                : split(request.maxPause()))),
                IllegalArgumentException.class,
                e -> fail(new AdminException(
                        AdminError.REFUSED, "shard " + source.id + " cannot be split: " + e.getMessage(), e)));
    }

    private List<ShardLeader> halves() {
        return names().stream().map(half -> new ShardLeader(cluster, half)).toList();
    }

    private List<ShardId> names() {
        return plan.get().successors().stream().map(Successor::shard).toList();
    }

    private Route division() {
        return plan.get().division().orElseThrow();
    }

    private void checkSame(Request request) {
        boolean same = (request.halves().isEmpty() || request.halves().equals(names()))
                && request.boundary()
                        .map(key -> KeyDivision.at(key, names()).equals(division()))
                        .orElse(true)
                && (request.archives().isEmpty()
                        || request.archives().equals(plan.get().archives()));
        if (!same) {
            throw source.refusal(
                    plan.get().isDone()
                            ? "was already split into " + names()
                            : "is being split into " + names()
                                    + " with other options; repeat the command without them, or with --abort");
        }
    }

    private Work storeNewPlan(Request request) {
        ReplicaStatus leader = source.describe();
        if (source.state().standby()) {
            throw source.refusal("is a standby, and only a primary can be split");
        }
        List<ShardId> halves = request.halves().isEmpty()
                ? List.of(new ShardId(source.id + "-a"), new ShardId(source.id + "-b"))
                : request.halves();
        for (ShardId half : halves) {
            if (new ShardLeader(cluster, half).exists()) {
                throw new AdminException(
                        AdminError.EXISTS, "there is a shard " + half + " already; choose other names with --into");
            }
        }
        Route division = KeyDivision.of(source.id, List.copyOf(source.routes().values()), halves, request.boundary());
        List<SlotInfo> slots = source.slots();
        if (slots.stream().map(SlotInfo::name).anyMatch(SLOTS::contains)) {
            throw source.refusal("has a slot with one of the names " + SLOTS + ", which a split needs");
        }
        SplitDependents.check(source, source.checkedState(), slots, request.archives());
        if (request.archives().isPresent() && SplitDependents.archives(slots).isEmpty()) {
            throw source.refusal("has no archive to continue; leave out --archive");
        }
        ShardTrim.requireBeforeSplit(cluster, source, leader.application());
        new SplitRoom(cluster, leader, halves).requireForStart();
        List<String> warnings = new ArrayList<>();
        for (ShardId half : halves) {
            metadata.call(ShardOps.CREATE, creation(half, leader).on(voters(leader), true));
            for (SlotInfo slot : SplitDependents.archives(slots)) {
                warnings.addAll(cluster.checkArchive(
                        source.id,
                        SplitDependents.archiveOf(half, slot, request.archives())
                                .place()));
            }
        }
        String clusterId = leader.descriptor().orElseThrow().cluster().toString();
        HandOverPlan first = new HandOverPlan(
                source.id,
                cluster.newId(),
                Stage.PREPARING,
                halves.stream().map(half -> new Successor(half, clusterId)).toList(),
                Optional.of(division),
                request.archives(),
                List.of(),
                Optional.empty());
        return all(each(warnings, Work::say), change(() -> plan.set(Optional.of(first))));
    }

    private static List<NodeId> voters(ReplicaStatus leader) {
        return leader.peers().stream()
                .filter(peer -> peer.role() == Role.VOTER)
                .map(peer -> peer.id().node())
                .toList();
    }

    private static ShardOps.Create creation(ShardId half, ReplicaStatus leader) {
        return ShardOps.Create.of(
                half,
                leader.application(),
                true,
                voters(leader),
                voters(leader).size(),
                leader.descriptor().orElseThrow().consensus());
    }

    private Work split(Duration maxPause) {
        ReplicaStatus leader = source.describe();
        LogState before = source.state();
        if (before.sealed()) {
            // Once the routes have changed, the halves are in use, and may have been demoted or split themselves.
            boolean rerouted = source.routes().isEmpty();
            return all(
                    rerouted ? NOTHING : refill(leader, before),
                    read(() -> handOver(leader, before, rerouted, Optional.empty())));
        }
        if (plan.isAt(Stage.ABORTING)) {
            throw source.refusal("has a split that is being undone; finish that with --abort first");
        }
        SplitRoom room = new SplitRoom(cluster, leader, names());
        return all(attempt(copy(leader, room), AdminException.class, room::undoIfFull), timed(began -> {
            Optional<Long> pausedAt = before.standby() ? Optional.empty() : Optional.of(began);
            AtomicReference<LogState> last = new AtomicReference<>();
            return all(
                    attempt(
                            seal(before, began + maxPause.toNanos(), last::set),
                            AdminException.class,
                            e -> source.undo(e, all(source.cancelDemotion(before), read(this::resume)))),
                    read(() -> handOver(leader, last.get(), false, pausedAt)));
        }));
    }

    /** Promotes the halves of a sealed shard, and sends its clients to them. */
    private Work handOver(ReplicaStatus leader, LogState last, boolean rerouted, Optional<Long> pausedAt) {
        List<SlotInfo> slots = source.slots();
        List<String> notes = new ArrayList<>();
        return all(
                rerouted
                        ? NOTHING
                        : each(halves(), half -> say("promoting shard " + half.id, promote(half, last, slots))),
                say("changing the routes"),
                timed(now -> changeRoutes(now + cluster.timeout().toNanos())),
                timed(now -> all(
                        say("the halves take the writes"),
                        ShardTrim.afterSplit(cluster, leader.application(), halves(), last, notes::add),
                        plan.takeOverAbort(NOTHING), // An abort that lost against the seal may have marked the plan.
                        change(() -> plan.advance(Stage.DONE)),
                        read(() -> {
                            notes.addAll(notes(leader, last, slots));
                            Optional<Long> pause = pausedAt.map(began -> TimeUnit.NANOSECONDS.toMillis(now - began));
                            return done(new HandOverReport(source.id, names(), pause, notes));
                        }))));
    }

    private Work create(ShardLeader half, ReplicaStatus leader) {
        return read(() -> half.exists()
                ? NOTHING
                : change(() -> cluster.create(creation(half.id, leader).asHalfOf(plan.get()))));
    }

    private Work copy(ReplicaStatus leader, SplitRoom room) {
        return all(
                each(
                        halves(),
                        half -> all(
                                create(half, leader),
                                check(() -> checkUnpromoted(half)),
                                say("copying shard " + source.id + " to " + half.id),
                                read(() -> attach(half)))),
                source.catchUp(SLOTS, room::requireForRest),
                addOtherMembers(leader),
                read(this::keepPlaces),
                check(this::checkRoutes),
                // Writes stop only if the plan is still this one, and the metadata can be written.
                change(() -> plan.advance(Stage.PREPARING)),
                source.catchUp(SLOTS, room::requireForRest));
    }

    private Work attach(ShardLeader half) {
        ShipTarget target = new ShipTarget(half.addresses(), Optional.of(half.id), Compression.NONE);
        String slot = SLOTS.get(names().indexOf(half.id));
        return source.ensure(
                List.of(new SlotCommand(SlotCommand.Operation.CREATE, slot, Lsn.ZERO, 0, target.toString(), false)));
    }

    private void checkRoutes() {
        if (source.routes().values().stream()
                .map(route -> KeyDivision.apply(division(), source.id, route))
                .toList()
                .isEmpty()) {
            throw source.refusal("has lost its route; add that again, or use --abort");
        }
    }

    /** A witness can join only when the half has its primary's feature level. */
    private Work addOtherMembers(ReplicaStatus leader) {
        List<Peer> others = leader.peers().stream()
                .filter(peer -> peer.role() != Role.VOTER)
                .toList();
        return each(
                others,
                peer -> each(
                        halves(),
                        half -> half.describe().peers().contains(peer)
                                ? NOTHING
                                : change(() -> cluster.addPeer(half.id, peer))));
    }

    /** The halves begin with the voters that the shard has, so they also lack those that it lacks. */
    private Work keepPlaces() {
        DeclaredVoters declared = cluster.shards().stream()
                .filter(record -> record.descriptor().shard().equals(source.id))
                .map(ShardRecord::declared)
                .findAny()
                .orElse(DeclaredVoters.NONE);
        return each(
                declared.vacancies(),
                place -> each(halves(), half -> {
                    ShardOps.Vacate request =
                            new ShardOps.Vacate(half.id.value(), half.describe().generation(), declared.count(), place);
                    return change(() -> metadata.call(ShardOps.VACATE, request));
                }));
    }

    /** A sealed shard still ships its log, so a half that was lost can be made again. */
    private Work refill(ReplicaStatus leader, LogState last) {
        return all(
                each(
                        halves(),
                        half -> all(
                                create(half, leader),
                                poll(
                                        cluster.timeout().toNanos(),
                                        half::state,
                                        state -> state.lsn() >= last.lsn(),
                                        state -> NOTHING))),
                addOtherMembers(leader));
    }

    private void checkUnpromoted(ShardLeader half) {
        if (!half.state().standby()) {
            throw promotedEarly(half);
        }
    }

    private static AdminException promotedEarly(ShardLeader half) {
        return half.refusal(
                "was promoted outside the split; save what was written to it, remove it, and repeat the command");
    }

    /** Demotes and seals the shard, and passes its last state on. */
    private Work seal(LogState before, long deadline, Consumer<LogState> sealed) {
        return all(say("stopping writes to shard " + source.id, source.demote(before)), read(() -> {
            LogState last = source.checkedState();
            if (!last.standby()) {
                throw source.refusal("was promoted again by another command");
            }
            List<SlotInfo> slots = source.slots();
            SplitDependents.check(source, last, slots, plan.get().archives());
            List<String> receivers = Stream.concat(
                            SLOTS.stream(),
                            SplitDependents.archives(slots).stream().map(SlotInfo::name))
                    .toList();
            // The log refuses this history if the shard was promoted again since it was read. It keeps only the LSN.
            Bytes history = last.timelines()
                    .promoted(plan.get().id(), new Lsn(last.lsn()), false)
                    .encode();
            return all(
                    say("sending the entries up to " + last.lsn()),
                    source.drain(receivers, last.lsn(), deadline),
                    each(
                            halves(),
                            half -> half.checkState(deadline, state -> {
                                if (state.lsn() != last.lsn()
                                        || !state.history().equals(last.history())) {
                                    throw half.refusal("is not an exact copy of " + source.id);
                                }
                            })),
                    // An abort that begins after this finds the shard demoted, so the log decides between its promotion
                    // and the seal.
                    change(plan::confirm),
                    change("sealing shard " + source.id, () -> {
                        source.call(
                                LogOps.DEMOTE, new LogOps.Demote(source.id, Optional.of(true), Optional.of(history)));
                        sealed.accept(last);
                    }));
        }));
    }

    private Work resume() {
        LogState state = source.state();
        // Only a shard that has lost the split's slots can belong to a later switchover. The others need no metadata to
        // resume.
        if (source.slots().stream().map(SlotInfo::name).noneMatch(SLOTS::contains)
                && plan.read().filter(stored -> !stored.isSplit()).isPresent()) {
            throw source.refusal("is being switched over by another command");
        }
        if (SplitAbort.mayHaveSuccessor(source, state)) {
            throw source.refusal("may have been replaced by a standby");
        }
        return source.resume(state);
    }

    private Work promote(ShardLeader half, LogState last, List<SlotInfo> slots) {
        List<SlotCommand> inherited = new ArrayList<>();
        readers(slots).forEach(slot -> inherited.add(ShardLeader.copyOf(slot, "")));
        SplitDependents.archives(slots)
                .forEach(slot -> inherited.add(ShardLeader.copyOf(
                        slot,
                        SplitDependents.archiveOf(half.id, slot, plan.get().archives())
                                .toString())));
        LogState state = half.state();
        if (state.standby()) {
            return half.inherit(last, KeyDivision.inheritance(division(), half.id, inherited, last.featureLevel()));
        }
        boolean undivided = last.timers() > 0 && state.timers() > 0 && state.timersDividedAtLsn() <= last.lsn();
        if (undivided || !ShardLeader.continues(state, last)) {
            throw promotedEarly(half);
        }
        return half.ensure(inherited);
    }

    private static Stream<SlotInfo> readers(List<SlotInfo> slots) {
        return slots.stream()
                .filter(slot -> slot.target().isEmpty() && !slot.condition().equals("invalidated"));
    }

    /** Another shard of the same route may be split at the same time. */
    private Work changeRoutes(long deadline) {
        Work changes = read(() -> each(
                source.routes().entrySet(),
                route -> change(() -> metadata.call(
                        ShardOps.CHANGE_ROUTE,
                        new ShardOps.Reroute(
                                route.getKey(),
                                false,
                                Optional.of(route.getValue()),
                                Optional.of(KeyDivision.apply(division(), source.id, route.getValue())),
                                List.of(source.id))))));
        return attempt(changes, AdminException.class, e -> {
            AdminException failure =
                    e.kind() == AdminError.CHANGED ? new AdminException(AdminError.CONFLICT, e.getMessage(), e) : e;
            return timed(now -> Attempts.mayPass(failure) && now - deadline < 0
                    ? all(pause(Work.SHORTEST_POLL_NANOS), changeRoutes(deadline))
                    : fail(failure));
        });
    }

    private List<String> notes(ReplicaStatus leader, LogState last, List<SlotInfo> slots) {
        List<String> notes = new ArrayList<>();
        readers(slots)
                .forEach(slot -> notes.add("slot '" + slot.name()
                        + "' continues in both halves; its reader has confirmed entry " + slot.confirmed()
                        + ", and finds those up to " + last.lsn() + " only in " + source.id));
        leader.stripes()
                .ifPresent(
                        layout -> notes.add("run 'quorate raid tier' for each half, to keep its old log as " + layout));
        notes.add("after a minute, free the old shard's space with 'quorate shards remove " + source.id + "'");
        return notes;
    }
}
