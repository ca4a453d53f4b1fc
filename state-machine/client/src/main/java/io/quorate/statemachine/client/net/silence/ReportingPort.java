package io.quorate.statemachine.client.net.silence;

import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Flags;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Settings;

/** The handler of a listening socket that adds {@link ProgressReports} to each gRPC connection that it accepts. */
public final class ReportingPort extends ChannelInboundHandlerAdapter {
    /** A frame of an unknown type is ignored and needs no answer (RFC 9113, 5.5). */
    private static final byte REPORT_FRAME = (byte) 0xF1;

    @Override
    public void channelRead(ChannelHandlerContext port, Object accepted) {
        Reporter reporter = new Reporter();
        ((Channel) accepted).pipeline().addFirst(reporter, new ProgressReports(reporter));
        port.fireChannelRead(accepted);
    }

    private static final class Reporter extends Http2Wire {
        private boolean announced;

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            context.fireChannelReadComplete();
            if (!announced) {
                Http2Settings settings = new Http2Settings();
                settings.put(REPORTS_SETTING, Long.valueOf(1));
                announced = send((encoder, http2) -> encoder.writeSettings(http2, settings, http2.newPromise()));
            }
        }

        @Override
        public void signal() {
            send((encoder, http2) -> encoder.writeFrame(
                    http2, REPORT_FRAME, 0, new Http2Flags(), Unpooled.EMPTY_BUFFER, http2.newPromise()));
        }
    }
}
