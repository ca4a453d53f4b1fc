package io.quorate.statemachine.net.frames;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;

/**
 * Writes frames without blocking. A sender writes to an idle plaintext socket on its own thread. Under TLS, in a burst, or while the
 * socket is full, frames gather and the event loop writes them together. Thread-safe.
 */
final class FrameOutput {
    private static final int READY_BYTES = 256 << 10;
    /** The JDK keeps a native buffer of up to this size for each thread that writes. */
    private static final int DIRECT_BYTES = 128 << 10;
    /** A frame that follows a write this closely is likely to have successors. */
    private static final long BURST_NANOS = 20_000;

    private final NioSocketChannel channel;
    private final SocketChannel socket;
    private final boolean plaintext;
    private final Runnable onReady;

    private Buffer gathered = new Buffer();
    private boolean flushScheduled;
    private long wroteNanos = System.nanoTime() - BURST_NANOS;
    /** Bytes that are gathered or with Netty. Nothing may overtake them. */
    private volatile long unsentBytes;

    private long givenBytes;

    /** @param onReady runs on the event loop when {@link #isReady} has become true again */
    FrameOutput(NioSocketChannel channel, boolean plaintext, Runnable onReady) {
        this.channel = channel;
        this.socket = (SocketChannel) channel.unsafe().ch();
        this.plaintext = plaintext;
        this.onReady = onReady;
    }

    boolean isReady() {
        return unsentBytes < READY_BYTES;
    }

    synchronized long givenBytes() {
        return givenBytes;
    }

    synchronized void send(byte kind, InputStream content) {
        if (!socket.isOpen()) {
            return;
        }
        boolean idle = plaintext && unsentBytes == 0 && System.nanoTime() - wroteNanos >= BURST_NANOS;
        int length = gathered.add(kind, content);
        givenBytes += length;
        if (idle && length <= DIRECT_BYTES) {
            length -= writeGathered();
        }
        if (length > 0) {
            unsentBytes += length;
            scheduleFlush();
        }
    }

    private int writeGathered() {
        try {
            int written = socket.write(ByteBuffer.wrap(gathered.bytes, 0, gathered.size));
            gathered.remove(written);
            wroteNanos = System.nanoTime();
            return written;
        } catch (IOException broken) {
            return 0; // The event loop meets the same failure, and closes the socket.
        }
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            FrameThreads.offer(channel.eventLoop(), this::flush);
        }
    }

    /** Runs on the event loop. */
    void flush() {
        Buffer rest;
        synchronized (this) {
            flushScheduled = false;
            if (plaintext && unsentBytes == gathered.size && gathered.size <= DIRECT_BYTES) {
                unsentBytes -= writeGathered();
            }
            if (gathered.size == 0) {
                return;
            }
            rest = gathered;
            gathered = new Buffer();
        }
        int length = rest.size;
        channel.writeAndFlush(Unpooled.wrappedBuffer(rest.bytes, 0, length)).addListener(write -> {
            if (!write.isSuccess()) {
                channel.close();
            } else if (sent(length)) {
                onReady.run();
            }
        });
    }

    private synchronized boolean sent(int length) {
        boolean wasFull = !isReady();
        unsentBytes -= length;
        return wasFull && isReady();
    }

    private static final class Buffer extends OutputStream {
        private byte[] bytes = new byte[0];
        private int size;

        /** Appends a whole frame or nothing, and returns its length. */
        int add(byte kind, InputStream content) {
            int start = size;
            int end = start;
            try (content) {
                reserve(FrameSocket.HEADER_BYTES + content.available());
                size += FrameSocket.HEADER_BYTES;
                if (content instanceof Drainable drainable) {
                    drainable.drainTo(this);
                } else {
                    content.transferTo(this);
                }
                ByteBuffer.wrap(bytes).put(start, kind).putInt(start + 1, size - start - FrameSocket.HEADER_BYTES);
                end = size;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot serialize a message", e);
            } finally {
                size = end;
            }
            return end - start;
        }

        void remove(int length) {
            size -= length;
            System.arraycopy(bytes, length, bytes, 0, size);
        }

        private void reserve(int length) {
            if (length > bytes.length - size) {
                bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * bytes.length));
            }
        }

        @Override
        public void write(int value) {
            reserve(1);
            bytes[size++] = (byte) value;
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            reserve(length);
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }
    }
}
