package io.quorate.failover.operations.handover;

import io.quorate.failover.operations.handover.ModelShard.Guard;
import io.quorate.failover.operations.handover.ModelShard.Slot;
import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.topology.ShardId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The clients of one shard and of all its successors, and the rules that must hold for what they were told. */
final class SafetyRules {
    /** What a violation reports. */
    enum Rule {
        NO_SILENT_LOSS,
        ONE_WRITABLE_SIDE,
        HEALTHY_MEANS_HEALTHY,
        LAST_COPY_IS_KEPT,
        THERE_IS_A_WAY_ON,
        /** A shard has one running operation, and only that operation's last runner records anything. */
        ONE_RUNNER,
        /** An operation that fails does not deny its changes. */
        TRUE_OUTCOME;

        void check(boolean holds, Supplier<String> violation) {
            if (!holds) {
                throw new AssertionError(this + ": " + violation.get());
            }
        }
    }

    final ShardId origin;
    boolean hasArchive;
    boolean hasStandby;
    boolean hasArbiter;

    private final ModelWorld world;
    private final String prefixes;
    private final List<String> acknowledged = new ArrayList<>();

    /** The keys begin with one of the given letters. */
    SafetyRules(ModelWorld world, ShardId origin, String prefixes) {
        this.world = world;
        this.origin = origin;
        this.prefixes = prefixes;
    }

    private List<ModelShard> family() {
        List<ModelShard> shards = world.shards();
        shards.removeIf(shard -> !shard.id.value().startsWith(origin.value()));
        return shards;
    }

    boolean takesWrites() {
        return family().stream().anyMatch(ModelShard::isWritable);
    }

    /** A client may know any route, so it finds every shard that takes its key. */
    void write() {
        String key = prefixes.charAt(world.random.nextInt(prefixes.length())) + "" + acknowledged.size();
        for (ModelShard shard : family()) {
            if (shard.isWritable() && shard.owns(key)) {
                shard.write(key);
                acknowledged.add(key);
                return;
            }
        }
    }

    /** Checks the rules that hold at every moment. */
    void checkAlways() {
        List<ModelShard> family = family();
        for (String key : acknowledged) {
            int copies = 0;
            int writable = 0;
            boolean readable = true;
            for (ModelShard shard : family) {
                boolean has = shard.rows.contains(key);
                copies += has && shard.state == State.ACTIVE ? 1 : 0;
                if (shard.isWritable() && shard.owns(key)) {
                    writable++;
                    readable &= has;
                }
            }
            Rule.LAST_COPY_IS_KEPT.check(copies > 0, () -> "no shard keeps " + key);
            Rule.ONE_WRITABLE_SIDE.check(writable <= 1, () -> "two shards take writes of " + key);
            Rule.NO_SILENT_LOSS.check(readable, () -> "the shard that serves " + key + " lacks it");
        }
    }

    /** Checks what a status without findings promises, once nothing is under way. */
    void checkHealthy() {
        List<ModelShard> writable =
                family().stream().filter(ModelShard::isWritable).toList();
        for (String key : acknowledged) {
            ShardId routed = world.home
                    .routes
                    .get("r")
                    .shardOf(key.getBytes(StandardCharsets.UTF_8))
                    .orElseThrow();
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    writable.stream().anyMatch(shard -> shard.id.equals(routed) && shard.owns(key)),
                    () -> "the route sends " + key + " to " + routed + ", which takes no writes of it");
        }
        for (ModelShard shard : family()) {
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    shard.id.equals(origin) || shard.isWritable(), () -> "an aborted split has left " + shard.id);
        }
        for (ModelShard shard : writable) {
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    !hasArchive || shard.slots.values().stream().anyMatch(Slot::isArchive),
                    () -> shard.id + " has lost its archive");
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    !hasArbiter || shard.guard == Guard.LEASED, () -> shard.id + " has lost its arbiter");
            Slot slot = shard.slots.get(ModelWorld.STANDBY);
            Rule.HEALTHY_MEANS_HEALTHY.check(
                    !hasStandby
                            || slot != null
                                    && world.receiverOf(shard, slot)
                                            .orElseThrow()
                                            .entries
                                            .equals(shard.entries),
                    () -> shard.id + " has no standby with the same log");
        }
    }
}
