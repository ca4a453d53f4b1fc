package io.quorate.failover.rejoin;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Saves what only a former primary has, removes it, and recreates it as a standby with the same engine and members. The removal is the
 * point of no return. From there on, each step follows from the stored {@link RejoinPlan} and the shard's record. Blocking; owned by one
 * thread.
 */
public final class StandbyRejoin implements Procedure<RejoinPlan.Saved> {
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final ShardId shard;
    private final RejoinFile file;
    private final boolean dropFiles;
    private final RejoinListener listener;

    /** Kept once it is known, because it never changes, and a metadata leader of release 0.3 cannot store it. */
    private Optional<RejoinPlan> known = Optional.empty();

    private boolean finished;

    /**
     * @param file where to save the entries; it is not used if an earlier rejoin has saved them and removed the shard
     * @param dropFiles whether the shard's striped files may be given up
     */
    public StandbyRejoin(ClusterAdmin admin, ShardId shard, Path file, boolean dropFiles, RejoinListener listener) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.shard = shard;
        this.file = new RejoinFile(file);
        this.dropFiles = dropFiles;
        this.listener = listener;
    }

    /** Takes all steps in the calling thread. The admin's timeout limits each wait. */
    public RejoinPlan.Saved run() {
        while (true) {
            NextStep<RejoinPlan.Saved> step = next(System.nanoTime());
            if (step instanceof NextStep.Done<RejoinPlan.Saved> done) {
                return done.result();
            } else if (step instanceof NextStep.Act<RejoinPlan.Saved> act) {
                if (!act.progress().isEmpty()) {
                    listener.progress(act.progress());
                }
                act.change().run();
            } else if (step instanceof NextStep.Wait<RejoinPlan.Saved> wait) {
                listener.progress(wait.progress());
                awaitChangeOf(wait);
            } else if (step instanceof NextStep.Undone<RejoinPlan.Saved> undone) {
                throw new IllegalStateException("undone without an abort: " + undone.message());
            } else {
                throw new AssertionError("unhandled: " + step);
            }
        }
    }

    private void awaitChangeOf(NextStep.Wait<RejoinPlan.Saved> wait) {
        String what = "the rejoin of shard " + shard;
        if (Attempts.settled(calls.deadline(), what, () -> next(System.nanoTime()), step -> !step.equals(wait))
                .equals(wait)) {
            throw new AdminException(
                    "BEHIND",
                    what + " is still " + wait.progress()
                            + "; start the nodes that are down, or remove lost ones with 'quorate nodes remove'");
        }
    }

    @Override
    public NextStep<RejoinPlan.Saved> next(long nowNanos) {
        if (finished) {
            return new NextStep.Done<>(known.orElseThrow().saved());
        }
        if (plan().isEmpty()) {
            FormerPrimary former = new FormerPrimary(admin, shard, dropFiles, listener);
            if (record().filter(ShardRecord::split).isPresent()) {
                throw new RejoinException(
                        RejoinException.Reason.REFUSED,
                        "shard " + shard + " was split, so no standby can take its name");
            }
            return new NextStep.Act<>("", () -> remove(former));
        }
        RejoinPlan plan = known.orElseThrow();
        Optional<ShardRecord> found = record();
        if (found.isEmpty()) {
            return new NextStep.Act<>("", () -> create(plan));
        }
        ShardRecord record = found.get();
        if (record.state() != ShardInfo.State.ACTIVE) {
            return waitFor(record);
        }
        if (!isStandbyOf(plan, record.descriptor())) {
            return new NextStep.Act<>("", () -> forget(plan));
        }
        return configure(plan, record);
    }

    @Override
    public NextStep<RejoinPlan.Saved> nextOfAbort(long nowNanos) {
        if (plan().isPresent()) {
            throw new AdminException(
                    "REFUSED", "the rejoin has removed shard " + shard + ", and cannot be undone; repeat it to finish");
        }
        return new NextStep.Undone<>("shard " + shard + " is unchanged");
    }

    private Optional<RejoinPlan> plan() {
        known = known.or(
                () -> ifSupported(RejoinModule.PLAN, new LogOps.Of(shard)).flatMap(RejoinModule.Stored::plan));
        return known;
    }

    private Optional<ShardRecord> record() {
        return calls.onMetadata(ShardOps.LIST, new ShardOps.Find(Optional.of(shard.value()))).shards().stream()
                .filter(record -> record.descriptor().shard().equals(shard))
                .findAny();
    }

    /** Returns nothing if the metadata leader runs an earlier release, or is embedded without failover. */
    private <Q, R> Optional<R> ifSupported(AdminOperation<Q, R> operation, Q request) {
        try {
            return Optional.of(calls.onMetadata(operation, request));
        } catch (AdminException e) {
            if (!e.error().equals("UNKNOWN_OPERATION")) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void remove(FormerPrimary former) {
        RejoinPlan plan =
                former.save(file, () -> record().map(ShardRecord::declared).orElse(DeclaredVoters.NONE));
        Optional<RejoinPlan> stored = ifSupported(RejoinModule.BEGIN, plan);
        if (stored.isEmpty()) {
            listener.note(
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

    private NextStep<RejoinPlan.Saved> waitFor(ShardRecord record) {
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

    /** An operator may have created the shard by hand, or used the standby for so long that it was promoted. */
    private boolean isStandbyOf(RejoinPlan plan, ShardDescriptor present) {
        if (present.groupId().equals(plan.former().groupId())
                || !present.standby()
                || !present.application().equals(plan.former().application())) {
            return false;
        }
        ReplicaStatus leader = admin.typed().leader(shard);
        return leader.isStandby() && leader.fork().isEmpty();
    }

    /** Ends a plan that no longer applies, so that the next step judges the present shard. */
    private void forget(RejoinPlan plan) {
        end(plan);
        known = Optional.empty();
        listener.note(
                "an unfinished rejoin of shard " + shard + " is ended, because the shard was created or promoted since;"
                        + " its entries are in " + plan.saved().file());
    }

    private NextStep<RejoinPlan.Saved> configure(RejoinPlan plan, ShardRecord standby) {
        List<Peer> members = standby.descriptor().peers();
        for (NodeRecord observer : remaining(plan, Role.OBSERVER)) {
            if (members.stream().noneMatch(peer -> peer.id().node().equals(observer.node()))) {
                return new NextStep.Act<>("", () -> admin.addPeer(shard, observer.address(), Role.OBSERVER));
            }
        }
        return new NextStep.Act<>("", () -> finish(plan, standby.descriptor()));
    }

    /** A witness needs a feature level that a standby gets only with its primary's log, so the metadata keeps its place. */
    private void finish(RejoinPlan plan, ShardDescriptor standby) {
        for (Vacancy place : plan.unfilled(standby.peers())) {
            boolean kept = ifSupported(
                            ShardOps.VACATE,
                            new ShardOps.Vacate(shard.value(), standby.generation(), plan.voters(), place))
                    .isPresent();
            listener.note("shard " + shard + " lacks its " + (place.role() == Role.WITNESS ? "witness " : "voter ")
                    + place.successor()
                    + "; once the standby follows, "
                    + (kept
                            ? "automatic failover or 'quorate repair' fills that place"
                            : "add it with 'quorate peers add'"));
        }
        plan.advice().forEach(listener::note);
        end(plan);
        finished = true;
    }

    private void end(RejoinPlan plan) {
        ifSupported(RejoinModule.END, new RejoinModule.End(shard, plan.former().groupId()));
    }
}
