package io.quorate.statemachine.client;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.RequestCodec;
import io.quorate.statemachine.client.wire.ResponseCodec;
import io.quorate.statemachine.client.wire.WireMessage;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A link to a node in another process: one stream on a channel of its own. */
final class NetworkLink implements NodeLink {
    private final ManagedChannel channel;
    private final ClientCall<WireMessage, WireMessage> call;

    NetworkLink(ManagedChannel channel) {
        this.channel = channel;
        this.call = channel.newCall(QuorateMethods.STREAM, CallOptions.DEFAULT);
    }

    @Override
    public void start(Listener listener) {
        ClientCall.Listener<WireMessage> events = new ClientCall.Listener<>() {
            @Override
            public void onReady() {
                listener.ready();
            }

            @Override
            public void onMessage(WireMessage message) {
                listener.answered(() -> {
                    call.request(1);
                    return ResponseCodec.decode(message.joined());
                });
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                listener.closed(status);
            }
        };
        call.start(events, new Metadata());
        call.request(2);
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void send(List<ClientRequest> requests) {
        call.sendMessage(RequestCodec.encode(requests));
    }

    @Override
    public void finish() {
        call.halfClose();
    }

    @Override
    public void close(String cause) {
        call.cancel(cause, null);
        channel.shutdownNow();
    }
}
