package io.quorate.statemachine.client.net.frames;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioTask;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;

/** Reads the first byte of each accepted connection, and passes it on to gRPC unless that is the preface of frames. */
final class PortSplitter extends ChannelInboundHandlerAdapter {
    /** A connection that stays silent goes to gRPC, which has its own timeout. */
    private static final int SILENCE_SECONDS = 2;

    private final Consumer<NioSocketChannel> frames;

    /** @param frames takes a channel that is not registered yet */
    PortSplitter(Consumer<NioSocketChannel> frames) {
        this.frames = frames;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object accepted) {
        NioSocketChannel channel = (NioSocketChannel) accepted;
        ((NioEventLoop) port.channel().eventLoop())
                .register(channel.unsafe().ch(), SelectionKey.OP_READ, new FirstByte(port, channel));
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter implements NioTask<SocketChannel> {
        private final ChannelHandlerContext port;
        private final NioSocketChannel channel;
        private final ByteBuffer first = ByteBuffer.allocate(1);
        private final Future<?> silence;
        private boolean silent;

        FirstByte(ChannelHandlerContext port, NioSocketChannel channel) {
            this.port = port;
            this.channel = channel;
            this.silence = port.executor().schedule(this::giveUp, SILENCE_SECONDS, TimeUnit.SECONDS);
        }

        /** A new socket is writable, so this leads to {@link #channelReady} at once. */
        private void giveUp() {
            silent = true;
            ((NioEventLoop) port.channel().eventLoop())
                    .register(channel.unsafe().ch(), SelectionKey.OP_WRITE, this);
        }

        @Override
        public void channelReady(SocketChannel socket, SelectionKey key) throws IOException {
            if (socket.read(first) != 0 || silent) {
                key.cancel();
            }
        }

        @Override
        public void channelUnregistered(SocketChannel socket, Throwable failure) {
            silence.cancel(false);
            boolean usable = failure == null && (silent || !first.hasRemaining());
            // The socket cannot be registered again while the selector's keys are being processed.
            if (!usable || !FrameThreads.offer(port.channel().eventLoop(), this::passOn)) {
                channel.unsafe().closeForcibly();
            }
        }

        private void passOn() {
            if (!port.channel().isOpen()) {
                channel.unsafe().closeForcibly();
            } else if (first.get(0) == FrameSocket.PREFACE) {
                frames.accept(channel);
            } else {
                channel.pipeline().addFirst(this);
                port.fireChannelRead(channel);
            }
        }

        /** Puts the byte back before the next ones. */
        @Override
        public void channelRead(ChannelHandlerContext context, Object next) {
            ByteBuf rest = (ByteBuf) next;
            ByteBuf all = context.alloc()
                    .buffer(1 + rest.readableBytes())
                    .writeBytes(first.flip())
                    .writeBytes(rest);
            rest.release();
            context.pipeline().remove(this);
            channel.pipeline().fireChannelRead(all);
        }
    }
}
