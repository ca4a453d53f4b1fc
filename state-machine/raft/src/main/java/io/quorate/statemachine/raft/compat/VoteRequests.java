package io.quorate.statemachine.raft.compat;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Keeps a candidate from asking for votes in vain. Its requests get longer deadlines while the node is short of CPU. A replica that would
 * have to decline its election cannot win one, because each decline costs a term and a reopening of the group. It still sends pre-votes,
 * and ignores the grants: only the reply to a pre-vote tells a replica that it was removed while it was down.
 *
 * @param slowdown of this node
 * @param mayLead whether the sender of a request could accept its election
 */
public record VoteRequests(Supplier<Slowdown> slowdown, Predicate<RaftRpcRequestProto> mayLead)
        implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (!method.equals(RaftServerProtocolServiceGrpc.getRequestVoteMethod())) {
            return next.newCall(method, options);
        }
        long nanos = Timeout.VOTES.of(options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS), slowdown.get());
        ClientCall<Q, A> call = next.newCall(method, options.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS));
        return new SimpleForwardingClientCall<>(call) {
            private volatile boolean declines;

            @Override
            public void start(Listener<A> ratis, Metadata headers) {
                Listener<A> replies = new SimpleForwardingClientCallListener<>(ratis) {
                    @Override
                    public void onMessage(A reply) {
                        super.onMessage(declines ? refusal(reply) : reply);
                    }
                };
                super.start(replies, headers);
            }

            @Override
            public void sendMessage(Q request) {
                RequestVoteRequestProto vote = (RequestVoteRequestProto) request;
                declines = !mayLead.test(vote.getServerRequest());
                if (declines && !vote.getPreVote()) {
                    throw Status.UNAVAILABLE
                            .withDescription("this replica must not lead, so it asks for no votes")
                            .asRuntimeException();
                }
                super.sendMessage(request);
            }
        };
    }

    @SuppressWarnings("unchecked") // The method's replies have this type.
    private static <A> A refusal(A reply) {
        RequestVoteReplyProto vote = (RequestVoteReplyProto) reply;
        return (A) vote.toBuilder()
                .setServerReply(vote.getServerReply().toBuilder().setSuccess(false))
                .build();
    }
}
