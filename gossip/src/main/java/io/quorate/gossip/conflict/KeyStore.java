package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;

/** Rows that change in atomic batches. {@link #get} must see the changes of the open batch; {@link #scan} need not. */
public interface KeyStore extends KeyView {
    /** Sets a row. */
    void put(Bytes key, Bytes value);

    /** Removes a row, if it exists. */
    void delete(Bytes key);
}
