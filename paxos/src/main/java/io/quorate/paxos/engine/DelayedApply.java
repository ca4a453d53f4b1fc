package io.quorate.paxos.engine;

/**
 * Decides when a replica hands its chosen entries to the application. A busy follower collects them for a moment, which saves a wake-up
 * and a write to the store for each entry. Owned by the event loop.
 */
final class DelayedApply {
    /** A batch of this size gains nothing from more entries. */
    private static final int LARGE_BYTES = 256 << 10;

    /** A caller that has waited for this replica is likely to do so again, so nothing is delayed for this many delays. */
    private static final int SUSPENDED_DELAYS = 10;

    private final long delayMillis;
    private final long maxBytes;
    private final Runnable apply;
    private boolean holding;
    private long heldBytes;
    private long dueAt = Long.MIN_VALUE;
    private long suspendedUntil = Long.MIN_VALUE;

    /** @param windowBytes how far the core delivers ahead of the application; held entries must not fill that */
    DelayedApply(long delayMillis, int windowBytes, Runnable apply) {
        this.delayMillis = delayMillis;
        this.maxBytes = Math.min(LARGE_BYTES, windowBytes / 4);
        this.apply = apply;
    }

    void delivered(int bytes) {
        holding = true;
        heldBytes += bytes;
    }

    void suspend(long now) {
        suspendedUntil = now + SUSPENDED_DELAYS * delayMillis;
    }

    /** Hands over the held entries if they are due. */
    void advance(long now, boolean mayDelay) {
        if (holding && (!mayDelay || now >= dueAt || now < suspendedUntil || heldBytes >= maxBytes)) {
            holding = false;
            heldBytes = 0;
            dueAt = now + delayMillis;
            apply.run();
        }
    }

    /** Returns true if entries wait, so that the replica needs a tick. */
    boolean isHolding() {
        return holding;
    }
}
