package io.quorate.failover.operations.rejoin;

import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Turns a former primary that {@link RejoinPreparation} has saved into a standby. Blocking; owned by one thread.
 *
 * <ol>
 *   <li>Check that the shard is as it was saved, and pass the {@link RemovalGate}. A crash up to here changes nothing.
 *   <li>Store the {@link RejoinPlan}, and remove the shard. This is the point of no return. After a crash, the shard may be missing until the
 *       rejoin is continued.
 *   <li>Create the standby with the same engine and voters, and add the observers.
 *   <li>Keep the places of the members that are missing, and delete the plan.
 * </ol>
 *
 * <p>After the removal, each step follows from the plan and the shard's record.
 */
public final class StandbyRejoin implements Procedure<Result> {
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    /** Stored before the removal is sent, so that no abort succeeds while that may still arrive. */
    record Removing(boolean sent) {}

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final RejoinCalls cluster;
    private final ShardId shard;
    private final RejoinRequest request;
    private final Memo memo;
    private final Consumer<String> warnings;

    /** Present once the shard is removed. */
    private Optional<RejoinPlan> known;

    private Optional<Result> result = Optional.empty();
    private Optional<NextStep.Wait<Result>> waiting = Optional.empty();
    private long waitingSinceNanos;

    /** @param warnings hears what the operator must know before the end */
    public StandbyRejoin(ClusterAdmin admin, RejoinRequest request, Memo memo, Consumer<String> warnings) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.shard = request.shard();
        this.cluster = new RejoinCalls(admin, shard);
        this.request = request;
        this.memo = memo;
        this.warnings = warnings;
        this.known = request.confirmed().isEmpty() ? request.plan() : Optional.empty();
    }

    /** Says what a rejoin has done, given the name of the place where it has saved. */
    public static String describe(ShardId shard, RejoinReport saved, String place) {
        return "shard " + shard + " is a standby that waits for its primary; " + saved.content()
                + (saved.wholeState() ? " is in " : " behind entry " + saved.fork() + " are in ") + place;
    }

    /** Takes all steps in the calling thread. */
    public Result run(Consumer<String> progress) {
        return LocalRun.run(this, progress);
    }

    /** The admin's timeout limits each wait. */
    @Override
    public NextStep<Result> next(long nowNanos) {
        NextStep<Result> step = result.<NextStep<Result>>map(NextStep.Done::new).orElseGet(this::decide);
        if (!waiting.equals(Optional.of(step))) {
            waiting = step instanceof NextStep.Wait<Result> wait ? Optional.of(wait) : Optional.empty();
            waitingSinceNanos = nowNanos;
        } else if (nowNanos - waitingSinceNanos > calls.timeout().toNanos()) {
            throw new AdminException(
                    AdminError.BEHIND,
                    "the rejoin of shard " + shard + " is still "
                            + waiting.get().progress()
                            + "; start the nodes that are down, or remove lost ones with 'quorate nodes remove'");
        }
        return step;
    }

    private NextStep<Result> decide() {
        // The record is read first, so that a removal by another rejoin is seen together with its plan.
        Optional<ShardRecord> found = cluster.record();
        if (known.isEmpty()) {
            RejoinPlan wanted = request.plan()
                    .orElseThrow(() -> new AdminException(
                            AdminError.REFUSED,
                            "the rejoin of shard " + shard + " has just ended; see 'quorate operations list'"));
            known = storedPlan();
            if (known.isPresent()) {
                return decide();
            }
            if (found.filter(record -> isFormerPrimary(wanted, record)).isPresent()) {
                requireAsConfirmed(wanted);
                return new NextStep.Act<>("removing shard " + shard, () -> remove(wanted));
            }
            if (memo.read(Removing.class).isEmpty()) {
                throw new AdminException(
                        AdminError.CHANGED, "another command has removed, recovered or recreated shard " + shard);
            }
            known = Optional.of(wanted);
        }
        RejoinPlan plan = known.get();
        if (found.isEmpty()) {
            return new NextStep.Act<>("creating the standby " + shard, () -> create(plan));
        }
        ShardRecord record = found.get();
        if (record.state() != ShardInfo.State.ACTIVE) {
            return waitFor(record);
        }
        if (!cluster.isStandbyOf(plan, record.descriptor())) {
            return new NextStep.Act<>("ending the rejoin of shard " + shard, () -> {
                throw new AdminException(AdminError.REFUSED, cluster.forget(plan));
            });
        }
        return configure(plan, record);
    }

    private static boolean isFormerPrimary(RejoinPlan plan, ShardRecord record) {
        return record.state() == ShardInfo.State.ACTIVE
                && record.descriptor().groupId().equals(plan.former().groupId());
    }

    private Optional<RejoinPlan> storedPlan() {
        Optional<UUID> group = request.plan().map(plan -> plan.former().groupId());
        return cluster.storedPlan()
                .filter(plan -> group.equals(Optional.of(plan.former().groupId())));
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        if (known.isPresent()
                || memo.read(Removing.class).isPresent()
                || storedPlan().isPresent()) {
            throw new AdminException(
                    AdminError.REFUSED, "the rejoin has begun to remove shard " + shard + ", and cannot be undone");
        }
        return new NextStep.Undone<>("shard " + shard + " is unchanged");
    }

    private void requireAsConfirmed(RejoinPlan plan) {
        try {
            request.confirmed()
                    .orElseThrow()
                    .requireUnchanged(admin.typed().leader(shard), plan.saved().place());
        } catch (RejoinException e) {
            throw e.asAdminException();
        }
    }

    private RejoinPlan passGate(RejoinPlan plan) {
        try {
            return cluster.gate().pass(plan, request.confirmed().orElseThrow());
        } catch (RejoinException e) {
            throw e.asAdminException();
        }
    }

    private void remove(RejoinPlan wanted) {
        RejoinPlan plan = passGate(wanted);
        memo.write(new Removing(true));
        requireAsConfirmed(plan);
        Optional<RejoinPlan> stored = cluster.ifSupported(
                RejoinModule.BEGIN,
                new RejoinModule.Begin(plan, request.confirmed().orElseThrow()));
        if (stored.isEmpty()) {
            warnings.accept(
                    "the leader of meta cannot record this rejoin; if it is interrupted, run 'quorate standby create "
                            + shard + "' with application " + plan.former().application() + ", engine "
                            + plan.former().consensus()
                            + " and the members "
                            + plan.former().peers().stream()
                                    .map(peer -> peer.id().node() + " (" + peer.role() + ")")
                                    .collect(Collectors.joining(", ")));
        }
        // After BEGIN this changes nothing, but it is answered only once the nodes have been told of the removal.
        calls.onMetadata(
                ShardOps.REMOVE,
                new ShardOps.Name(shard.value(), Optional.of(plan.former().groupId())));
        known = Optional.of(stored.orElse(plan));
    }

    private NextStep<Result> waitFor(ShardRecord record) {
        String nodes = record.descriptor().peers().stream()
                .map(peer -> peer.id().node())
                .filter(node -> !record.done().contains(node))
                .map(NodeId::value)
                .collect(Collectors.joining(", "));
        String verb = record.state() == ShardInfo.State.CREATING ? "open" : "delete";
        return new NextStep.Wait<>(
                "waiting for " + (nodes.isEmpty() ? "the members" : nodes) + " to " + verb + " shard " + shard,
                POLL_NANOS);
    }

    /** Returns those of the former members in a role that are still in the cluster. */
    private List<NodeRecord> remaining(RejoinPlan plan, Role role) {
        List<NodeRecord> nodes = calls.nodes(calls.deadline());
        return plan.nodes(role).stream()
                .flatMap(member -> nodes.stream().filter(node -> node.node().equals(member)))
                .toList();
    }

    /** If no voter remains, the cluster chooses one. */
    private void create(RejoinPlan plan) {
        List<NodeId> voters =
                remaining(plan, Role.VOTER).stream().map(NodeRecord::node).toList();
        admin.typed()
                .createStandby(
                        shard,
                        plan.former().application(),
                        voters,
                        Math.max(1, voters.size()),
                        plan.former().consensus());
    }

    private NextStep<Result> configure(RejoinPlan plan, ShardRecord standby) {
        List<Peer> members = standby.descriptor().peers();
        for (NodeRecord observer : remaining(plan, Role.OBSERVER)) {
            if (members.stream().noneMatch(peer -> peer.id().node().equals(observer.node()))) {
                return new NextStep.Act<>(
                        "adding the observer " + observer.node(),
                        () -> admin.addPeer(shard, observer.address(), Role.OBSERVER));
            }
        }
        return new NextStep.Act<>("finishing the rejoin of shard " + shard, () -> finish(plan, standby.descriptor()));
    }

    /** A witness needs a feature level that a standby gets only with its primary's log, so the metadata keeps its place. */
    private void finish(RejoinPlan plan, ShardDescriptor standby) {
        List<String> notes = new ArrayList<>();
        for (Vacancy place : plan.unfilled(standby.peers())) {
            boolean kept = cluster.ifSupported(
                            ShardOps.VACATE,
                            new ShardOps.Vacate(shard.value(), standby.generation(), plan.voters(), place))
                    .isPresent();
            notes.add("shard " + shard + " lacks its " + (place.role() == Role.WITNESS ? "witness " : "voter ")
                    + place.successor()
                    + "; once the standby follows, "
                    + (kept
                            ? "automatic failover or 'quorate repair' fills that place"
                            : "add it with 'quorate peers add'"));
        }
        plan.keptCopy()
                .ifPresent(copy -> notes.add("the successor may lack earlier entries, so the whole shard is kept;"
                        + " see 'quorate salvage read " + copy + "'"));
        notes.addAll(plan.advice());
        cluster.end(plan);
        result =
                Optional.of(Result.of(describe(shard, plan.saved(), plan.saved().place()), notes, plan.saved()));
    }
}
