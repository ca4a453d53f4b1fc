package io.quorate.statemachine.client.net.frames;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/**
 * Writes frames without blocking. A sender writes to an idle socket on its own thread. In a burst, or while the socket is full, frames gather
 * and the event loop writes them together. Thread-safe.
 */
final class FrameOutput {
    private static final int READY_BYTES = 256 << 10;
    /** The JDK keeps a native buffer of up to this size for each thread that writes. */
    private static final int DIRECT_BYTES = 128 << 10;
    /** A frame that follows a write this closely is likely to have successors. */
    private static final long BURST_NANOS = 20_000;

    private static final byte[] NOTHING = new byte[0];

    private final NioSocketChannel channel;
    private final SocketChannel socket;
    private final Optional<DirectTls> tls;
    private final Runnable onReady;

    private Buffer gathered = new Buffer();
    /** The end of a TLS record that the socket did not take. It precedes what is gathered. */
    private byte[] encrypted = NOTHING;
    /** The most that may be written past Netty. Under TLS it is 0 until Netty has written a frame, and thus the whole handshake. */
    private int directBytes;

    private boolean flushScheduled;
    private long wroteNanos = System.nanoTime() - BURST_NANOS;
    /** Bytes that are gathered, encrypted or with Netty. Nothing may overtake them. */
    private volatile long unsentBytes;

    private long givenBytes;

    /**
     * @param channel has its TLS handler, if any
     * @param onReady runs on the event loop when {@link #isReady} has become true again
     */
    FrameOutput(NioSocketChannel channel, Runnable onReady) {
        Optional<ChannelHandlerContext> secured =
                Optional.ofNullable(channel.pipeline().context(SslHandler.class));
        this.channel = channel;
        this.socket = (SocketChannel) channel.unsafe().ch();
        this.tls = secured.flatMap(DirectTls::of);
        this.directBytes = secured.isEmpty() ? DIRECT_BYTES : 0;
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
        boolean idle = unsentBytes == 0 && System.nanoTime() - wroteNanos >= BURST_NANOS;
        int length = gathered.add(kind, content);
        givenBytes += length;
        if (idle && length <= directBytes) {
            length -= writeGathered();
        }
        if (length > 0) {
            unsentBytes += length;
            scheduleFlush();
        }
    }

    /** Returns by how much the unsent bytes have decreased. */
    private int writeGathered() {
        try {
            int taken = gathered.size;
            if (tls.isPresent()) {
                encrypted = tls.get().write(gathered.bytes, taken, socket);
            } else {
                taken = socket.write(ByteBuffer.wrap(gathered.bytes, 0, taken));
            }
            gathered.remove(taken);
            wroteNanos = System.nanoTime();
            return taken - encrypted.length;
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
        byte[] record;
        Buffer rest;
        synchronized (this) {
            flushScheduled = false;
            if (gathered.size > 0 && unsentBytes == gathered.size && gathered.size <= directBytes) {
                unsentBytes -= writeGathered();
            }
            if (gathered.size == 0 && encrypted.length == 0) {
                return;
            }
            record = encrypted;
            encrypted = NOTHING;
            rest = gathered;
            gathered = new Buffer();
        }
        // A listener may flush again, so both parts are with Netty before either has one.
        Optional<ChannelFuture> first =
                tls.filter(direct -> record.length > 0).map(direct -> direct.writeRest(Unpooled.wrappedBuffer(record)));
        if (rest.size > 0) {
            track(channel.writeAndFlush(Unpooled.wrappedBuffer(rest.bytes, 0, rest.size)), rest.size);
        }
        first.ifPresent(write -> track(write, record.length));
    }

    private void track(ChannelFuture write, int length) {
        write.addListener(done -> {
            if (!done.isSuccess()) {
                channel.close();
            } else if (sent(length)) {
                onReady.run();
            }
        });
    }

    private synchronized boolean sent(int length) {
        boolean wasFull = !isReady();
        unsentBytes -= length;
        if (tls.isPresent()) {
            directBytes = DirectTls.MAX_BYTES;
        }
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
