package io.quorate.statemachine.client.net.frames;

import io.quorate.statemachine.client.net.silence.ReportingPort;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/** A node's side of frames: it offers them on its gRPC port, and asks other nodes for them. Thread-safe. */
public final class FramePort implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    /** The gRPC connection of a stream that has moved is idle, and firewalls drop idle connections. */
    private static final int KEEP_ALIVE_SECONDS = 30;

    /**
     * The TLS settings of a node.
     *
     * @param server need not require a certificate, because a socket must show the same one as its call
     */
    public record Contexts(SslContext server, SslContext client) {}

    private final boolean enabled;
    private final Optional<Contexts> tls;
    private final FrameThreads threads = new FrameThreads();
    private final Map<String, Delivery> methods = new ConcurrentHashMap<>();
    private final Map<String, ServedStream<?, ?>> tickets = new ConcurrentHashMap<>();
    private volatile Runnable beforeBind = () -> {};

    /** @param enabled false to keep all streams on gRPC */
    public FramePort(boolean enabled, Optional<Contexts> tls) {
        this.enabled = enabled;
        this.tls = tls;
    }

    /** Offers frames to the callers of a bidirectional method. */
    public void serve(String fullMethodName, Delivery delivery) {
        methods.put(fullMethodName, delivery);
    }

    /** Returns an interceptor for channels to other nodes. */
    public ClientInterceptor dialer(Delivery delivery) {
        if (enabled) {
            return new FrameDialer(
                    channel -> threads.loopFor(channel, delivery), tls.map(Contexts::client), MAX_RESPONSE_BYTES);
        }
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, options);
            }
        };
    }

    /** Returns an interceptor that gives each stream the delivery with which this node serves its method. */
    public ClientInterceptor dialer() {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                Delivery delivery = methods.get(method.getFullMethodName());
                return delivery == null
                        ? next.newCall(method, options)
                        : dialer(delivery).interceptCall(method, options, next);
            }
        };
    }

    /** Sets what runs right before the server binds its port. */
    public void beforeBind(Runnable task) {
        beforeBind = task;
    }

    /** Takes over a server's port. Call this last: an interceptor that is added later would not see the messages in frames. */
    public NettyServerBuilder install(NettyServerBuilder server, int maxMessageBytes) {
        server.bossEventLoopGroup(threads.shared())
                .workerEventLoopGroup(threads.shared())
                .channelFactory(() -> {
                    beforeBind.run();
                    NioServerSocketChannel port = new NioServerSocketChannel();
                    if (enabled) {
                        port.pipeline().addLast(new PortSplitter(this::accept));
                    }
                    port.pipeline().addLast(new ReportingPort());
                    return port;
                });
        if (!enabled) {
            return server;
        }
        return server.keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.HOURS)
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        Delivery delivery =
                                methods.get(call.getMethodDescriptor().getFullMethodName());
                        return delivery != null && FrameSocket.VERSION.equals(headers.get(FrameSocket.VERSION_HEADER))
                                ? new ServedStream<>(call, delivery, maxMessageBytes).start(headers, next, tickets)
                                : next.startCall(call, headers);
                    }
                });
    }

    private void accept(NioSocketChannel channel) {
        channel.pipeline().addLast(new ChannelInitializer<NioSocketChannel>() {
            @Override
            protected void initChannel(NioSocketChannel registered) {
                new FrameSocket(
                        registered,
                        tls.map(contexts -> contexts.server().newHandler(registered.alloc())),
                        FramePort.this::redeem);
            }
        });
        threads.shared().register(channel);
    }

    /** A ticket is valid once, while its call is open, and only with the certificate of that call. */
    private void redeem(FrameSocket socket, byte kind, byte[] ticket) {
        NioSocketChannel channel = socket.channel();
        ServedStream<?, ?> stream =
                kind == FrameSocket.TICKET ? tickets.remove(new String(ticket, StandardCharsets.US_ASCII)) : null;
        Optional<SSLSession> session = Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                .map(handler -> handler.engine().getSession());
        boolean valid = stream != null
                && stream.session().map(FramePort::certificate).equals(session.map(FramePort::certificate));
        Optional<EventLoop> loop = valid ? threads.loopFor(channel, stream.delivery()) : Optional.empty();
        if (loop.isEmpty()) {
            socket.close();
        } else if (loop.get().inEventLoop()) {
            stream.accept(socket);
        } else {
            channel.deregister()
                    .addListener(left -> loop.get().register(channel).addListener(moved -> {
                        if (moved.isSuccess()) {
                            stream.accept(socket);
                        }
                    }));
        }
    }

    private static Optional<Certificate> certificate(SSLSession session) {
        try {
            return Optional.of(session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return Optional.empty();
        }
    }

    /** Closes all sockets and stops the threads. The server must have stopped before. */
    @Override
    public void close() {
        threads.close();
    }
}
