package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The rows of a replica's state, ordered by key as unsigned bytes. */
public interface KeyView {
    /** Returns a row's value. */
    Optional<Bytes> get(Bytes key);

    /** Visits rows from {@code from} to before {@code to}, or to the end, until the visitor returns false. */
    void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor);
}
