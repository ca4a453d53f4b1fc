package io.quorate.statemachine.client;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.net.TokenHeader;
import io.quorate.statemachine.client.net.frames.FrameDialer;
import io.quorate.statemachine.client.net.silence.ConnectionObserver;
import io.quorate.statemachine.client.net.silence.ConnectionUse;
import io.quorate.statemachine.client.net.silence.WatchedChannels;
import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.client.tls.FileTrustManager;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.util.NettyUtils;

/**
 * Makes channels to nodes, all on one event loop. A channel serves one connection and is not used again after a failure: the
 * transport's own waiting between attempts, up to minutes, would come on top of ours.
 */
final class Channels {
    private static final int FLOW_CONTROL_WINDOW = 4 << 20;
    private static final int MAX_RESPONSE_BYTES = 128 << 20;

    private final EventLoop loop;
    private final Optional<SslContext> tls;
    private final Optional<AccessToken> token;
    private final List<ClientInterceptor> interceptors;

    Channels(ClientConfig config, EventLoop loop, List<ClientInterceptor> interceptors) {
        this.interceptors = interceptors;
        this.loop = loop;
        this.token = config.token();
        this.tls = config.tls().map(Channels::context);
    }

    /** Certificates that are given as files follow renewals, as those of a node do. */
    private static SslContext context(GrpcTlsConfig config) {
        if (!config.isFileBasedConfig()) {
            return GrpcUtil.buildSslContextForClient(config);
        }
        SslContextBuilder context = GrpcSslContexts.forClient();
        if (config.getTrustStoreFile() != null) {
            context.trustManager(new FileTrustManager(config.getTrustStoreFile().toPath()));
        }
        if (config.getMtlsEnabled() && config.getPrivateKeyFile() != null) {
            context.keyManager(new FileKeyManager(
                    config.getCertChainFile().toPath(),
                    config.getPrivateKeyFile().toPath()));
        }
        try {
            return context.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("the client's TLS files cannot be used: " + e.getMessage(), e);
        }
    }

    /** @param observer is called on the event loop */
    ManagedChannel open(String address, ConnectionObserver observer) {
        NettyChannelBuilder builder = NodeAddress.parse(address)
                .channel()
                .eventLoopGroup(loop)
                .channelType(NettyUtils.getSocketChannelClass(loop.parent()))
                .directExecutor()
                .intercept(new FrameDialer(loop, tls, MAX_RESPONSE_BYTES, observer))
                .intercept(interceptors)
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .disableRetry();
        WatchedChannels.watch(builder, tls, ConnectionUse.CLIENT, observer);
        TokenHeader.attach(builder, token, tls.isPresent());
        return builder.build();
    }
}
