package io.quorate.tests.cluster;

import io.quorate.statemachine.shard.transport.ControlStreams;
import java.io.InputStream;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Breaks a node's control streams while a condition holds, so that their calls come as unary ones, which a test can refuse. */
record ControlStreamCut(BooleanSupplier cuts) implements ServerInterceptor {
    static boolean concerns(ServerCall<?, ?> call) {
        return ControlStreams.SERVICE.equals(call.getMethodDescriptor().getServiceName());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!concerns(call)) {
            return next.startCall(call, headers);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                // The node closes a stream on which a request is empty.
                super.onMessage(
                        cuts.getAsBoolean()
                                ? call.getMethodDescriptor().parseRequest(InputStream.nullInputStream())
                                : message);
            }
        };
    }
}
