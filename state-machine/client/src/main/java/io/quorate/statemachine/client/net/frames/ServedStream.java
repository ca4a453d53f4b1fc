package io.quorate.statemachine.client.net.frames;

import io.quorate.statemachine.client.net.memory.CallMemory;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** The node's end of a stream that may move to frames. */
final class ServedStream<Q, A> extends FrameStream<Q, A> {
    private final ServerCall<Q, A> grpc;
    private final Delivery delivery;
    private final Optional<CallMemory> memory = CallMemory.current();

    private volatile ServerCall.Listener<Q> listener;
    private volatile boolean cancelled;
    private boolean closed;
    private boolean halfClosed;

    ServedStream(ServerCall<Q, A> grpc, Delivery delivery, int maxMessageBytes) {
        super(
                grpc.getMethodDescriptor().getRequestMarshaller(),
                grpc.getMethodDescriptor().getResponseMarshaller(),
                Math.min(
                        maxMessageBytes,
                        CallMemory.current().map(CallMemory::maxMessageBytes).orElse(maxMessageBytes)));
        this.grpc = grpc;
        this.delivery = delivery;
    }

    Delivery delivery() {
        return delivery;
    }

    Optional<SSLSession> session() {
        return Optional.ofNullable(grpc.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    /** Starts the call. Its ticket leaves with the response headers, so a caller that a gate refuses never learns it. */
    ServerCall.Listener<Q> start(
            Metadata headers, ServerCallHandler<Q, A> next, Map<String, ServedStream<?, ?>> tickets) {
        String ticket = UUID.randomUUID().toString();
        tickets.put(ticket, this);
        try {
            beforeHandOver(() -> listener = next.startCall(new Call(ticket), headers));
        } catch (RuntimeException e) {
            tickets.remove(ticket);
            throw e;
        }
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                grpcMessage(message);
            }

            @Override
            public void onReady() {
                beforeHandOver(listener::onReady);
            }

            @Override
            public void onHalfClose() {
                beforeHandOver(ServedStream.this::halfClose);
            }

            @Override
            public void onCancel() {
                cancelled = true;
                onComplete();
            }

            @Override
            public void onComplete() {
                tickets.remove(ticket);
                finish();
            }
        };
    }

    synchronized void accept(FrameSocket connected) {
        if (closed) {
            connected.close();
        } else {
            attach(connected);
            connected.send(FrameSocket.ACCEPT, FrameSocket.KNOWS_PING);
        }
    }

    private void finish() {
        synchronized (this) {
            closed = true;
            stop();
        }
        socket().ifPresent(open -> FrameThreads.offer(open.channel().eventLoop(), () -> release(open)));
        Runnable last = cancelled ? listener::onCancel : listener::onComplete;
        if (!beforeHandOver(last)) {
            onLoop(last);
        }
    }

    /** The caller closes the socket of a completed call, once it has read everything. */
    private void release(FrameSocket open) {
        if (grpc.isCancelled()) {
            open.close();
            return;
        }
        open.discardInput();
        dropInbox();
        Future<?> linger = open.channel().eventLoop().schedule(open::close, LINGER_SECONDS, TimeUnit.SECONDS);
        open.channel().closeFuture().addListener(done -> linger.cancel(false));
    }

    @Override
    Status holding(long bytes) {
        return memory.map(account -> account.holdingFrames(bytes)).orElse(Status.OK);
    }

    @Override
    void onMessage(Q message) {
        listener.onMessage(message);
    }

    @Override
    void onReady() {
        listener.onReady();
    }

    @Override
    void onEnd(boolean complete) {
        if (!hasPeerStarted()) {
            return; // The caller has stayed on gRPC, or else it cancels the call.
        }
        if (complete) {
            halfClose();
        } else {
            fail(LOST);
        }
    }

    private void halfClose() {
        if (!halfClosed) {
            halfClosed = true;
            listener.onHalfClose();
        }
    }

    @Override
    synchronized void abort(Status status) {
        if (!closed) {
            cancelled = true;
            end(status, new Metadata());
        }
    }

    private synchronized void end(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            stop();
            socket().ifPresent(open -> open.send(FrameSocket.END));
            grpc.close(status, trailers);
        }
    }

    private final class Call extends SimpleForwardingServerCall<Q, A> {
        private final String ticket;

        Call(String ticket) {
            super(grpc);
            this.ticket = ticket;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            headers.put(FrameSocket.TICKET_HEADER, ticket);
            grpc.sendHeaders(headers);
        }

        @Override
        public void request(int messages) {
            if (!addDemand(messages)) {
                grpc.request(messages);
            }
        }

        @Override
        public void sendMessage(A message) {
            synchronized (ServedStream.this) {
                if (!closed && !send(message)) {
                    grpc.sendMessage(message);
                }
            }
        }

        @Override
        public boolean isReady() {
            return sendsFrames() ? isSocketReady() && !isStopped() : grpc.isReady();
        }

        @Override
        public boolean isCancelled() {
            return cancelled || grpc.isCancelled();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(status, trailers);
        }
    }
}
