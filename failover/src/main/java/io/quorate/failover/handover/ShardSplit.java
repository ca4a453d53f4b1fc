package io.quorate.failover.handover;

import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Stage;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.ArchiveTarget;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Splits a shard: two standbys catch up, the shard is demoted and sealed, the standbys are promoted, and the routes change. The seal is
 * the point of no return. It is a record in the shard's own log, so it excludes any promotion of that shard. An instance serves one call.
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

    private final ClusterAdmin admin;
    private final ShardLeader source;
    private final ShardLeader metadata;
    private final StoredPlan plan;
    private final Consumer<String> progress;

    public ShardSplit(ClusterAdmin admin, ShardId shard, Consumer<String> progress) {
        this.admin = admin;
        this.source = new ShardLeader(admin, shard);
        this.metadata = new ShardLeader(admin, ShardId.METADATA);
        this.plan = new StoredPlan(metadata, shard, true);
        this.progress = progress;
    }

    /** Begins or continues the split. */
    public HandOverReport run(Request request) {
        try {
            if (plan.find().filter(HandOverPlan::isSplit).isPresent()) {
                checkSame(request);
            } else {
                plan.set(Optional.of(newPlan(request)));
            }
            if (plan.isAt(Stage.COMMITTED)) {
                RecoveredHalves.promote(admin, plan.get(), progress);
                plan.advance(Stage.DONE);
            }
            return plan.get().isDone()
                    ? new HandOverReport(source.id, names(), Optional.empty(), List.of())
                    : split(request.maxPause());
        } catch (IllegalArgumentException e) {
            throw new AdminException("REFUSED", "shard " + source.id + " cannot be split: " + e.getMessage(), e);
        }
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

    private HandOverPlan newPlan(Request request) {
        ReplicaStatus leader = source.describe();
        if (source.state().standby()) {
            throw source.refusal("is a standby, and only a primary can be split");
        }
        List<ShardId> halves = request.halves().isEmpty()
                ? List.of(new ShardId(source.id + "-a"), new ShardId(source.id + "-b"))
                : request.halves();
        for (ShardId half : halves) {
            if (new ShardLeader(admin, half).exists()) {
                throw new AdminException(
                        "EXISTS", "there is a shard " + half + " already; choose other names with --into");
            }
        }
        Route division = KeyDivision.of(source.id, List.copyOf(routes().values()), halves, request.boundary());
        List<SlotInfo> slots = source.slots();
        if (slots.stream().map(SlotInfo::name).anyMatch(SLOTS::contains)) {
            throw source.refusal("has a slot with one of the names " + SLOTS + ", which a split needs");
        }
        checkDependents(source.checkedState(), slots, request.archives());
        if (request.archives().isPresent() && archives(slots).isEmpty()) {
            throw source.refusal("has no archive to continue; leave out --archive");
        }
        for (ShardId half : halves) {
            metadata.call(ShardOps.CREATE, creation(half, leader).on(voters(leader), true));
            for (SlotInfo slot : archives(slots)) {
                admin.checkArchive(
                                source.id,
                                archiveOf(half, slot, request.archives()).place())
                        .forEach(progress);
            }
        }
        String cluster = leader.descriptor().orElseThrow().cluster().toString();
        return new HandOverPlan(
                source.id,
                UUID.randomUUID(),
                Stage.PREPARING,
                halves.stream().map(half -> new Successor(half, cluster)).toList(),
                Optional.of(division),
                request.archives(),
                List.of(),
                Optional.empty());
    }

    /** A sealed shard cannot detach a standby any more, which could later be promoted beside the halves. */
    private void checkDependents(LogState state, List<SlotInfo> slots, Optional<String> archives) {
        if (state.guarded()) {
            throw source.refusal(
                    "has an arbiter; run 'quorate standby arbiter remove' and 'standby detach', and protect each half after the split");
        }
        for (SlotInfo slot : slots) {
            if (ArchiveTarget.isOne(slot.target())) {
                source.checkArchive(slot);
                if (archives.isEmpty()) {
                    throw source.refusal(
                            "is archived, and each half needs an archive of its own; give a location with --archive");
                }
            } else if (!slot.target().isEmpty() && !SLOTS.contains(slot.name())) {
                throw source.refusal("has the standby '" + slot.name()
                        + "', which cannot follow two shards; run 'quorate standby detach',"
                        + " and attach one to each half after the split");
            }
        }
    }

    private static List<SlotInfo> archives(List<SlotInfo> slots) {
        return slots.stream().filter(slot -> ArchiveTarget.isOne(slot.target())).toList();
    }

    private static ArchiveTarget archiveOf(ShardId half, SlotInfo slot, Optional<String> root) {
        ArchiveTarget old = ArchiveTarget.parse(slot.target());
        String place = root.orElseThrow().replaceAll("/+$", "") + "/" + half
                + (slot.name().equals("archive") ? "" : "." + slot.name());
        if ((place + "/").startsWith(old.place().replaceAll("/+$", "") + "/")) {
            throw new IllegalArgumentException(
                    place + " is inside its present archive; give another location with --archive");
        }
        return new ArchiveTarget(place, old.compression(), old.flush(), old.state(), old.keep(), old.maxBacklogBytes());
    }

    private Map<String, Route> routes() {
        Map<String, Route> routes = new TreeMap<>(
                metadata.call(ShardOps.ROUTES, AdminOperation.EMPTY).routes());
        routes.values().removeIf(route -> !route.shards().contains(source.id));
        return routes;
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

    private HandOverReport split(Duration maxPause) {
        ReplicaStatus leader = source.describe();
        List<ShardLeader> halves =
                names().stream().map(half -> new ShardLeader(admin, half)).toList();
        LogState before = source.state();
        if (!before.sealed() && plan.isAt(Stage.ABORTING)) {
            throw source.refusal("has a split that is being undone; finish that with --abort first");
        }
        // Once the routes have changed, the halves are in use, and may have been demoted or split themselves.
        boolean rerouted = before.sealed() && routes().isEmpty();
        if (!before.sealed()) {
            copy(leader, halves);
        } else if (!rerouted) {
            refill(leader, halves, before);
        }
        long began = System.nanoTime();
        LogState last = before.sealed() ? before : seal(halves, began + maxPause.toNanos());
        List<SlotInfo> slots = source.slots();
        if (!rerouted) {
            halves.forEach(half -> promote(half, last, slots));
        }
        progress.accept("changing the routes");
        changeRoutes();
        long pause = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        progress.accept("the halves take the writes");
        List<String> notes = notes(leader, last, slots);
        notes.addAll(0, ShardTrim.afterSplit(admin, leader.application(), halves, last));
        plan.takeOverAbort(); // An abort that lost against the seal may have marked the plan.
        plan.advance(Stage.DONE);
        return new HandOverReport(source.id, names(), before.standby() ? Optional.empty() : Optional.of(pause), notes);
    }

    private void create(ShardLeader half, ReplicaStatus leader) {
        if (!half.exists()) {
            new ShardCreation(NodeModules.calls(admin), progress).create(creation(half.id, leader));
        }
    }

    private void copy(ReplicaStatus leader, List<ShardLeader> halves) {
        for (int i = 0; i < halves.size(); i++) {
            ShardLeader half = halves.get(i);
            create(half, leader);
            checkUnpromoted(half);
            progress.accept("copying shard " + source.id + " to " + half.id);
            ShipTarget target = new ShipTarget(half.addresses(), Optional.of(half.id), Compression.NONE);
            source.ensure(List.of(new SlotCommand(
                    SlotCommand.Operation.CREATE, SLOTS.get(i), Lsn.ZERO, 0, target.toString(), false)));
        }
        source.catchUp(SLOTS, progress);
        addOtherMembers(leader, halves);
        if (routes().values().stream()
                .map(route -> KeyDivision.apply(division(), source.id, route))
                .toList()
                .isEmpty()) {
            throw source.refusal("has lost its route; add that again, or use --abort");
        }
        plan.advance(
                Stage.PREPARING); // Writes stop only if the plan is still this one, and the metadata can be written.
        source.catchUp(SLOTS, progress);
    }

    /** A witness can join only when the half has its primary's feature level. */
    private void addOtherMembers(ReplicaStatus leader, List<ShardLeader> halves) {
        leader.peers().stream().filter(peer -> peer.role() != Role.VOTER).forEach(peer -> halves.stream()
                .filter(half -> !half.describe().peers().contains(peer))
                .forEach(half -> admin.addPeer(half.id, peer.address(), peer.role())));
    }

    /** A sealed shard still ships its log, so a half that was lost can be made again. */
    private void refill(ReplicaStatus leader, List<ShardLeader> halves, LogState last) {
        for (ShardLeader half : halves) {
            create(half, leader);
            Attempts.settled(
                    NodeModules.calls(admin).deadline(),
                    "shard " + half.id,
                    half::state,
                    state -> state.lsn() >= last.lsn());
        }
        addOtherMembers(leader, halves);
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

    private LogState seal(List<ShardLeader> halves, long deadline) {
        progress.accept("stopping writes to shard " + source.id);
        try {
            source.demote();
            LogState last = source.checkedState();
            if (!last.standby()) {
                throw source.refusal("was promoted again by another command");
            }
            List<SlotInfo> slots = source.slots();
            checkDependents(last, slots, plan.get().archives());
            progress.accept("sending the entries up to " + last.lsn());
            source.drain(
                    Stream.concat(SLOTS.stream(), archives(slots).stream().map(SlotInfo::name))
                            .toList(),
                    last.lsn(),
                    deadline);
            for (ShardLeader half : halves) {
                LogState state = half.call(HandOverOps.STATE, new LogOps.Of(half.id), deadline);
                if (state.lsn() != last.lsn() || !state.history().equals(last.history())) {
                    throw half.refusal("is not an exact copy of " + source.id);
                }
            }
            // An abort that begins after this finds the shard demoted, so the log decides between its promotion and the
            // seal.
            plan.confirm();
            progress.accept("sealing shard " + source.id);
            // The log refuses this history if the shard was promoted again since it was read. It keeps only the LSN.
            Bytes history = last.timelines()
                    .promoted(plan.get().id(), new Lsn(last.lsn()), false)
                    .encode();
            source.call(LogOps.DEMOTE, new LogOps.Demote(source.id, Optional.of(true), Optional.of(history)));
            return last;
        } catch (AdminException e) {
            throw source.undo(e, this::resume);
        }
    }

    private void resume() {
        LogState state = source.state();
        // Only a shard that has lost the split's slots can belong to a later switchover. The others need no metadata to
        // resume.
        if (source.slots().stream().map(SlotInfo::name).noneMatch(SLOTS::contains)
                && plan.read().filter(stored -> !stored.isSplit()).isPresent()) {
            throw source.refusal("is being switched over by another command");
        }
        source.resume(state);
    }

    private void promote(ShardLeader half, LogState last, List<SlotInfo> slots) {
        progress.accept("promoting shard " + half.id);
        List<SlotCommand> inherited = new ArrayList<>();
        readers(slots).forEach(slot -> inherited.add(ShardLeader.copyOf(slot, "")));
        archives(slots)
                .forEach(slot -> inherited.add(ShardLeader.copyOf(
                        slot, archiveOf(half.id, slot, plan.get().archives()).toString())));
        LogState state = half.state();
        if (state.standby()) {
            half.inherit(last, KeyDivision.inheritance(division(), half.id, inherited, last.featureLevel()));
            return;
        }
        boolean undivided = last.timers() > 0 && state.timers() > 0 && state.timersDividedAtLsn() <= last.lsn();
        if (undivided || !ShardLeader.continues(state, last)) {
            throw promotedEarly(half);
        }
        half.ensure(inherited);
    }

    private static Stream<SlotInfo> readers(List<SlotInfo> slots) {
        return slots.stream()
                .filter(slot -> slot.target().isEmpty() && !slot.condition().equals("invalidated"));
    }

    /** Another shard of the same route may be split at the same time. */
    private void changeRoutes() {
        Attempts.eventually(NodeModules.calls(admin).deadline(), "the routes", () -> {
            try {
                routes().forEach((name, route) -> metadata.call(
                        ShardOps.CHANGE_ROUTE,
                        new ShardOps.Reroute(
                                name,
                                false,
                                Optional.of(route),
                                Optional.of(KeyDivision.apply(division(), source.id, route)),
                                List.of(source.id))));
                return AdminOperation.EMPTY;
            } catch (AdminException e) {
                throw e.error().equals("CHANGED") ? new AdminException("CONFLICT", e.getMessage(), e) : e;
            }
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

    /** Undoes a split whose shard is not sealed yet, and says what it did. */
    public String abort() {
        if (plan.unfinished().isEmpty()) {
            return "shard " + source.id + " has no unfinished split";
        }
        if (!source.exists()) {
            plan.set(Optional.empty());
            return "shard " + source.id + " was removed, so " + names() + " are left as they are";
        }
        LogState state = unsealedState();
        List<ShardLeader> halves = names().stream()
                .map(half -> new ShardLeader(admin, half))
                .filter(ShardLeader::exists)
                .toList();
        List<ReplicaStatus> replicas = admin.typed().status().stream()
                .flatMap(node -> node.shards().stream())
                .toList();
        halves.forEach(half -> checkOnlyCopy(half, state, replicas));
        plan.beginAbort();
        progress.accept("undoing the split");
        source.resume(unsealedState());
        source.slots().stream().map(SlotInfo::name).filter(SLOTS::contains).forEach(slot -> admin.typed()
                .changeSlot(source.id, SlotCommand.of(SlotCommand.Operation.DROP, slot)));
        ClusterCalls calls = NodeModules.calls(admin);
        // The groups tell these halves from those of a later split.
        List<ShardOps.Name> copies = calls.shards(calls.deadline()).stream()
                .map(record -> record.descriptor())
                .filter(shard -> names().contains(shard.shard()))
                .map(shard -> new ShardOps.Name(shard.shard().value(), Optional.of(shard.groupId())))
                .toList();
        unsealedState();
        progress.accept("removing the halves");
        copies.forEach(copy -> metadata.call(ShardOps.REMOVE, copy));
        // A member that is down deletes its replicas when it returns.
        Attempts.settled(
                System.nanoTime() + ClusterCalls.STEP.toNanos(),
                "the removal of the halves",
                () -> halves.stream().noneMatch(ShardLeader::exists),
                gone -> gone);
        plan.set(Optional.empty());
        return "the split is undone, and shard " + source.id + " takes writes";
    }

    private LogState unsealedState() {
        LogState state = source.state();
        if (state.sealed()) {
            throw source.refusal(
                    "has handed its keys over permanently; finish the split by repeating the command without --abort");
        }
        plan.confirm();
        return state;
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
