package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.net.memory.BufferBudget;
import io.quorate.statemachine.client.net.memory.CallMemory;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.resource.HeapShares.Share;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.apache.ratis.thirdparty.io.grpc.Codec;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.DecompressorRegistry;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Limits the calls, message sizes and buffers of a node's port. Each service that clients can call has limits of its own, so none starves
 * another or the traffic between nodes. Thread-safe.
 */
public final class PortLimits extends ServerStreamTracer.Factory implements ServerInterceptor {
    private static final int BYTES_PER_CALL = 4 << 10;

    private record Service(BufferBudget buffers, int maxMessageBytes, boolean unary, Semaphore calls) {}

    private final int maxCalls;
    private final Map<String, Service> services;
    /** Everything else is traffic between nodes, whose messages only the server's own setting limits. */
    private final Service nodes;

    PortLimits(int maxMessageBytes, HeapShares heap) {
        this.maxCalls =
                (int) Math.min(Integer.MAX_VALUE, Math.max(4096, heap.bytesOf(Share.PORT_CALLS) / BYTES_PER_CALL));
        long requests = Math.max(32 << 20, heap.bytesOf(Share.PORT_BUFFERS));
        this.services = Map.of(
                QuorateMethods.CLIENT_SERVICE, service(requests, maxMessageBytes, false),
                QuorateMethods.ADMIN_SERVICE, service(requests, maxMessageBytes, true),
                QuorateMethods.SHIP_SERVICE, service(requests, maxMessageBytes, false),
                QuorateMethods.CHUNK_SERVICE, service(2 * requests, maxMessageBytes, true));
        this.nodes = service(4 * requests, Integer.MAX_VALUE, false);
    }

    private Service service(long bufferBytes, int maxMessageBytes, boolean unary) {
        return new Service(
                new BufferBudget(bufferBytes, System::nanoTime), maxMessageBytes, unary, new Semaphore(maxCalls));
    }

    public static PortLimits of(StreamLimits limits, HeapShares heap) {
        return new PortLimits(limits.maxInboundBytes(), heap);
    }

    /** Also turns off gRPC's compression, with which a message could grow after it was counted. No release uses it. */
    public NettyServerBuilder install(NettyServerBuilder server) {
        return server.addStreamTracerFactory(this)
                .intercept(this)
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false));
    }

    /** Returns the bytes that are charged to a service's buffers. */
    long bufferedBytes(String service) {
        return services.getOrDefault(service, nodes).buffers().totalBytes();
    }

    /** Returns true while the stream of a further client would be refused. */
    boolean refusesClients() {
        return services.get(QuorateMethods.CLIENT_SERVICE).calls().availablePermits() == 0;
    }

    private Service serviceOf(String method) {
        return services.getOrDefault(
                Objects.requireNonNullElse(MethodDescriptor.extractFullServiceName(method), ""), nodes);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        Service service = serviceOf(method);
        return new CallMemory(method, service.buffers(), service.maxMessageBytes(), service.unary());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Service service = serviceOf(call.getMethodDescriptor().getFullMethodName());
        if (service != nodes) {
            if (!service.calls().tryAcquire()) {
                String full = "the node has reached its limit of " + maxCalls + " open calls of "
                        + call.getMethodDescriptor().getServiceName();
                call.close(Status.RESOURCE_EXHAUSTED.withDescription(full), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            // gRPC cancels a call's context however the call ends.
            Context.current().addListener(ended -> service.calls().release(), Runnable::run);
        }
        return next.startCall(call, headers);
    }
}
