package io.quorate.statemachine.client.net.frames;

import io.quorate.statemachine.client.net.silence.ConnectionObserver;
import io.quorate.statemachine.client.net.silence.ConnectionUse;
import io.quorate.statemachine.client.net.silence.ProgressReports;
import io.quorate.statemachine.client.net.silence.SilenceWatch;
import io.quorate.statemachine.client.net.silence.Wire;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of frames. Any thread may send; everything else belongs to its event loop. */
final class FrameSocket extends ChannelInboundHandlerAdapter implements Wire {
    /** The first byte of a connection. Neither HTTP nor TLS begins with it. */
    static final byte PREFACE = (byte) 0xF1;

    static final byte MESSAGE = 0;
    static final byte TICKET = 1;
    static final byte ACCEPT = 2;
    static final byte START = 3;
    static final byte END = 4;

    /** A caller's probe, or a node's progress report. */
    static final byte PING = 5;

    /** The content of an ACCEPT from a node that knows PING. */
    static final byte KNOWS_PING = 1;

    static final int HEADER_BYTES = 5;
    static final Metadata.Key<String> VERSION_HEADER =
            Metadata.Key.of("quorate-frames", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> TICKET_HEADER =
            Metadata.Key.of("quorate-frames-ticket", Metadata.ASCII_STRING_MARSHALLER);
    static final String VERSION = "1";

    private static final Logger log = LoggerFactory.getLogger(FrameSocket.class);
    private static final int HANDSHAKE_BYTES = 64;
    private static final int HANDSHAKE_SECONDS = 10;
    /** A frame's array has at most this many times the bytes that have arrived, whatever length its header declares. */
    private static final int GROWTH = 4;

    /** Takes the first frame, and either attaches the socket to a stream or closes it. */
    interface Handshake {
        void received(FrameSocket socket, byte kind, byte[] content);
    }

    private final NioSocketChannel channel;
    private final FrameOutput output;
    private final Handshake handshake;
    private final Future<?> handshakeTimeout;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

    /** Null during the handshake. */
    private FrameStream<?, ?> stream;
    /** Null between frames. */
    private byte[] content;

    private int contentLength;
    private int filled;
    private boolean discarding;

    /** The node's end reports progress once the caller's first PING has shown that it knows them. */
    private boolean awaitsFirstPing = true;

    /** @param channel registered and connected, with its preface already sent or read */
    FrameSocket(NioSocketChannel channel, Optional<SslHandler> tls, Handshake handshake) {
        this.channel = channel;
        this.handshake = handshake;
        this.handshakeTimeout = channel.eventLoop().schedule(this::close, HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        tls.ifPresentOrElse(channel.pipeline()::addLast, () -> channel.config().setAllocator(ReadBuffer.INSTANCE));
        this.output = new FrameOutput(channel, () -> stream.writable());
        channel.pipeline().addLast(this);
    }

    NioSocketChannel channel() {
        return channel;
    }

    FrameOutput output() {
        return output;
    }

    void send(byte kind, byte... bytes) {
        output.send(kind, new ByteArrayInputStream(bytes));
    }

    @Override
    public long writtenBytes() {
        return output.givenBytes();
    }

    @Override
    public void signal() {
        send(PING);
    }

    /** Makes the caller's end close this socket when it falls silent. */
    void watch(ConnectionUse use, ConnectionObserver observer) {
        SilenceWatch watch = new SilenceWatch(use, this, observer);
        watch.peerReportsProgress();
        channel.pipeline().addFirst(watch);
        awaitsFirstPing = false;
        signal();
    }

    private void pinged() {
        if (awaitsFirstPing) {
            awaitsFirstPing = false;
            channel.pipeline().addFirst(new ProgressReports(this));
            signal();
        }
    }

    void attach(FrameStream<?, ?> owner) {
        stream = owner;
        discarding = false;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf input = (ByteBuf) message;
        try {
            ByteBuffer bytes = input.nioBuffer();
            while (!discarding && bytes.hasRemaining()) {
                read(bytes);
            }
        } finally {
            input.release();
        }
        if (stream != null) {
            stream.deliver();
        }
    }

    private void read(ByteBuffer input) {
        if (content == null) {
            while (header.hasRemaining() && input.hasRemaining()) {
                header.put(input.get());
            }
            if (header.hasRemaining()) {
                return;
            }
            int length = header.clear().getInt(1);
            int limit = stream == null ? HANDSHAKE_BYTES : stream.maxMessageBytes();
            if (length < 0 || length > limit) {
                refuse(length, limit);
                return;
            }
            content = new byte[0];
            contentLength = length;
            filled = 0;
        }
        int count = Math.min(input.remaining(), contentLength - filled);
        if (filled + count > content.length) {
            content = Arrays.copyOf(content, (int) Math.min(contentLength, (long) GROWTH * (filled + count)));
        }
        input.get(content, filled, count);
        filled += count;
        if (filled == contentLength) {
            byte[] whole = content;
            content = null;
            if (stream == null) {
                discarding = true;
                handshakeTimeout.cancel(false);
                handshake.received(this, header.get(0), whole);
            } else if (header.get(0) == PING) {
                pinged();
            } else {
                stream.received(header.get(0), whole);
            }
        }
    }

    /** Returns the memory of the frame that is arriving. */
    int incompleteBytes() {
        return content == null ? 0 : content.length;
    }

    private void refuse(int length, int limit) {
        discarding = true;
        if (stream == null) {
            close();
        } else {
            stream.fail(Status.RESOURCE_EXHAUSTED.withDescription(
                    "a message of " + Integer.toUnsignedString(length) + " bytes is above the limit of " + limit));
        }
    }

    /** Drops all further input. Closing with unread input would reset the connection, and could lose what was sent. */
    void discardInput() {
        discarding = true;
        content = null;
        channel.config().setAutoRead(true);
    }

    void close() {
        discarding = true;
        output.flush();
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        handshakeTimeout.cancel(false);
        if (stream != null) {
            stream.disconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("the frame connection with {} failed", channel.remoteAddress(), cause);
        discarding = true;
        channel.close();
    }
}
