package io.quorate.wal.merge;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;

/**
 * Merges concurrent values of a key in a shard with the option {@code conflicts=merge:NAME}. Name the class in {@code
 * META-INF/services/io.quorate.wal.merge.MergeFunction} and put it on the class path of every node.
 *
 * <p>The function must be deterministic, thread-safe, commutative, associative and idempotent; {@code MergeCheck} in the test kit tests
 * that. Replicas store the concurrent values and merge them when they are read. If the function throws or is missing, a read therefore
 * returns them all as siblings.
 */
@Stable
public interface MergeFunction {
    /** Returns the name by which a shard chooses this function: 1 to 63 letters, digits, dots, dashes or underscores. */
    String name();

    /** Returns one value that stands for both. */
    Bytes merge(Bytes key, Bytes left, Bytes right);
}
