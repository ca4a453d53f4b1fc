package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.shard.address.AddressBook;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Asks for no votes until another node has accepted this one's new address. A voter cannot tell where a request comes from, so it would
 * elect a disk image whose original runs.
 */
record NoCampaignWhileMoving(AddressBook book) implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (book.isMoving() && method.equals(RaftServerProtocolServiceGrpc.getRequestVoteMethod())) {
            throw Status.UNAVAILABLE
                    .withDescription("no other node has accepted this one's new address yet")
                    .asRuntimeException();
        }
        return next.newCall(method, options);
    }
}
