package io.quorate.statemachine.client.net;

import io.quorate.statemachine.access.AccessToken;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;

/** Carries a bearer token in the headers of gRPC calls. */
public final class TokenHeader {
    public static final Metadata.Key<String> KEY = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private TokenHeader() {}

    /** @throws IllegalArgumentException if there is a token and it would travel in plain text */
    public static void requireTls(Optional<AccessToken> token, boolean tls) {
        if (token.isPresent() && !tls) {
            throw new IllegalArgumentException("a token is never sent in plain text; configure TLS first");
        }
    }

    /** Makes every call of a channel carry the token, if there is one. */
    public static void attach(NettyChannelBuilder channel, Optional<AccessToken> token, boolean tls) {
        requireTls(token, tls);
        token.ifPresent(present -> {
            Metadata headers = new Metadata();
            headers.put(KEY, "Bearer " + present.secret());
            channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        });
    }
}
