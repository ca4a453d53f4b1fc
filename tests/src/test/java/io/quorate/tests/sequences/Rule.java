package io.quorate.tests.sequences;

/** What must hold after any sequence of commands and faults. */
enum Rule {
    /** An acknowledged write is readable, or a command or {@code status} has announced its loss. */
    NO_SILENT_LOSS,
    /** A replica that can reach a node that knows of its successor acknowledges nothing, and a half of a split serves only its own keys. */
    ONE_WRITABLE_SIDE,
    /** If {@code status} exits with 0, the replicas are equal, no voter or chunk is missing, and each archive, standby, arbiter and slot works. */
    HEALTHY_MEANS_HEALTHY,
    /** Nothing deletes the last copy of an acknowledged write, unless the operator asked for that. */
    LAST_COPY_IS_KEPT,
    /** The actions of the findings lead back to a healthy cluster. */
    THERE_IS_A_WAY_ON,
    /** A version that a client has read never comes to stand for another write to that shard. */
    VERSIONS_ARE_UNIQUE,
    /** An index that can be read has each row of its table once, and no other. */
    INDEXES_AGREE,
    /** Each message between shards is applied once, or is named in a possible loss that has a cause. A whole backup loses none. */
    MESSAGES_ADD_UP
}
