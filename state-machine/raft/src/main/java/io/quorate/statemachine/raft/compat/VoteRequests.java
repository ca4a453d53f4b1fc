package io.quorate.statemachine.raft.compat;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Keeps a candidate from asking for votes in vain. Its requests get longer deadlines while the node is short of CPU. A replica that would
 * have to decline its election sends none, because each decline costs a term and a reopening of the group.
 *
 * @param stretch returns the time that a request may take, given the configured one
 * @param mayLead whether the sender of a request could accept its election
 */
public record VoteRequests(LongUnaryOperator stretch, Predicate<RaftRpcRequestProto> mayLead)
        implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (!method.equals(RaftServerProtocolServiceGrpc.getRequestVoteMethod())) {
            return next.newCall(method, options);
        }
        long nanos = stretch.applyAsLong(options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS));
        ClientCall<Q, A> call = next.newCall(method, options.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS));
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void sendMessage(Q request) {
                if (!mayLead.test(((RequestVoteRequestProto) request).getServerRequest())) {
                    throw Status.UNAVAILABLE
                            .withDescription("this replica must not lead, so it asks for no votes")
                            .asRuntimeException();
                }
                super.sendMessage(request);
            }
        };
    }
}
