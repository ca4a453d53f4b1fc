package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.peer.IdleReading;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Counts the time since a replica's last batch during which its group had a leader with a majority. The time between two contacts with
 * such a leader counts if it is short, and a longer gap does not count at all.
 *
 * <p>Invariant: the idle time is at most the real time since the last batch was stamped. Cluster time that continues from it therefore
 * never runs faster than real time, and no lease ends early. Thread-safe.
 */
final class IdleTime {
    /** Contacts are checked once a second, so they may be this much further apart than the engine's messages. */
    private static final long CHECK_NANOS = 1_000_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A reading for a batch that is not applied yet, and the counted time at which that batch's idle time began. */
    private record Early(IdleReading reading, long sinceNanos) {}

    private final LongSupplier nanoTime;
    private long longestGapNanos = 2 * CHECK_NANOS;
    private boolean inTouch;
    private long contactNanos;
    /** The time that was counted up to the last contact. */
    private long countedNanos;

    private long index = -1;
    private long loggedMillis;
    /** The counted time at the last batch. */
    private long sinceNanos;

    private Optional<Early> early = Optional.empty();
    private long gaps;

    IdleTime(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Notes that the group had a working leader some time ago. */
    synchronized void contact(Duration silence, Duration electionTimeout) {
        longestGapNanos = CHECK_NANOS + Math.max(CHECK_NANOS, electionTimeout.toNanos());
        contact(silence.toNanos());
    }

    /** Notes that the group has a working leader now. */
    synchronized void contact() {
        contact(0);
    }

    private void contact(long silenceNanos) {
        long now = nanoTime.getAsLong();
        long gap = now - silenceNanos - contactNanos;
        if (inTouch && gap <= longestGapNanos) {
            countedNanos += Math.max(0, gap);
            contactNanos += Math.max(0, gap);
        } else if (silenceNanos <= longestGapNanos - CHECK_NANOS) {
            // It continues from now, because the clock may have been read since the contact.
            inTouch = true;
            contactNanos = now;
            gaps++;
        }
    }

    /** Returns a clock that runs only while this replica is in touch. When contact is lost, it goes back to the last one. */
    synchronized long nanos() {
        long unconfirmed = nanoTime.getAsLong() - contactNanos;
        inTouch &= unconfirmed <= longestGapNanos;
        return inTouch ? countedNanos + unconfirmed : countedNanos;
    }

    synchronized boolean isInTouch() {
        nanos();
        return inTouch;
    }

    /** Returns how often contact has begun. Other members may have counted the time before that. */
    synchronized long gaps() {
        return gaps;
    }

    /** Begins to count at a batch or a checkpoint. */
    synchronized void reached(long atIndex, long clusterTimeMillis) {
        index = atIndex;
        loggedMillis = clusterTimeMillis;
        sinceNanos = nanos();
        if (early.isPresent() && early.get().reading().loggedMillis() <= loggedMillis) {
            Early due = early.get();
            if (isCurrent(due.reading())) {
                sinceNanos = Math.min(sinceNanos, due.sinceNanos());
            } else {
                early = Optional.empty();
            }
        }
    }

    /** Drops the idle time that was counted so far. */
    synchronized void reset() {
        sinceNanos = nanos();
    }

    /** Takes what another member or an earlier process has counted, now or when its batch is applied here. */
    synchronized void offer(IdleReading reading) {
        long since = nanos() - reading.idleMillis() * NANOS_PER_MILLI;
        if (isCurrent(reading)) {
            sinceNanos = Math.min(sinceNanos, since);
        }
        boolean better = early.isEmpty()
                || reading.loggedMillis() > early.get().reading().loggedMillis()
                || reading.loggedMillis() == early.get().reading().loggedMillis()
                        && since < early.get().sinceNanos();
        if (better) {
            early = Optional.of(new Early(reading, since));
        }
    }

    /** Batches on both sides of an outage can have the same time, so the index must show that the reading includes the last one. */
    private boolean isCurrent(IdleReading reading) {
        return reading.loggedMillis() == loggedMillis && reading.index() >= index;
    }

    /** Returns the cluster time at which a new leader continues; 0 before the first batch. */
    synchronized long clusterTimeMillis() {
        return loggedMillis == 0 ? 0 : loggedMillis + Math.max(0, nanos() - sinceNanos) / NANOS_PER_MILLI;
    }

    /**
     * Returns the idle time up to the last contact, or a reading for a later batch that this replica has not reached.
     *
     * @param appliedIndex an index up to which {@link #reached} was called for all batches
     */
    synchronized IdleReading reading(long appliedIndex) {
        return early.map(Early::reading)
                .filter(reading -> reading.loggedMillis() > loggedMillis)
                .orElseGet(() -> new IdleReading(
                        Math.max(index, appliedIndex),
                        loggedMillis,
                        Math.max(0, countedNanos - sinceNanos) / NANOS_PER_MILLI));
    }
}
