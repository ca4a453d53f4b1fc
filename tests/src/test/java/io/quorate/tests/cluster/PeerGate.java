package io.quorate.tests.cluster;

import io.quorate.statemachine.raft.replication.TermProbes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Stands before a node's services: refuses the calls of other replicas while it is closed, swallows them while silent. */
public final class PeerGate implements ServerInterceptor {
    private static final String SERVICE = "quorate.Peer";
    /** The second byte of a call that asks for a read index. */
    private static final byte READ_INDEX = 1;

    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean silent = new AtomicBoolean();
    private final AtomicInteger refusedReads = new AtomicInteger();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (ControlStreamCut.concerns(call)) {
            return new ControlStreamCut(() -> closed.get() || silent.get()).interceptCall(call, headers, next);
        }
        if (!call.getMethodDescriptor().getServiceName().equals(SERVICE)) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (TermProbes.isProbe(message) && (closed.get() || silent.get())) {
                        call.request(1); // The probe is lost, so the leader falls back on a call.
                    } else {
                        super.onMessage(message);
                    }
                }
            };
        }
        if (closed.get()) {
            call.request(1);
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q message) {
                    if (call.getMethodDescriptor().getBareMethodName().equals("Call")
                            && ((byte[]) message)[1] == READ_INDEX) {
                        refusedReads.incrementAndGet();
                    }
                    call.close(Status.UNAVAILABLE.withDescription("partition"), new Metadata());
                }
            };
        }
        return silent.get() ? new ServerCall.Listener<>() {} : next.startCall(call, headers);
    }

    /** Refuses calls from now on, or no longer. */
    public void close(boolean now) {
        closed.set(now);
    }

    /** Takes calls and never answers them, or answers again. */
    public void silence(boolean now) {
        silent.set(now);
    }

    /** Questions for a read index that it has refused so far. */
    public int refusedReads() {
        return refusedReads.get();
    }
}
