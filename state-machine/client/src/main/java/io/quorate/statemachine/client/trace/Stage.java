package io.quorate.statemachine.client.trace;

import java.util.Locale;

/** Where a call spends its time. A call passes some of these, in this order. */
public enum Stage {
    /** The HTTP port identifies the caller, waits for a place, and reads the body. */
    ADMISSION,
    /** The HTTP port waits for the shard, which includes the search for its leader. */
    SHARD,
    /** A query waits until the replica is as fresh as it has asked for. */
    BARRIER,
    /** A command waits for its check and for its place in an entry, and a query waits for a thread. */
    QUEUE,
    /** The leader's own disk does not have the entry yet. */
    DISK,
    /** The entry is not committed yet. */
    REPLICATION,
    /** The entry is committed, and earlier commands are being applied. */
    APPLY,
    HANDLER,
    /** The rest of the batch is applied and stored, and further voters or standbys confirm it. */
    ANSWER;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
