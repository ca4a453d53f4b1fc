package io.quorate.statemachine.shard.peer;

import io.quorate.topology.PeerId;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;

/**
 * Refuses the {@link PeerCalls} that are meant for another peer. Their answers count toward the majorities of reads and write concerns,
 * so a node that has taken another member's address must not give them. Calls of older builds name no peer, and pass.
 */
public record PeerRecipientCheck(PeerId self) implements ServerInterceptor {
    private static final Metadata.Key<String> RECIPIENT =
            Metadata.Key.of("quorate-peer", Metadata.ASCII_STRING_MARSHALLER);

    /** Returns a channel whose calls only this peer answers. */
    static Channel addressed(Channel channel, PeerId peer) {
        Metadata headers = new Metadata();
        headers.put(RECIPIENT, peer.toString());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    public ServerServiceDefinition guard(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String meant = headers.get(RECIPIENT);
        if (meant == null || meant.equals(self.toString())) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription(self + " is at this address, not " + meant), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
