package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.EventKey;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Keeps the events of one routing key from other consumers during a lease or a pause, and counts the failures of its first event. No timer ends
 * it: the next claim finds that its time has passed, and counts an unsettled lease as a failure then.
 *
 * @param freeAtMillis in cluster time. For a lease, it includes the pause that follows its expiry
 * @param lease the revision of the claim, or 0 if there is no lease
 * @param open the events of the lease that are not settled yet
 */
record KeyHold(long freeAtMillis, long lease, int maxAttempts, List<Position> open, Optional<Failures> failures) {
    static final TupleCodec<KeyHold> CODEC = Codecs.NEWEST.of(KeyHold.class);

    private static final long FIRST_PAUSE_MILLIS = 1000;
    private static final long MAX_PAUSE_MILLIS = 300_000;

    /** An event within its routing key. */
    record Position(long revision, int position) {
        static Position of(EventKey event) {
            return new Position(event.revision(), event.position());
        }
    }

    record Failures(Position event, int count) {}

    static Optional<KeyHold> of(StoredOutbox outbox, String routingKey, StateView view) {
        return view.get(outbox.holdKey(routingKey)).map(CODEC::decode);
    }

    /**
     * Returns the pause after a number of failures. Its last quarter is random, so that the keys which have failed together with an event that
     * kills its consumer come again without that event.
     */
    static long pauseMillis(int failures, RandomGenerator random) {
        long full = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(failures - 1, 20));
        return full - Long.remainderUnsigned(random.nextLong(), full / 4);
    }

    boolean isOf(long otherLease) {
        return lease != 0 && lease == otherLease;
    }

    /** Returns the failures of an event before the present lease. */
    int earlierFailures(Position event) {
        return failures.filter(it -> it.event().equals(event))
                .map(Failures::count)
                .orElse(0);
    }

    /** Returns the failures of the key's first event once this hold has run out. */
    int failuresAfterExpiry(Position first) {
        return earlierFailures(first) + (open.contains(first) ? 1 : 0);
    }
}
