package io.quorate.cli.command;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A call of any gRPC method, with the messages that a test chooses. */
public final class RawCall extends ClientCall.Listener<WireMessage> {
    private final ClientCall<WireMessage, WireMessage> call;
    private final CompletableFuture<Status> closed = new CompletableFuture<>();
    private final List<WireMessage> answers = new CopyOnWriteArrayList<>();

    public RawCall(ManagedChannel channel, String method) {
        call = channel.newCall(
                QuorateMethods.STREAM.toBuilder().setFullMethodName(method).build(),
                CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    public RawCall send(WireMessage message) {
        call.sendMessage(message);
        return this;
    }

    /** Ends the requests, and waits for the end of the call. */
    public Status finish() {
        call.halfClose();
        return closed.join();
    }

    public List<WireMessage> answers() {
        return answers;
    }

    @Override
    public void onMessage(WireMessage message) {
        answers.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed.complete(status);
    }
}
