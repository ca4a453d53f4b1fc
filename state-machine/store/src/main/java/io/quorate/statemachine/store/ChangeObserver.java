package io.quorate.statemachine.store;

import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Hears of a transaction's changes, in the same way whatever the heap and the kind of store. */
public interface ChangeObserver {
    /** @param value empty for a deletion */
    void changed(Bytes key, Optional<Bytes> value);

    /** A range that is too long to list its keys was deleted, from its first existing key on. */
    void deletedRange(Bytes first, Optional<Bytes> to);
}
