package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.concurrent.ParallelSteps;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/** The shards that a starting node has not opened yet. Those that clients ask for are opened first. Thread-safe. */
final class OpeningOrder {
    private final Set<ShardId> unopened = ConcurrentHashMap.newKeySet();

    private volatile int expected;

    // Guarded by this.
    private final Set<ShardId> wanted = new LinkedHashSet<>();
    private final Map<ShardId, ParallelSteps.Step> waiting = new LinkedHashMap<>();

    /** Notes a stored shard, before the node's port opens. */
    void expect(ShardId shard) {
        unopened.add(shard);
        expected = unopened.size();
    }

    /** Returns how many shards the start has found. */
    int expected() {
        return expected;
    }

    /** Returns true if the start may still open the shard, and then lets it go ahead of the others. */
    boolean want(ShardId shard) {
        if (!unopened.contains(shard)) {
            return false;
        }
        synchronized (this) {
            wanted.add(shard);
        }
        return true;
    }

    synchronized void add(ShardId shard, ParallelSteps.Step opening) {
        waiting.merge(shard, opening, (first, second) -> () -> {
            first.run();
            second.run();
        });
    }

    /** Runs all openings, as {@link ParallelSteps#run} does. That ends the start. */
    void openAll(ThreadFactory factory, int threads) throws IOException {
        try {
            ParallelSteps.run(factory, threads, Collections.nCopies(count(), () -> next().run()));
        } finally {
            unopened.clear();
        }
    }

    private synchronized int count() {
        return waiting.size();
    }

    private synchronized ParallelSteps.Step next() {
        for (Iterator<ShardId> first = wanted.iterator(); first.hasNext(); ) {
            ParallelSteps.Step opening = waiting.remove(first.next());
            first.remove();
            if (opening != null) {
                return opening;
            }
        }
        return waiting.remove(waiting.keySet().iterator().next());
    }
}
