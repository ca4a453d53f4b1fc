package io.quorate.statemachine.rocksdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.rocksdb.DirectSlice;

/**
 * Memory outside the heap that RocksDB's library allocates. Unlike {@link ByteBuffer#allocateDirect}, it does not count against the JVM's
 * limit for direct buffers, which the network needs, and {@link #close} frees it at once. Nothing may use its buffer after that.
 */
final class NativeBuffer implements AutoCloseable {
    private final DirectSlice slice;
    private final ByteBuffer bytes;

    /** The contents are undefined. */
    NativeBuffer(int sizeBytes) {
        // Only this constructor makes a slice that owns its memory and exposes it without a copy.
        this.slice = new DirectSlice(" ".repeat(sizeBytes));
        this.bytes = slice.data().order(ByteOrder.nativeOrder());
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /** Overwrites the first bytes, and returns them as a slice. Every call returns the same slice. */
    DirectSlice sliceOf(byte[] contents) {
        bytes.put(0, contents);
        slice.setLength(contents.length);
        return slice;
    }

    @Override
    public void close() {
        slice.close();
    }
}
