package io.quorate.tests.shipping;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A node's stream for shipping, as somebody sees it who is on the wire: overhears requests, and sends any bytes. Thread-safe. */
final class ShipWire implements ServerInterceptor {
    private final List<Bytes> overheard = new CopyOnWriteArrayList<>();

    /** What came back over a stream, and how it ended. */
    record Reply(List<ShipAnswer> answers, Status status) {}

    /** Sends messages over a new stream, and waits for its end. */
    static Reply send(String address, Bytes... messages) {
        ManagedChannel channel = GrpcWiring.connect(address, Optional.empty());
        try {
            List<ShipAnswer> answers = new ArrayList<>();
            CompletableFuture<Reply> reply = new CompletableFuture<>();
            ClientCall<WireMessage, WireMessage> call =
                    channel.newCall(QuorateMethods.SHIP, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(WireMessage message) {
                            answers.add(ShipAnswer.decode(message.joined()));
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            reply.complete(new Reply(answers, status));
                        }
                    },
                    new Metadata());
            call.request(messages.length);
            for (Bytes message : messages) {
                call.sendMessage(WireMessage.of(message));
            }
            call.halfClose();
            return reply.join();
        } finally {
            channel.shutdownNow();
        }
    }

    /** With a bit that the wire has changed. */
    static Bytes flipped(Bytes whole) {
        byte[] bytes = whole.toArray();
        bytes[bytes.length - 1] ^= 1;
        return Bytes.wrap(bytes);
    }

    /** How many requests so far were more than a question. */
    long batches() {
        return overheard.stream()
                .filter(request -> !ShippedEntries.asksOnly(
                        ShipRequest.decode(request).record().payload()))
                .count();
    }

    /** All requests so far. */
    List<Bytes> overheard() {
        return List.copyOf(overheard);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (QuorateMethods.SHIP
                        .getServiceName()
                        .equals(call.getMethodDescriptor().getServiceName())) {
                    overheard.add(((WireMessage) message).joined());
                }
                super.onMessage(message);
            }
        };
    }
}
