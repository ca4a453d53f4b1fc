package io.quorate.statemachine.rocksdb;

import io.quorate.topology.api.Stable;

/** Whether the stores of a node keep the rows that are read by key in a cache outside the heap. No choice changes a result. */
@Stable
public enum RowCaching {
    /** Most of the memory for reads holds rows, and the rest holds blocks of tables. Overwritten rows stay there until a checkpoint. This is the default. */
    ON,

    /** All memory for reads holds blocks of tables, which suits an application that reads only by scanning. */
    OFF,

    /** As {@link #ON}, but every write goes to RocksDB at once, each row from the cache is also read from there, and a difference halts the replica. This is slow. */
    VERIFY
}
