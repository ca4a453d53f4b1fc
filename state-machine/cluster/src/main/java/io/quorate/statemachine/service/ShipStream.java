package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * One primary's stream to a standby: requests are answered in their order. At most {@link #WINDOW} of them are in work; no more is read
 * until the first is answered, which holds the sender back.
 *
 * <p>Threads: the listener's methods are called one at a time by the transport; {@link #answer} by any thread.
 */
final class ShipStream extends ServerCall.Listener<WireMessage> {
    private static final int WINDOW = 8;

    private final ServerCall<WireMessage, WireMessage> call;
    private final ShipService service;
    private final Optional<CallAccess> access;
    /** In the order of the requests. Guarded by itself, as the call is. */
    private final Deque<CompletableFuture<ShipAnswer>> unanswered = new ArrayDeque<>();

    private boolean halfClosed;
    private boolean closed;

    ShipStream(ServerCall<WireMessage, WireMessage> call, ShipService service) {
        this.call = call;
        this.service = service;
        this.access = CallAccess.of(call);
        call.sendHeaders(new Metadata());
        call.request(WINDOW);
    }

    @Override
    public void onMessage(WireMessage message) {
        CompletableFuture<ShipAnswer> answer;
        try {
            ShipRequest request = ShipRequest.decode(message.joined());
            Optional<String> refusal =
                    access.flatMap(caller -> caller.refusal(AccessRole.SHIPPER, "shipping to shard", request.shard()));
            if (refusal.isPresent()) {
                close(Status.PERMISSION_DENIED.withDescription(refusal.get()));
                return;
            }
            answer = service.take(request);
        } catch (CorruptFormatException malformed) {
            close(Status.INVALID_ARGUMENT.withDescription("malformed message: " + malformed.getMessage()));
            return;
        }
        synchronized (unanswered) {
            unanswered.add(answer);
        }
        answer.whenComplete((done, bug) -> answer());
    }

    private void answer() {
        synchronized (unanswered) {
            while (!closed && !unanswered.isEmpty() && unanswered.peek().isDone()) {
                CompletableFuture<ShipAnswer> first = unanswered.poll();
                if (first.isCompletedExceptionally()) {
                    close(Status.INTERNAL.withDescription("a standby met a bug; its node's log has more"));
                    return;
                }
                call.sendMessage(WireMessage.of(first.join().encode()));
                call.request(1);
            }
            if (halfClosed && unanswered.isEmpty()) {
                close(Status.OK);
            }
        }
    }

    private void close(Status status) {
        synchronized (unanswered) {
            if (!closed) {
                closed = true;
                call.close(status, new Metadata());
            }
        }
    }

    @Override
    public void onHalfClose() {
        synchronized (unanswered) {
            halfClosed = true;
        }
        answer();
    }

    @Override
    public void onCancel() {
        synchronized (unanswered) {
            closed = true;
        }
    }
}
