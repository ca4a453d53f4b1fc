package io.quorate.statemachine.rocksdb;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Memory outside the heap, which is zeroed and begins at a cache line. Unlike {@link ByteBuffer#allocateDirect}, it does not count against the
 * JVM's limit for direct buffers, which the network needs, and {@link #close} frees it at once. A later use of its buffer throws.
 *
 * <p>Closing interrupts every running thread for a moment, so this does not suit memory that lives only for one request.
 */
final class NativeBuffer implements AutoCloseable {
    private static final int CACHE_LINE_BYTES = 64;

    private final Arena arena = Arena.ofShared();
    private final ByteBuffer bytes;

    NativeBuffer(int sizeBytes) {
        this.bytes = arena.allocate(sizeBytes, CACHE_LINE_BYTES).asByteBuffer().order(ByteOrder.nativeOrder());
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /** May be repeated. */
    @Override
    public void close() {
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }
}
