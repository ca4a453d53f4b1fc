package io.quorate.tests.cluster;

import io.quorate.statemachine.raft.replication.TermProbes;
import io.quorate.statemachine.shard.peer.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Stands before a follower, and disturbs the two ways in which a leader asks for its term. */
public final class ProbeGate implements ServerInterceptor {
    /** What happens to a probe on the stream of entries. */
    public enum Mode {
        PASS,
        DROP,
        /** Its reply waits until a probe passes on that stream, and leaves just before the reply to that one. */
        DELAY_REPLY,
        /** Ratis answers it, as on a node of an earlier release. */
        LEAVE_TO_RATIS,
        RESET
    }

    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicInteger droppedCalls = new AtomicInteger();
    private final AtomicInteger delayed = new AtomicInteger();
    private final AtomicInteger released = new AtomicInteger();
    private volatile Mode mode = Mode.PASS;
    private volatile boolean dropsCalls;

    /** @param callsAnswered whether the unary calls for the term are answered */
    public void set(Mode onStream, boolean callsAnswered) {
        mode = onStream;
        dropsCalls = !callsAnswered;
    }

    public int probes() {
        return probes.get();
    }

    public int droppedCalls() {
        return droppedCalls.get();
    }

    public int delayed() {
        return delayed.get();
    }

    public int released() {
        return released.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean peerCall = call.getMethodDescriptor().getFullMethodName().equals("quorate.Peer/Call");
        DelayingCall<Q, A> delaying = new DelayingCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(delaying, headers)) {
            private boolean dropped;

            @Override
            public void onMessage(Q message) {
                if (TermProbes.isProbe(message)) {
                    onProbe(message);
                } else if (peerCall
                        && dropsCalls
                        && ((byte[]) message)[1] == PeerMessage.Operation.LOG_STATE.ordinal()) {
                    dropped = true;
                    droppedCalls.incrementAndGet();
                } else {
                    super.onMessage(message);
                }
            }

            private void onProbe(Q probe) {
                Mode now = mode;
                probes.incrementAndGet();
                if (now == Mode.DROP) {
                    call.request(1);
                } else if (now == Mode.RESET) {
                    delaying.close(Status.UNAVAILABLE, new Metadata());
                } else if (now == Mode.LEAVE_TO_RATIS) {
                    super.onMessage(call.getMethodDescriptor()
                            .parseRequest(disguise((AppendEntriesRequestProto) probe)
                                    .toByteString()
                                    .newInput()));
                } else {
                    delaying.delay(now == Mode.DELAY_REPLY);
                    super.onMessage(probe);
                }
            }

            @Override
            public void onHalfClose() {
                if (!dropped) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Adds the leader's commit index in a form that tells nothing. */
    private static AppendEntriesRequestProto disguise(AppendEntriesRequestProto probe) {
        return probe.toBuilder()
                .addCommitInfos(CommitInfoProto.newBuilder()
                        .setServer(RaftPeerProto.newBuilder()
                                .setId(probe.getServerRequest().getRequestorId()))
                        .setCommitIndex(-1))
                .build();
    }

    private final class DelayingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final List<A> held = new ArrayList<>();
        private boolean delays;

        DelayingCall(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized void delay(boolean now) {
            delays = now;
            if (!now) {
                released.addAndGet(held.size());
                held.forEach(super::sendMessage);
                held.clear();
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (delays && message instanceof AppendEntriesReplyProto reply && reply.getIsHearbeat()) {
                held.add(message);
                delayed.incrementAndGet();
            } else {
                super.sendMessage(message);
            }
        }
    }
}
