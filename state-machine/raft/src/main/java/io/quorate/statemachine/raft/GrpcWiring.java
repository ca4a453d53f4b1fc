package io.quorate.statemachine.raft;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.TokenHeader;
import io.quorate.statemachine.client.net.frames.Delivery;
import io.quorate.statemachine.client.net.frames.FramePort;
import io.quorate.statemachine.client.net.silence.ConnectionObserver;
import io.quorate.statemachine.client.net.silence.ConnectionUse;
import io.quorate.statemachine.client.net.silence.PatientChannel;
import io.quorate.statemachine.client.net.silence.WatchedChannels;
import io.quorate.statemachine.shard.transport.ControlStreams;
import io.quorate.statemachine.shard.transport.EngineTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.BindableService;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;

/** One port for consensus, clients and operators: our services mounted on Ratis' server, and channels to other nodes. */
public final class GrpcWiring {
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    /** Without a fixed window, gRPC keeps measuring the connection with pings. */
    private static final int FLOW_CONTROL_BYTES = 4 << 20;

    /**
     * gRPC cancels a call once the call ends during which it was made. What a node asks of others is shared by many who wait
     * ({@link io.quorate.statemachine.client.concurrent.SharedRounds}), or continues after an answer: it must outlive that call.
     */
    private static final ClientInterceptor DETACHED = new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            Context caller = Context.ROOT.attach();
            try {
                return next.newCall(method, options);
            } finally {
                Context.ROOT.detach(caller);
            }
        }
    };

    private GrpcWiring() {}

    /** Serves one service alone at an address; for a node that has no Ratis server yet. */
    public static Server serve(
            String address, Optional<TlsFiles> tls, BindableService service, UnaryOperator<NettyServerBuilder> guard)
            throws IOException {
        InetSocketAddress given = listenAddress(address);
        InetSocketAddress socket = new InetSocketAddress(given.getHostString(), given.getPort());
        try {
            requireFree(socket); // A server of gRPC that fails to bind never releases its threads.
        } catch (IOException e) {
            throw new IOException("cannot listen at " + address + ": " + e.getMessage(), e);
        }
        NettyServerBuilder builder = NettyServerBuilder.forAddress(socket).addService(service);
        if (tls.isPresent()) {
            builder.sslContext(ofServer(tls.get(), ClientAuth.REQUIRE));
        }
        return guard.apply(builder).build().start();
    }

    /** Fails if a server could not bind an address. It does not listen, so on Linux it disturbs no server that binds at the same moment. */
    public static void requireFree(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setReuseAddress(true);
            socket.bind(address);
        }
    }

    /** Splits {@code host:port} without resolving it. {@link NodeAddress} would refuse some names at which a node can listen. */
    static InetSocketAddress listenAddress(String address) {
        int colon = address.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Lets callers connect without a certificate, for a port that checks each call. A certificate that is shown must still be valid. */
    public static NettyServerBuilder makeCertificateOptional(NettyServerBuilder server, TlsFiles files) {
        try {
            return server.sslContext(ofServer(files, ClientAuth.OPTIONAL));
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Nothing older than TLS 1.3 is spoken: all that connect are of our time. */
    private static SslContext ofServer(TlsFiles files, ClientAuth certificates) throws SSLException {
        SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forServer(TlsManagers.keys(files)))
                .protocols(TlsFiles.PROTOCOL);
        if (files.mutual()) {
            context.trustManager(TlsManagers.trust(files)).clientAuth(certificates);
        }
        return context.build();
    }

    static Parameters parameters(
            Optional<TlsFiles> tls,
            GrpcServices.Customizer services,
            List<ServerServiceDefinition> own,
            List<ServerInterceptor> innermost)
            throws SSLException {
        Parameters parameters = new Parameters();
        tls.ifPresent(files -> GrpcConfigKeys.TLS.setConf(
                parameters, new GrpcTlsConfig(TlsManagers.keys(files), TlsManagers.trust(files), files.mutual())));
        // Ratis makes one of its own from the files, which takes older versions, too
        Optional<SslContext> context =
                tls.isEmpty() ? Optional.empty() : Optional.of(ofServer(tls.get(), ClientAuth.REQUIRE));
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            context.ifPresent(builder::sslContext);
            if (types.contains(GrpcServices.Type.SERVER)) {
                builder.addServices(own);
                innermost.forEach(builder::intercept);
            }
            return services.customize(builder, types);
        });
        return parameters;
    }

    /** Returns a node's frames, offered to clients and to the engines of other nodes. */
    static FramePort frames(boolean enabled, Optional<TlsFiles> tls) throws SSLException {
        FramePort frames = new FramePort(
                enabled,
                tls.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new FramePort.Contexts(ofServer(tls.get(), ClientAuth.OPTIONAL), ofClient(tls.get()))));
        frames.serve(QuorateMethods.STREAM.getFullMethodName(), Delivery.EVENT_LOOP);
        frames.serve(EngineTransport.STREAM_METHOD, Delivery.EVENT_LOOP);
        frames.serve(ControlStreams.METHOD, Delivery.CONTROL_LOOP);
        frames.serve(RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName(), Delivery.OWN_THREAD);
        return frames;
    }

    /** Puts frames below everything that the parameters mount. Nothing may be mounted afterwards. */
    static void install(FramePort frames, Parameters parameters, RaftProperties properties) {
        int maxMessageBytes =
                GrpcConfigKeys.messageSizeMax(properties, unlogged -> {}).getSizeInt();
        GrpcServices.Customizer mounted = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (builder, types) -> frames.install(mounted.customize(builder, types), maxMessageBytes));
    }

    /** A channel to a node; the caller closes it. */
    public static ManagedChannel connect(String address, Optional<TlsFiles> tls) {
        return connect(address, tls, Optional.empty());
    }

    /** The same for a caller that may have a token. */
    public static ManagedChannel connect(String address, Optional<TlsFiles> tls, Optional<AccessToken> token) {
        return new PatientChannel(observer ->
                builder(address, tls, token, ConnectionUse.CALLS, observer).build());
    }

    /** Returns a channel for the host's calls to a peer and its engines' streams. A failure to connect means that the peer has ended. */
    static ManagedChannel connectToPeer(String address, Optional<TlsFiles> tls, List<ClientInterceptor> interceptors) {
        return new PatientChannel(
                observer -> builder(address, tls, Optional.empty(), ConnectionUse.CRASH_DETECTION, observer)
                        .intercept(interceptors)
                        .build());
    }

    /** Returns a channel for Ratis, which repeats requests itself. */
    static ManagedChannel connectForRatis(String address, Optional<TlsFiles> tls) {
        return builder(address, tls, Optional.empty(), ConnectionUse.RAFT, () -> {})
                .disableRetry()
                .build();
    }

    private static NettyChannelBuilder builder(
            String address,
            Optional<TlsFiles> tls,
            Optional<AccessToken> token,
            ConnectionUse use,
            ConnectionObserver observer) {
        NettyChannelBuilder builder = NodeAddress.parse(address)
                .channel()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(FLOW_CONTROL_BYTES)
                .intercept(DETACHED);
        TokenHeader.attach(builder, token, tls.isPresent());
        return WatchedChannels.watch(builder, tls.map(GrpcWiring::ofClient), use, observer);
    }

    private static SslContext ofClient(TlsFiles files) {
        try {
            SslContextBuilder context = GrpcSslContexts.forClient()
                    .trustManager(TlsManagers.trust(files))
                    .protocols(TlsFiles.PROTOCOL);
            if (files.mutual()) {
                context.keyManager(TlsManagers.keys(files));
            }
            return context.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("TLS files cannot be used: " + files + ": " + e.getMessage(), e);
        }
    }
}
