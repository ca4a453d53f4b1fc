package io.quorate.statemachine.store;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * A fingerprint of what the application stored, to be compared between replicas at equal LSNs: SHA-256 over length and bytes of
 * every key and value of {@link Keyspace#USER}, in key order.
 *
 * @param position at which it was taken
 * @param sha256 64 hexadecimal digits
 * @param keys number of keys
 */
public record StateDigest(Position position, String sha256, long keys) {
    /** Reads the whole snapshot. */
    public static StateDigest of(StateSnapshot snapshot) {
        return of(snapshot, Keyspace.USER);
    }

    /** The same of another keyspace. */
    public static StateDigest of(StateSnapshot snapshot, Keyspace keyspace) {
        return of(snapshot, keyspace, (key, value) -> value);
    }

    /** The same of the part of each value that replicas must agree on. */
    public static StateDigest of(StateSnapshot snapshot, Keyspace keyspace, BinaryOperator<Bytes> comparedValues) {
        RowDigest digest = new RowDigest();
        long[] keys = {0};
        snapshot.uncachedView(keyspace).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            digest.add(key, comparedValues.apply(key, value));
            keys[0]++;
            return true;
        });
        return new StateDigest(snapshot.position(), digest.finish(), keys[0]);
    }
}
