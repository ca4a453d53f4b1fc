package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** {@link StandbyLink} by a stream to the port on which a node serves its clients. */
final class GrpcStandbyLink extends ClientCall.Listener<WireMessage> implements StandbyLink {
    private final String address;
    private final ManagedChannel channel;
    private final ClientCall<WireMessage, WireMessage> call;
    /** In the order of the requests. Guarded by itself, as the call is. */
    private final Deque<CompletableFuture<ShipAnswer>> waiting = new ArrayDeque<>();

    private Optional<StandbyLostException> lost = Optional.empty();
    private boolean reached;

    GrpcStandbyLink(String address, Optional<TlsFiles> tls, Optional<AccessToken> token) {
        this.address = address;
        this.channel = GrpcWiring.connect(address, tls, token);
        this.call = channel.newCall(QuorateMethods.SHIP, CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.request(1);
    }

    @Override
    public CompletableFuture<ShipAnswer> send(ShipRequest request) {
        CompletableFuture<ShipAnswer> answer = new CompletableFuture<>();
        synchronized (waiting) {
            if (lost.isPresent()) {
                return CompletableFuture.failedFuture(lost.get());
            }
            waiting.add(answer);
            call.sendMessage(
                    WireMessage.of(List.of(request.head(), request.record().encoded())));
        }
        return answer;
    }

    @Override
    public void onHeaders(Metadata headers) {
        synchronized (waiting) {
            reached = true;
        }
    }

    @Override
    public void onMessage(WireMessage message) {
        ShipAnswer answer;
        try {
            answer = ShipAnswer.decode(message.joined());
        } catch (CorruptFormatException e) {
            lose(new StandbyLostException("node at " + address + " broke the protocol: " + e.getMessage(), e));
            return;
        }
        CompletableFuture<ShipAnswer> first;
        synchronized (waiting) {
            first = waiting.poll();
            call.request(1);
        }
        if (first != null) {
            first.complete(answer);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        String why = "node at " + address + ": "
                + ConnectionProblem.of(status, reached).text();
        lose(
                ConnectionProblem.isRefusal(status)
                        ? new StandbyLostException(why, new PermissionDeniedException(why))
                        : new StandbyLostException(why));
    }

    private void lose(StandbyLostException why) {
        List<CompletableFuture<ShipAnswer>> unanswered;
        synchronized (waiting) {
            lost = lost.or(() -> Optional.of(why));
            unanswered = List.copyOf(waiting);
            waiting.clear();
        }
        unanswered.forEach(answer -> answer.completeExceptionally(why));
    }

    @Override
    public void close() {
        call.cancel("no more is sent", null);
        channel.shutdownNow();
    }
}
