package io.quorate.statemachine.client.net.silence;

import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelDuplexHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionEncoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;

/** Counts the bytes that a gRPC connection writes, and adds frames of HTTP/2 between gRPC's own. The connection's event loop owns it. */
abstract class Http2Wire extends ChannelDuplexHandler implements Wire {
    /** The setting by which a node announces its progress reports. Others ignore it (RFC 9113, 6.5.2). */
    static final char REPORTS_SETTING = 0xF1F1;

    /** Writes one frame. */
    interface Frame {
        void write(Http2ConnectionEncoder encoder, ChannelHandlerContext context);
    }

    private ChannelPipeline pipeline;
    private long writtenBytes;

    @Override
    public final void handlerAdded(ChannelHandlerContext context) {
        pipeline = context.pipeline();
    }

    @Override
    public final void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            writtenBytes += bytes.readableBytes();
        }
        context.write(message, promise);
    }

    @Override
    public final long writtenBytes() {
        return writtenBytes;
    }

    /** Returns false, and sends nothing, if the connection does not speak HTTP/2 yet. */
    final boolean send(Frame frame) {
        ChannelHandlerContext http2 = pipeline.context(Http2ConnectionHandler.class);
        if (http2 == null || !http2.channel().isActive()) {
            return false;
        }
        frame.write(((Http2ConnectionHandler) http2.handler()).encoder(), http2);
        http2.flush();
        return true;
    }
}
