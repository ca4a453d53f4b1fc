package io.quorate.statemachine.client.net;

import io.quorate.topology.NodeId;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;

/** Names the node that makes a call, so that a test cluster can partition its nodes. It proves nothing, and no node relies on it. */
public final class SenderHeader {

    public static final Metadata.Key<String> KEY = Metadata.Key.of("quorate-sender", Metadata.ASCII_STRING_MARSHALLER);

    private SenderHeader() {}

    /** Returns an interceptor that adds the header. */
    public static ClientInterceptor of(NodeId sender) {
        Metadata headers = new Metadata();
        headers.put(KEY, sender.value());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
