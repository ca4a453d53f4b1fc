package io.quorate.paxos.engine;

import java.util.concurrent.atomic.AtomicLong;

/** Sums the bytes of the entries that a node's replicas keep in memory. Thread-safe. */
final class HeldMemory {
    private final long limitBytes;
    private final AtomicLong totalBytes = new AtomicLong();

    HeldMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Replaces one replica's part of the sum. */
    void changed(long beforeBytes, long afterBytes) {
        if (afterBytes != beforeBytes) {
            totalBytes.addAndGet(afterBytes - beforeBytes);
        }
    }

    boolean isScarce() {
        return totalBytes.get() > limitBytes;
    }
}
