package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.Work.NOTHING;
import static io.quorate.failover.operations.handover.Work.all;
import static io.quorate.failover.operations.handover.Work.attempt;
import static io.quorate.failover.operations.handover.Work.change;
import static io.quorate.failover.operations.handover.Work.check;
import static io.quorate.failover.operations.handover.Work.each;
import static io.quorate.failover.operations.handover.Work.fail;
import static io.quorate.failover.operations.handover.Work.poll;
import static io.quorate.failover.operations.handover.Work.pollUntil;
import static io.quorate.failover.operations.handover.Work.read;
import static io.quorate.failover.operations.handover.Work.timed;

import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps.LogState;
import io.quorate.statemachine.cluster.protocol.HandOverPlan.Successor;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.TimelineReserve;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads and changes one shard through its leader. Methods that take several calls, or wait, return {@link Work}. */
final class ShardLeader {
    /** A standby that needs no longer than this for its backlog is close enough to stop writes. */
    private static final long CLOSE_NANOS = 500_000_000;

    private static final int MAX_ROUNDS = 10;
    private static final long REPORT_NANOS = 2_000_000_000;

    final ShardId id;
    private final ClusterPort cluster;

    ShardLeader(ClusterPort cluster, ShardId id) {
        this.id = id;
        this.cluster = cluster;
    }

    <Q, R> R call(AdminOperation<Q, R> operation, Q request) {
        return cluster.call(id, operation, request, cluster.timeout());
    }

    private <R> R ask(AdminOperation<LogOps.Of, R> operation, long nanos) {
        return cluster.call(id, operation, new LogOps.Of(id), Duration.ofNanos(Math.max(0, nanos)));
    }

    AdminException refusal(String why) {
        return new AdminException(AdminError.REFUSED, "shard " + id + " " + why);
    }

    boolean exists() {
        return cluster.shards().stream()
                .anyMatch(
                        record -> record.descriptor().shard().equals(id) && record.state() != ShardInfo.State.REMOVED);
    }

    LogState state() {
        return call(HandOverOps.STATE, new LogOps.Of(id));
    }

    /** Checks the state while writes are stopped, so the call is not retried after the deadline. */
    Work checkState(long deadline, Consumer<LogState> objection) {
        return timed(now -> check(() -> objection.accept(ask(HandOverOps.STATE, deadline - now))));
    }

    /** Returns the state of a shard that can hand its writes over, and refuses any other. */
    LogState checkedState() {
        LogState state = state();
        if (state.obstacle().isPresent()) {
            throw refusal(state.obstacle().get());
        }
        Optional<String> exhausted = TimelineReserve.objectionToDemotion(state.timelines());
        if (exhausted.isPresent() && !state.standby()) {
            throw refusal(exhausted.get());
        }
        if (state.featureLevel() < VersionSupport.EMBEDDING) {
            throw refusal("is at feature level " + state.featureLevel() + ", and this needs " + VersionSupport.EMBEDDING
                    + "; run 'quorate shards upgrade'");
        }
        return state;
    }

    /** Refuses the shards that cannot have a standby. */
    ReplicaStatus describe() {
        if (id.equals(ShardId.METADATA)) {
            throw refusal("holds the cluster's metadata, and can be neither split nor switched over");
        }
        ReplicaStatus leader = cluster.leader(id);
        if (leader.isMultiMaster()) {
            throw refusal(
                    "uses gossip, whose replicas cannot all stop taking writes at one point; this needs Raft or Paxos");
        }
        return leader;
    }

    Successor identity() {
        return new Successor(id, describe().descriptor().orElseThrow().cluster().toString());
    }

    List<String> addresses() {
        return describe().peers().stream()
                .filter(peer -> peer.role() == Role.VOTER)
                .map(Peer::address)
                .toList();
    }

    /** Returns the routes that name this shard, by their names. */
    Map<String, Route> routes() {
        Map<String, Route> routes =
                new TreeMap<>(cluster.call(ShardId.METADATA, ShardOps.ROUTES, AdminOperation.EMPTY, cluster.timeout())
                        .routes());
        routes.values().removeIf(route -> !route.shards().contains(id));
        return routes;
    }

    List<SlotInfo> slots() {
        return call(LogOps.SLOTS, new LogOps.Of(id)).slots();
    }

    /** Creates those of the slots whose names the shard does not have. */
    Work ensure(List<SlotCommand> wanted) {
        return read(() -> {
            List<String> present = slots().stream().map(SlotInfo::name).toList();
            return each(wanted, slot -> present.contains(slot.slot()) ? NOTHING : changeSlot(slot));
        });
    }

    Work changeSlot(SlotCommand command) {
        return change(() -> call(LogOps.CHANGE_SLOT, LogOps.SlotChange.of(id, command)));
    }

    static SlotCommand copyOf(SlotInfo slot, String target) {
        return new SlotCommand(
                SlotCommand.Operation.CREATE,
                slot.name(),
                Lsn.ZERO,
                slot.maxBytes(),
                target,
                slot.awaited().orElse(false));
    }

    /** Takes a state that was read before the plan was last confirmed. An abort marks the plan first, and then cancels that ticket. */
    Work demote(LogState seen) {
        return change(() -> seen.ticket()
                .ifPresentOrElse(
                        ticket -> call(HandOverOps.DEMOTE, new HandOverOps.Demotion(id, ticket, false)),
                        this::demoteDespiteInterrupts));
    }

    /** Makes a demotion that is still under way fail. A standby needs none of this, because its promotion does the same. */
    Work cancelDemotion(LogState seen) {
        return seen.ticket()
                .filter(any -> !seen.standby())
                .map(ticket -> change(() -> call(HandOverOps.DEMOTE, new HandOverOps.Demotion(id, ticket, true))))
                .orElse(NOTHING);
    }

    /** An abort interrupts the runner. If that ended a demotion without a ticket, it could take effect after the abort. */
    private void demoteDespiteInterrupts() {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    call(LogOps.DEMOTE, new LogOps.Demote(id, Optional.empty(), Optional.empty()));
                    return;
                } catch (AdminException e) {
                    if (!Thread.interrupted()) {
                        throw e;
                    }
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Lets a demoted shard take writes again, unless its log has changed since this state was read. */
    Work resume(LogState seen) {
        return attempt(
                seen.standby() ? inherit(seen, Inheritance.NOTHING) : NOTHING,
                AdminException.class,
                e -> fail(
                        e.kind() == AdminError.INCOMPLETE
                                ? new AdminException(
                                        AdminError.CHANGED, "another command has changed the role of shard " + id, e)
                                : e));
    }

    /** Tries to end the pause of writes after a failure, and then fails with what became of the shard. */
    Work undo(AdminException failure, Work steps) {
        return all(
                attempt(
                        steps,
                        AdminException.class,
                        e -> fail(new AdminException(
                                AdminError.INDETERMINATE,
                                failure.getMessage() + "; shard " + id
                                        + " may take no writes until you repeat the command (" + e.getMessage() + ")",
                                failure))),
                fail(new AdminException(
                        AdminError.FAILED,
                        failure.getMessage() + "; shard " + id + " takes writes again, and the command may be repeated",
                        failure)));
    }

    /** Returns whether a promoted shard has the whole log of its predecessor. */
    static boolean continues(LogState successor, LogState predecessor) {
        LogHistory old = predecessor.timelines();
        return old.life() > 0
                && old.objectionTo(successor.timelines(), new Lsn(predecessor.lsn()))
                        .isEmpty();
    }

    Work inherit(LogState predecessor, Inheritance inheritance) {
        return change(() -> call(
                HandOverOps.INHERIT,
                new HandOverOps.Inherit(id, predecessor.lsn(), predecessor.history(), inheritance.encode())));
    }

    void changeKeys(KeysCommand command) {
        call(HandOverOps.CHANGE_KEYS, new HandOverOps.ChangeKeys(id, command.encode()));
    }

    /** Waits until the standbys of these slots are close behind a shard that still takes writes. */
    Work catchUp(List<String> names) {
        return catchUp(names, () -> {});
    }

    /** The same with a check that runs at each poll, and that objects by throwing. */
    Work catchUp(List<String> names, Runnable guard) {
        return catchUp(names, guard, MAX_ROUNDS);
    }

    private Work catchUp(List<String> names, Runnable guard, int rounds) {
        return timed(began -> all(
                read(() -> awaitSent(names, state().lsn(), guard)),
                timed(now -> now - began < CLOSE_NANOS || rounds == 1 ? NOTHING : catchUp(names, guard, rounds - 1))));
    }

    /** Waits until the receivers of these slots have an entry, and reports how far they are. */
    Work awaitSent(List<String> names, long lsn) {
        return awaitSent(names, lsn, () -> {});
    }

    private Work awaitSent(List<String> names, long lsn, Runnable guard) {
        Supplier<List<SlotInfo>> reading = () -> {
            guard.run();
            return lagging(slots(), names, lsn);
        };
        return timed(now -> awaitSent(reading, lsn, now + cluster.timeout().toNanos(), List.of()));
    }

    private Work awaitSent(Supplier<List<SlotInfo>> reading, long lsn, long deadline, List<Long> before) {
        return poll(REPORT_NANOS, reading, List::isEmpty, lagging -> {
            if (lagging.isEmpty()) {
                return NOTHING;
            }
            // While the state is copied, only the bytes grow.
            List<Long> reached = lagging.stream()
                    .flatMap(slot -> slot.standby().stream())
                    .filter(it -> it.problem().isEmpty())
                    .map(it -> it.applied() == 0 ? it.sentBytes() : it.applied())
                    .toList();
            long extension = reached.isEmpty() || reached.equals(before)
                    ? 0
                    : cluster.timeoutAfterProgress().toNanos();
            return timed(now -> {
                long left = Math.max(deadline - now, extension);
                return left == 0
                        ? fail(new AdminException(AdminError.BEHIND, describeLag(lagging, lsn)))
                        : all(Work.waiting(describeLag(lagging, lsn)), awaitSent(reading, lsn, now + left, reached));
            });
        });
    }

    /** Waits until a fixed deadline for the receivers to have the last entry of a demoted shard. */
    Work drain(List<String> names, long lsn, long deadline) {
        return pollUntil(
                deadline,
                now -> lagging(ask(LogOps.SLOTS, deadline - now).slots(), names, lsn),
                List::isEmpty,
                lagging -> lagging.isEmpty()
                        ? NOTHING
                        : fail(new AdminException(AdminError.BEHIND, describeLag(lagging, lsn))));
    }

    private List<SlotInfo> lagging(List<SlotInfo> slots, List<String> names, long lsn) {
        return names.stream()
                .map(name -> slots.stream()
                        .filter(slot -> slot.name().equals(name) && slot.isActive())
                        .findAny()
                        .orElseThrow(() -> refusal("has no active slot '" + name + "'; see 'quorate slots list'")))
                .filter(slot -> slot.standby().filter(it -> it.applied() >= lsn).isEmpty())
                .toList();
    }

    private static String describeLag(List<SlotInfo> slots, long lsn) {
        return slots.stream()
                .map(slot -> "'" + slot.name() + "' "
                        + slot.standby()
                                .map(it -> "has entry " + it.applied() + " of " + lsn + ", after " + it.sentBytes()
                                        + " bytes"
                                        + it.problem()
                                                .map(why -> " (" + why + ")")
                                                .orElse(""))
                                .orElse("has received nothing yet"))
                .collect(Collectors.joining("; "));
    }

    /** Refuses an archive that could not take the last entries while writes are stopped. */
    void checkArchive(SlotInfo slot) {
        Optional<String> problem = slot.isActive()
                ? slot.standby().filter(it -> it.failures() > 0).flatMap(AdminReplies.StandbyProgress::problem)
                : Optional.of("its slot is " + slot.condition());
        if (problem.isPresent()) {
            throw refusal("has an archive that receives nothing (" + problem.get()
                    + "); repair it, or run 'quorate archive stop'");
        }
    }
}
