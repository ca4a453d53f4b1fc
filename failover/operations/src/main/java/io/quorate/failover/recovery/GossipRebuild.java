package io.quorate.failover.recovery;

import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.CombinableLog.Reach;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Brings back a gossip shard that has no undamaged replica. One replica gets a log that is combined from the intact parts of all, and a
 * repair refills the others from it. Every damaged replica stays set aside. Calls block.
 */
public final class GossipRebuild {
    /**
     * What a rebuild would do.
     *
     * @param others the addresses of the other damaged replicas
     * @param leftOut the number of known writes that no replica can read, or that depend on such a write
     */
    public record Plan(ShardDescriptor shard, Peer source, List<String> others, long leftOut, List<String> warnings) {}

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Consumer<String> progress;

    /** Uses an admin, which the caller closes. */
    public GossipRebuild(ClusterAdmin admin, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.progress = progress;
    }

    /** Reads all replicas of a shard, and changes nothing. */
    public Plan plan(ShardId name) {
        ShardDescriptor shard = admin.find(name);
        List<String> warnings = new ArrayList<>();
        Map<Peer, Reach> alone = new LinkedHashMap<>();
        for (Peer member : roster(shard).peers()) {
            if (answers(member, name, warnings)) {
                progress.accept("reading what node " + member.id().node() + " has of shard " + name);
                combine(shard, member, List.of(), Optional.empty()).ifPresent(reach -> alone.put(member, reach));
            }
        }
        Peer source = alone.keySet().stream()
                .max(Comparator.comparingLong(member -> alone.get(member).writes()))
                .orElseThrow(() -> new AdminException(
                        AdminError.REFUSED, "no node that answers has a damaged replica of shard " + name));
        alone.forEach((member, reach) -> {
            if (reach.cut()) {
                warnings.add("the end of the log on " + member.id().node()
                        + " is unreadable; writes that only it had are lost");
            }
        });
        List<String> others = alone.keySet().stream()
                .filter(member -> !member.equals(source))
                .map(Peer::address)
                .toList();
        Reach together = combine(shard, source, others, Optional.empty()).orElseThrow(() -> changed(name));
        long known = alone.values().stream().mapToLong(Reach::known).reduce(together.known(), Math::max);
        return new Plan(shard, source, others, known - together.writes(), List.copyOf(warnings));
    }

    /** Returns true if the member answers, and fails if its replica serves. */
    private boolean answers(Peer member, ShardId name, List<String> warnings) {
        NodeStatus status;
        try {
            status = Attempts.unlessAbsent(
                    "node " + member.id().node(),
                    () -> calls.call(member, StatusRequest.STATUS, StatusRequest.of(name)));
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            warnings.add(
                    member.id().node() + " does not answer, so its replica is not read; start it first if you can");
            return false;
        }
        if (status.replica(name).flatMap(ReplicaStatus::role).isPresent()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the replica of shard " + name + " on " + member.id().node()
                            + (status.damaged().containsKey(name.value())
                                    ? " is damaged, but its running state may be the best copy; run 'quorate snapshot take "
                                            + name + "', restart that node, and repeat this"
                                    : " works; run 'quorate repair'"));
        }
        return status.peer().equals(member.id());
    }

    /** Carries out a plan, and returns what is left for {@code quorate repair}. */
    public Optional<String> run(Plan confirmed) {
        ShardId name = confirmed.shard().shard();
        if (!plan(name).equals(confirmed)) {
            throw changed(name);
        }
        progress.accept("combining the logs on " + confirmed.source().id().node());
        combine(confirmed.shard(), confirmed.source(), confirmed.others(), Optional.of(renew(confirmed)))
                .orElseThrow(() -> changed(name));
        ClusterRepair repair = new ClusterRepair(admin, progress);
        return repair.plan(task -> task.shard().equals(Optional.of(name))).stream()
                .map(repair::run)
                .filter(result -> !result.repaired())
                .map(result -> result.task().subject() + ": " + result.detail())
                .reduce((first, second) -> first + "; " + second);
    }

    /** Gives the source a new origin, so that it never continues sequence numbers of which a silent member may have more. */
    private ReplicaRoster renew(Plan plan) {
        ShardDescriptor shard = plan.shard();
        ReplicaRoster before = roster(shard);
        if (!before.joined().containsKey(plan.source())) {
            throw changed(shard.shard());
        }
        MemberOps.Edit edit = new MemberOps.Edit(
                Optional.of(plan.source()),
                Optional.of(plan.source().id().node()),
                Optional.empty(),
                Optional.of(before.version()));
        MemberOps.Change change = new MemberOps.Change(
                shard.shard(), shard.generation().value(), edit, Optional.empty(), false, Optional.of(false));
        return calls.onMetadata(MemberOps.CHANGE_ROSTER, change).roster();
    }

    private ReplicaRoster roster(ShardDescriptor shard) {
        MemberOps.Change read = new MemberOps.Change(
                shard.shard(), shard.generation().value(), MemberOps.Edit.NONE, Optional.empty(), false);
        return calls.onMetadata(MemberOps.CHANGE_ROSTER, read).roster();
    }

    private Optional<Reach> combine(
            ShardDescriptor shard, Peer member, List<String> others, Optional<ReplicaRoster> roster) {
        RecoveryProtocol.Combining request =
                new RecoveryProtocol.Combining(shard, others, roster, Optional.of(member.id()));
        return calls.call(member, RecoveryProtocol.COMBINE, request, AdminProtocol.MOST_TIMEOUT)
                .reach();
    }

    private static AdminException changed(ShardId name) {
        return new AdminException(
                AdminError.PLAN_CHANGED, "shard " + name + " has changed since the plan was made; repeat this");
    }
}
