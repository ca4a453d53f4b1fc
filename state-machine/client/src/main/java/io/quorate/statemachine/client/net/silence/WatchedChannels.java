package io.quorate.statemachine.client.net.silence;

import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourcePool;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Settings;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Puts a {@link SilenceWatch} on every connection of a gRPC channel. gRPC's own keepalive does not do: it pings every ten seconds at most,
 * nodes of earlier releases hang up on frequent pings, and it takes a slow link or a paused node for a dead connection.
 */
public final class WatchedChannels {
    private WatchedChannels() {}

    /**
     * Sets the channel's security, in place of {@code sslContext} or {@code usePlaintext}, together with the watch.
     */
    public static NettyChannelBuilder watch(
            NettyChannelBuilder channel, Optional<SslContext> tls, ConnectionUse use, ConnectionObserver observer) {
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                channel,
                () -> new Negotiator(
                        tls.map(WatchedChannels::tls).orElseGet(InternalProtocolNegotiators::plaintext),
                        use,
                        observer));
        return channel;
    }

    /** Certificates are checked outside the event loop, as gRPC does by default. */
    private static ProtocolNegotiator tls(SslContext context) {
        return InternalProtocolNegotiators.tls(
                context,
                SharedResourcePool.forResource(GrpcUtil.SHARED_CHANNEL_EXECUTOR),
                org.apache.ratis.thirdparty.com.google.common.base.Optional.absent(),
                null,
                null);
    }

    private record Negotiator(ProtocolNegotiator security, ConnectionUse use, ConnectionObserver observer)
            implements ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return security.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
            Prober prober = new Prober();
            SilenceWatch watch = new SilenceWatch(use, prober, observer);
            noteReports(http2.decoder(), watch);
            ChannelHandler negotiation = security.newHandler(http2);
            return new ChannelInboundHandlerAdapter() {
                @Override
                public void handlerAdded(ChannelHandlerContext context) {
                    context.pipeline().addFirst(watch, prober).replace(this, null, negotiation);
                }
            };
        }

        @Override
        public void close() {
            security.close();
        }
    }

    private static void noteReports(Http2ConnectionDecoder decoder, SilenceWatch watch) {
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
                if (settings.containsKey(Http2Wire.REPORTS_SETTING)) {
                    watch.peerReportsProgress();
                }
                super.onSettingsRead(context, settings);
            }
        });
    }

    /** Every server must acknowledge settings, even empty ones (RFC 9113, 6.5.3). */
    private static final class Prober extends Http2Wire {
        @Override
        public void signal() {
            send((encoder, http2) -> encoder.writeSettings(http2, new Http2Settings(), http2.newPromise()));
        }
    }
}
