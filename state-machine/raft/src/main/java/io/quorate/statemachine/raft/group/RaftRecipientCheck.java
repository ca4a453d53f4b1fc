package io.quorate.statemachine.raft.group;

import io.quorate.topology.PeerId;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses Raft messages that are meant for another peer, which Ratis does not check. Otherwise a node that has taken another member's
 * address would acknowledge entries for both, and count twice toward a majority.
 */
public record RaftRecipientCheck(PeerId self) implements ServerInterceptor {
    /** Puts this check before everything that the parameters mount so far. */
    public void install(Parameters parameters) {
        GrpcServices.Customizer mounted = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> mounted.customize(builder, types).intercept(this));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return listener;
        }
        ByteString own = ByteString.copyFromUtf8(self.toString());
        return new SimpleForwardingServerCallListener<>(listener) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                ByteString meant = recipientOf(message).orElse(own);
                refused = !meant.equals(own);
                if (refused) {
                    call.close(
                            Status.UNAVAILABLE.withDescription(
                                    self + " is at this address, not " + meant.toStringUtf8()),
                            new Metadata());
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static Optional<ByteString> recipientOf(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return Optional.of(append.getServerRequest().getReplyId());
        }
        if (message instanceof InstallSnapshotRequestProto install) {
            return Optional.of(install.getServerRequest().getReplyId());
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return Optional.of(vote.getServerRequest().getReplyId());
        }
        return message instanceof StartLeaderElectionRequestProto start
                ? Optional.of(start.getServerRequest().getReplyId())
                : Optional.empty();
    }
}
