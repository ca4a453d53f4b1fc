package io.quorate.statemachine.service;

import io.quorate.statemachine.client.net.QuorateMethods;
import io.quorate.statemachine.client.wire.WireMessage;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Connects a client to the {@link ClientService} of its own process. The messages and their handlers are those of the network, so the
 * same sessions and checks apply. Both ends run on the client's thread, each message as a task of its own. There is no flow control,
 * because the client keeps within the credit that the node's welcome gives it.
 */
public final class InProcessCall extends ClientCall<WireMessage, WireMessage> {

    private final Supplier<Optional<ClientService>> service;
    private final Supplier<String> whyUnavailable;
    private final Executor loop;

    private Listener<WireMessage> client;
    private Optional<ServerCall.Listener<WireMessage>> server = Optional.empty();
    private boolean ended;

    private InProcessCall(Supplier<Optional<ClientService>> service, Supplier<String> whyUnavailable, Executor loop) {
        this.service = service;
        this.whyUnavailable = whyUnavailable;
        this.loop = loop;
    }

    /** Returns an interceptor that diverts a client's stream to the service. The stream fails as soon as there is no service. */
    public static ClientInterceptor to(
            Supplier<Optional<ClientService>> service, Supplier<String> whyUnavailable, Executor loop) {
        return new ClientInterceptor() {
            @Override
            @SuppressWarnings("unchecked") // A client calls only QuorateMethods.STREAM.
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel network) {
                return (ClientCall<Q, A>) new InProcessCall(service, whyUnavailable, loop);
            }
        };
    }

    static boolean isEnd(ServerCall<?, ?> call) {
        return call instanceof InProcessCall.ServerEnd;
    }

    @Override
    public void start(Listener<WireMessage> listener, Metadata headers) {
        client = listener;
        server = service.get().map(serving -> serving.open(new ServerEnd()));
        toServer(ServerCall.Listener::onReady);
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(WireMessage message) {
        toServer(stream -> stream.onMessage(message));
    }

    @Override
    public void halfClose() {
        toServer(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void cancel(String message, Throwable cause) {
        later(() -> end(Status.CANCELLED.withDescription(message)));
    }

    private void toServer(Consumer<ServerCall.Listener<WireMessage>> event) {
        later(() -> server.filter(stream -> service.get().isPresent())
                .ifPresentOrElse(event, () -> end(Status.UNAVAILABLE.withDescription(whyUnavailable.get()))));
    }

    private void later(Runnable task) {
        loop.execute(() -> {
            try {
                if (!ended) {
                    task.run();
                }
            } catch (RuntimeException e) {
                end(Status.INTERNAL.withDescription(e.toString()));
                throw e;
            }
        });
    }

    private void end(Status status) {
        ended = true;
        server.ifPresent(ServerCall.Listener::onCancel);
        client.onClose(status, new Metadata());
    }

    private final class ServerEnd extends ServerCall<WireMessage, WireMessage> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(WireMessage message) {
            later(() -> client.onMessage(message));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            later(() -> end(status));
        }

        @Override
        public boolean isCancelled() {
            return ended;
        }

        @Override
        public MethodDescriptor<WireMessage, WireMessage> getMethodDescriptor() {
            return QuorateMethods.STREAM;
        }
    }
}
