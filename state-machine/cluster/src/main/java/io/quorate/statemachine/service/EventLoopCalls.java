package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.shard.transport.ControlStreams;
import io.quorate.statemachine.shard.transport.EngineTransport;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;

/**
 * Serves the streams of clients and engines on the transport's event loops, which saves a hand-over each way; leaves all other calls, Ratis' own and
 * administrative ones that may block, to the server's pool. For {@code ServerBuilder.callExecutor}.
 */
final class EventLoopCalls implements ServerCallExecutorSupplier {
    @Override
    public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        String service = call.getMethodDescriptor().getServiceName();
        boolean stream = QuorateMethods.CLIENT_SERVICE.equals(service)
                || EngineTransport.SERVICE.equals(service)
                || ControlStreams.SERVICE.equals(service);
        return stream ? Runnable::run : null;
    }
}
