package io.quorate.failover.recovery;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** How a shard of any engine would be rebuilt from the intact parts of its damaged replicas. */
public final class SalvagePlan {
    private final NodeId source;
    private final long leftOutEntries;
    private final List<String> warnings;
    private final boolean beginsGeneration;
    private final Supplier<Optional<String>> steps;

    SalvagePlan(ShardRebuild rebuild, ShardId shard) {
        ShardRebuild.Plan plan = rebuild.plan(shard);
        this.source = plan.shard().shard().peers().get(0).id().node();
        this.leftOutEntries = plan.leftOut();
        this.warnings = List.copyOf(plan.shard().warnings());
        this.beginsGeneration = true;
        this.steps = () ->
                Optional.ofNullable(rebuild.run(plan).failures().get(shard)).map(why -> why + "; repeat this");
    }

    SalvagePlan(GossipRebuild rebuild, ShardId shard) {
        GossipRebuild.Plan plan = rebuild.plan(shard);
        this.source = plan.source().id().node();
        this.leftOutEntries = plan.leftOut();
        this.warnings = List.copyOf(plan.warnings());
        this.beginsGeneration = false;
        this.steps = () -> rebuild.run(plan).map(why -> why + "; run 'quorate repair'");
    }

    /** Returns the node from whose state the shard continues. */
    public NodeId source() {
        return source;
    }

    /** Returns how many entries at the end of the log are left out, because no replica can read the first of them. */
    public long leftOutEntries() {
        return leftOutEntries;
    }

    public List<String> warnings() {
        return warnings;
    }

    /** Returns whether the shard continues in a new generation. A gossip shard keeps its own. */
    public boolean beginsGeneration() {
        return beginsGeneration;
    }

    /** Rebuilds the shard, and blocks until it serves. Returns what is not done, if anything. */
    public Optional<String> run() {
        return steps.get();
    }
}
