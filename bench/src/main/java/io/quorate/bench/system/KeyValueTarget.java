package io.quorate.bench.system;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A client of a replicated key-value store. It follows the leader and retries by itself. Any thread may call it. */
public interface KeyValueTarget {
    /** Completes when a majority has synced the write and the leader has applied it. */
    CompletableFuture<Void> put(long key, byte[] value);

    /** Reads linearizably. The value of an absent key is empty. */
    CompletableFuture<byte[]> get(long key);

    /** The bytes under which every system stores a key. */
    static byte[] encode(long key) {
        return ByteBuffer.allocate(Long.BYTES).putLong(key).array();
    }
}
