package io.quorate.tests.junit;

import io.quorate.statemachine.client.net.SenderHeader;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageOrBuilder;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Ends a call to one node at its first message that would cross a partition. A caller that names no node is on the majority's side.
 *
 * @param isolated the names of the nodes that are cut off now
 */
record PartitionFilter(String self, Set<String> isolated) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<String> caller = Optional.ofNullable(headers.get(SenderHeader.KEY));
        BreakableCall<Q, A> link = new BreakableCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(link, headers)) {
            @Override
            public void onMessage(Q message) {
                String sender = caller.or(() -> raftSender(message)).orElse("");
                if (!sender.equals(self) && (isolated.contains(self) || isolated.contains(sender))) {
                    link.cut();
                }
                if (!link.broken) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!link.broken) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onComplete() {
                if (link.broken) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    private static Optional<String> raftSender(Object message) {
        Stream<Object> fields =
                message instanceof MessageOrBuilder proto ? proto.getAllFields().values().stream() : Stream.empty();
        return fields.filter(RaftRpcRequestProto.class::isInstance)
                .map(RaftRpcRequestProto.class::cast)
                .map(request -> request.getRequestorId().toStringUtf8().split("\\.", 2)[0])
                .findFirst();
    }

    /** Drops what a service still sends after the call was cut. */
    private static final class BreakableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile boolean broken;
        private boolean closed;

        BreakableCall(ServerCall<Q, A> call) {
            super(call);
        }

        void cut() {
            broken = true;
            close(Status.UNAVAILABLE.withDescription("the test has partitioned the cluster"), new Metadata());
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }
}
