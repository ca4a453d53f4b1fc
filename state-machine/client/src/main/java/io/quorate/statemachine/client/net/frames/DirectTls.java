package io.quorate.statemachine.client.net.frames;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/**
 * Encrypts one record and writes it on the calling thread, which saves waking the event loop. Records must reach the socket in the order of
 * their encryption, so the owner may call this only while Netty holds nothing to write, and from one thread at a time.
 *
 * <p>That order holds only with BoringSSL, which after the handshake sends its own messages with the next record. The JDK's engine would
 * answer a key update from the event loop.
 */
final class DirectTls {

    /** The content of one record. */
    static final int MAX_BYTES = 16 << 10;

    /** Room for a record's header and tag, and for a key update before it. */
    private static final int OVERHEAD_BYTES = 512;

    private final SslHandler handler;
    private final ChannelHandlerContext context;

    private DirectTls(SslHandler handler, ChannelHandlerContext context) {
        this.handler = handler;
        this.context = context;
    }

    /** Returns nothing unless the handler has the native engine. */
    static Optional<DirectTls> of(ChannelHandlerContext context) {
        SslHandler handler = (SslHandler) context.handler();
        return handler.engine() instanceof ReferenceCountedOpenSslEngine
                ? Optional.of(new DirectTls(handler, context))
                : Optional.empty();
    }

    /** Returns the part of the record that the socket did not take, which the owner must pass to {@link #writeRest}. */
    byte[] write(byte[] bytes, int length, SocketChannel socket) throws IOException {
        int recordBytes = length + OVERHEAD_BYTES;
        ByteBuf memory = context.alloc().directBuffer(length + recordBytes);
        try {
            ByteBuffer record = memory.writeBytes(bytes, 0, length).nioBuffer(length, recordBytes);
            SSLEngineResult result = handler.engine().wrap(memory.nioBuffer(), record);
            if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesConsumed() != length) {
                throw new SSLException("cannot encrypt " + length + " bytes: " + result);
            }
            socket.write(record.flip());
            byte[] rest = new byte[record.remaining()];
            record.get(rest);
            return rest;
        } finally {
            memory.release();
        }
    }

    /** Writes bytes that are already encrypted. Runs on the event loop. */
    ChannelFuture writeRest(ByteBuf rest) {
        return context.writeAndFlush(rest);
    }
}
