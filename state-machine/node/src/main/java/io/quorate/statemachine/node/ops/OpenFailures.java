package io.quorate.statemachine.node.ops;

import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Why shards could not be opened on this node. The caller that hears of the failure is usually the metadata leader, so the node keeps
 * the reason for the operator. A reason expires once no caller repeats the attempt. Thread-safe.
 */
final class OpenFailures {
    static final Duration KEPT = Duration.ofMinutes(1);

    private record Failure(String reason, long atNanos) {}

    private final Map<ShardId, Failure> failures = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    OpenFailures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void failed(ShardId shard, String reason) {
        expire();
        failures.put(shard, new Failure(reason, nanoTime.getAsLong()));
    }

    /** The shard was opened or removed. */
    void clear(ShardId shard) {
        failures.remove(shard);
    }

    /** The reasons that have not expired, by shard. */
    Map<ShardId, String> current() {
        expire();
        Map<ShardId, String> reasons = new TreeMap<>();
        failures.forEach((shard, failure) -> reasons.put(shard, failure.reason()));
        return reasons;
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        failures.values().removeIf(failure -> now - failure.atNanos() > KEPT.toNanos());
    }
}
