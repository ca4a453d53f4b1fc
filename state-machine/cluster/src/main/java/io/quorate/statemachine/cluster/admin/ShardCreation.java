package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Creates a shard, waits until it has a leader, and lets its log begin with the newest version that all members have and the cluster's
 * feature level allows. Blocking.
 */
public final class ShardCreation {
    /** A majority has a leader before all members have opened the shard: so long the others are waited for. */
    private static final Duration STRAGGLERS = Duration.ofSeconds(5);

    /** The further wait for members whose nodes are up. */
    private static final Duration SLOW_MEMBERS = Duration.ofSeconds(15);

    private final ClusterCalls calls;
    private final VersionRaise versions;
    private final Consumer<String> progress;

    public ShardCreation(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.versions = new VersionRaise(calls);
        this.progress = progress;
    }

    /** As {@code TypedAdmin.createShard}. */
    public ShardRecord create(ShardOps.Create arguments) {
        ShardId shard = arguments.shard();
        long deadline = calls.deadline();
        ShardRecord created = reserve(arguments, deadline);
        boolean exists = created.state() == ShardInfo.State.ACTIVE;
        progress.accept("shard " + shard + (exists ? " exists already" : " is being created"));
        ShardDescriptor founded = created.descriptor();
        if (founded.consensus().isMultiMaster()) {
            awaitReplicas(founded, exists, calls.afterProgress(deadline));
            return created;
        }
        ReplicaStatus leader = calls.eventually(
                calls.afterProgress(deadline), "leader of shard " + shard, () -> calls.locateLeader(founded));
        boolean unused = leader.appliedLsn() == 0;
        if (arguments.initial()) {
            beginAtNewestVersion(founded, true, deadline);
        } else if (!arguments.standby()
                && (!exists || unused)) { // what serves already is raised by who says so: there is no way back
            beginAtNewestVersion(founded, false, deadline);
        }
        return created;
    }

    /** A shard without a leader serves as soon as one replica does. All members of a new one have just answered, so it waits for all. */
    private void awaitReplicas(ShardDescriptor shard, boolean exists, long deadline) {
        calls.awaitLeaderOrMaster(shard.shard(), deadline);
        for (Peer peer : exists ? List.<Peer>of() : shard.peers()) {
            calls.eventually(
                    calls.afterProgress(deadline),
                    "shard " + shard.shard() + " on " + peer.id().node(),
                    () -> calls.replicaOn(shard.shard(), peer)
                            .filter(ReplicaStatus::knowsMembers)
                            .orElseThrow(() -> new AdminException(
                                    "BEHIND", "node " + peer.id().node() + " has not opened shard " + shard.shard())));
        }
    }

    /** Writes the shard's record and returns it. Its members must pass the {@link EngineChecks} first. */
    public ShardRecord reserve(ShardOps.Create arguments, long deadline) {
        Optional<ShardDescriptor> planned = plan(arguments, deadline);
        planned.ifPresent(shard -> new EngineChecks(calls).checkMembers(shard, deadline));
        // Placement could choose other nodes the second time.
        List<NodeId> nodes = planned.map(shard ->
                        shard.peers().stream().map(peer -> peer.id().node()).toList())
                .orElse(arguments.nodes());
        return calls.onMetadata(ShardOps.CREATE, arguments.on(nodes, false), deadline)
                .record();
    }

    /** Returns the shard that would be created, if its members need a check; empty for a shard that exists. */
    public Optional<ShardDescriptor> plan(ShardOps.Create arguments, long deadline) {
        Consensus consensus = arguments.engine();
        if (consensus.equals(Consensus.RAFT)) {
            boolean custom = !EngineChecks.isBuiltIn(arguments.application());
            return custom ? dryRun(arguments, deadline) : Optional.empty();
        }
        // The leader checks the level too, but may not have applied its log yet.
        calls.eventually(deadline, "the cluster's feature level", () -> {
            ReplicaStatus leader = calls.locateLeader(MetadataShard.ID, List.of());
            String address = leader.address();
            if (leader.versions().orElseThrow().featureLevel() < VersionSupport.ENGINES) {
                // After this read, a leader that has just restarted has applied any raise.
                calls.call(address, NodeOps.LIST, EMPTY);
                leader = calls.locateLeader(MetadataShard.ID, List.of());
            }
            MetadataShard.checkAllows(leader.versions().orElseThrow().featureLevel(), consensus);
            return leader;
        });
        return dryRun(arguments, deadline);
    }

    private Optional<ShardDescriptor> dryRun(ShardOps.Create arguments, long deadline) {
        ShardOps.Created reply = calls.onMetadata(ShardOps.CREATE, arguments.on(arguments.nodes(), true), deadline);
        return reply.planned() ? Optional.of(reply.record().descriptor()) : Optional.empty();
    }

    /** The log begins with the oldest version that its members may have; where all answer, it goes on with the newest. */
    private void beginAtNewestVersion(ShardDescriptor founded, boolean needsAll, long deadline) {
        ShardId shard = founded.shard();
        Versions survey = versions.survey(shard);
        if (!isWhole(survey)) {
            progress.accept("shard " + shard + " waits for members that have not opened it yet");
            survey = Attempts.settled(
                    System.nanoTime() + STRAGGLERS.toNanos(),
                    "members of shard " + shard,
                    () -> versions.survey(shard),
                    ShardCreation::isWhole);
        }
        if (!isWhole(survey) && founded.peers().stream().allMatch(this::isUp)) {
            progress.accept("shard " + shard + " waits longer, because all of its nodes are up");
            survey = Attempts.settled(
                    Math.min(calls.afterProgress(deadline), System.nanoTime() + SLOW_MEMBERS.toNanos()),
                    "members of shard " + shard,
                    () -> versions.survey(shard),
                    ShardCreation::isWhole);
        }
        if (needsAll && !isWhole(survey)) {
            throw new AdminException("BEHIND", "shard " + shard + " waits for its members " + survey.silent());
        }
        boolean older = !survey.newest().equals(survey.versions());
        if (older && isWhole(survey)) {
            versions.run(shard, OptionalInt.empty(), false);
        } else if (older) {
            progress.accept(
                    "shard " + shard + " begins with an older version, since not all of its members answer yet; "
                            + (deferRaise(founded)
                                    ? "the cluster raises it as soon as they do"
                                    : "raise it with 'quorate shards upgrade'"));
        }
    }

    /** Leaves the raise to the metadata's leader, and returns whether that has taken it. */
    private boolean deferRaise(ShardDescriptor shard) {
        try {
            Upgrade plan = versions.run(shard.shard(), OptionalInt.empty(), true);
            calls.onMetadata(
                    LogOps.DEFER_RAISE,
                    new LogOps.DeferredRaise(shard.shard(), shard.chunkGroupId(), plan.before(), plan.wanted()));
            return true;
        } catch (AdminException e) {
            return false; // The shard exists, so its creation must not fail, and the caller names the other way.
        }
    }

    private boolean isUp(Peer member) {
        try {
            calls.call(member, NodeOps.HELLO, EMPTY, ClusterCalls.STEP);
            return true;
        } catch (AdminException silent) {
            return false;
        }
    }

    private static boolean isWhole(Versions survey) {
        return survey.silent().isEmpty();
    }
}
