package io.quorate.statemachine.client.net.frames;

import io.quorate.statemachine.client.net.silence.ConnectionObserver;
import io.quorate.statemachine.client.net.silence.ConnectionUse;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLParameters;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelException;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves a channel's bidirectional streams to frames where the node offers that. Each stream tries once. Thread-safe. */
public final class FrameDialer implements ClientInterceptor {
    private static final Logger log = LoggerFactory.getLogger(FrameDialer.class);

    private final Function<NioSocketChannel, Optional<EventLoop>> loops;
    private final Optional<SslContext> tls;
    private final int maxMessageBytes;
    private final ConnectionUse use;
    private final ConnectionObserver observer;

    /**
     * Creates a client's dialer.
     *
     * @param loop a NIO event loop, which calls the listeners of the streams that have moved
     * @param observer is called on that loop
     */
    public FrameDialer(EventLoop loop, Optional<SslContext> tls, int maxMessageBytes, ConnectionObserver observer) {
        this(channel -> Optional.of(loop), tls, maxMessageBytes, ConnectionUse.CLIENT, observer);
    }

    FrameDialer(Function<NioSocketChannel, Optional<EventLoop>> loops, Optional<SslContext> tls, int maxMessageBytes) {
        this(loops, tls, maxMessageBytes, ConnectionUse.CALLS, () -> {});
    }

    private FrameDialer(
            Function<NioSocketChannel, Optional<EventLoop>> loops,
            Optional<SslContext> tls,
            int maxMessageBytes,
            ConnectionUse use,
            ConnectionObserver observer) {
        this.use = use;
        this.observer = observer;
        this.loops = loops;
        this.tls = tls;
        this.maxMessageBytes = maxMessageBytes;
    }

    void watch(FrameSocket socket) {
        socket.watch(use, observer);
    }

    int maxMessageBytes() {
        return maxMessageBytes;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING
                ? new DialedStream<>(call, method, this, next.authority()).call()
                : call;
    }

    /** Connects to the address that the call is connected to. The handshake is not called if that fails. */
    void dial(Attributes call, String authority, String ticket, FrameSocket.Handshake handshake) {
        SocketAddress remote = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote == null || tls.isPresent() != (call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null)) {
            return;
        }
        try {
            NioSocketChannel channel = new NioSocketChannel();
            Runnable greet =
                    () -> new FrameSocket(channel, tls.map(context -> handler(context, channel, authority)), handshake)
                            .send(FrameSocket.TICKET, ticket.getBytes(StandardCharsets.US_ASCII));
            Runnable preface =
                    () -> then(channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {FrameSocket.PREFACE})), greet);
            loops.apply(channel)
                    .ifPresentOrElse(
                            loop -> then(loop.register(channel), () -> then(channel.connect(remote), preface)),
                            channel.unsafe()::closeForcibly);
        } catch (ChannelException noSocket) {
            log.debug("a stream to {} stays on gRPC", authority, noSocket);
        }
    }

    private static void then(ChannelFuture step, Runnable next) {
        step.addListener(done -> {
            if (done.isSuccess()) {
                next.run();
            } else {
                // Netty closes a channel that fails to register, connect or write.
                log.debug("a stream stays on gRPC", done.cause());
            }
        });
    }

    private static SslHandler handler(SslContext context, NioSocketChannel channel, String authority) {
        String host = authority.substring(0, authority.lastIndexOf(':'));
        SslHandler handler = context.newHandler(
                channel.alloc(), host, channel.remoteAddress().getPort());
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        return handler;
    }
}
