package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionRange;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Raises the versions of a shard's log. The feature level of the cluster's metadata is the cluster's: every node has to have it, also who is no
 * member of that shard. Blocking.
 */
public final class VersionRaise {
    private final ClusterCalls calls;
    private final Consumer<String> progress;

    public VersionRaise(ClusterCalls calls) {
        this(calls, line -> {});
    }

    public VersionRaise(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.progress = progress;
    }

    /** As {@code TypedAdmin.surveyVersions}. */
    public Versions survey(ShardId shard) {
        return calls.onLeader(LogOps.VERSIONS, new LogOps.Of(shard));
    }

    /** As {@code TypedAdmin.upgradeShard}. */
    public Upgrade run(ShardId shard, OptionalInt applyVersion, boolean dryRun) {
        if (!shard.equals(MetadataShard.ID)) {
            Upgrade upgrade = ask(shard, Optional.empty(), applyVersion, dryRun);
            return dryRun || upgrade.wanted().applyVersion() == 1 ? upgrade : finish(shard, upgrade);
        }
        return raiseCluster(Optional.of(survey(shard).newest().featureLevel()), applyVersion, dryRun);
    }

    /**
     * Raises the cluster's level without its operator, and therefore only to the newest level of release 0.4, or to one that it has had.
     *
     * @param ofShards the highest level among the shards. Above that of release 0.4, they cannot have it before their cluster
     */
    public void raiseClusterAutomatically(int ofShards) {
        Optional<Integer> former = Optional.of(ofShards).filter(level -> level > VersionSupport.OWNERSHIP);
        raiseCluster(former, OptionalInt.empty(), false);
    }

    /** @param named if empty, the leader chooses a level that does not need the operator's decision */
    private Upgrade raiseCluster(Optional<Integer> named, OptionalInt applyVersion, boolean dryRun) {
        ShardId shard = MetadataShard.ID;
        Upgrade plan = ask(shard, named, applyVersion, true);
        int level = plan.wanted().featureLevel();
        boolean rises = level > plan.before().featureLevel();
        if (dryRun) {
            List<String> objections = new ArrayList<>(plan.objections());
            if (rises) {
                objections(level, calls.deadline()).forEach(objection -> objections.add(objection.text()));
            }
            return new Upgrade(plan.before(), plan.wanted(), objections, plan.lsn(), plan.raised());
        }
        if (rises) {
            long deadline = calls.deadline();
            calls.eventually(deadline, "the feature levels of all nodes", () -> requireLevel(level, deadline));
        }
        return ask(shard, Optional.of(level), applyVersion, false);
    }

    private record Objection(String text, boolean mayPass) {}

    private List<Objection> objections(int level, long deadline) {
        return calls.nodes(deadline).stream()
                .flatMap(node -> objection(node, level).stream())
                .toList();
    }

    private int requireLevel(int level, long deadline) {
        List<Objection> objections = objections(level, deadline);
        if (objections.isEmpty()) {
            return level;
        }
        throw new AdminException(
                objections.stream().allMatch(Objection::mayPass) ? AdminError.UNREACHABLE : AdminError.REFUSED,
                "the cluster was not raised to feature level " + level + ": "
                        + objections.stream().map(Objection::text).collect(Collectors.joining("; ")));
    }

    /** Raises a shard other than the metadata's, and leaves the checkpoints to {@link #finish}. */
    Upgrade raise(ShardId shard, int applyVersion) {
        return ask(shard, Optional.empty(), OptionalInt.of(applyVersion), false);
    }

    Upgrade finish(ShardId shard, Upgrade raise) {
        List<VersionNeed> needs = new UpgradeCheckpoints(calls, shard, progress).finish(raise);
        return new Upgrade(raise.before(), raise.wanted(), raise.objections(), raise.lsn(), raise.raised(), needs);
    }

    private Upgrade ask(ShardId shard, Optional<Integer> level, OptionalInt applyVersion, boolean dryRun) {
        Optional<Integer> version = applyVersion.stream().boxed().findFirst();
        return calls.onLeader(LogOps.RAISE, new LogOps.Raise(shard, level, version, Optional.of(dryRun)));
    }

    private Optional<Objection> objection(NodeRecord record, int level) {
        try {
            VersionRange levels =
                    calls.call(record.as(Role.VOTER), NodeOps.HELLO, EMPTY).featureLevels();
            return levels.contains(level)
                    ? Optional.empty()
                    : Optional.of(new Objection(
                            "node " + record.node() + " has feature levels " + levels
                                    + "; restart it with a build that has " + level,
                            false));
        } catch (AdminException silent) {
            return Optional.of(new Objection(
                    "node " + record.node() + " does not say what it has (" + silent.getMessage()
                            + "); if it will not return, remove it with 'quorate nodes remove " + record.node() + "'",
                    Attempts.mayPass(silent)));
        }
    }
}
