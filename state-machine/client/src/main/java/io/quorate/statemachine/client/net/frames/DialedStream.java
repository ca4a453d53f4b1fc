package io.quorate.statemachine.client.net.frames;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.Future;

/** The caller's end of a stream that may move to frames. */
final class DialedStream<Q, A> extends FrameStream<A, Q> {
    /** A shorter stream, such as that of a single command, is not worth a second connection. */
    private static final int MESSAGES_BEFORE_DIALING = 8;

    private final ClientCall<Q, A> grpc;
    private final FrameDialer dialer;
    private final String authority;
    private final AtomicReference<String> ticket = new AtomicReference<>();

    private ClientCall.Listener<A> listener;
    private boolean sendingEnded;
    /** Why this end cancelled the call; null if it did not. */
    private volatile Status failure;

    // The event loop owns the following fields. The call ends when both gRPC and the frames have.
    private Status status;
    private Metadata trailers;
    private Future<?> linger;
    private boolean drained;
    private boolean finished;

    DialedStream(ClientCall<Q, A> grpc, MethodDescriptor<Q, A> method, FrameDialer dialer, String authority) {
        super(method.getResponseMarshaller(), method.getRequestMarshaller(), dialer.maxMessageBytes());
        this.grpc = grpc;
        this.dialer = dialer;
        this.authority = authority;
    }

    ClientCall<Q, A> call() {
        return new Call();
    }

    private void dialIfBusy() {
        String offered = sentByGrpc() < MESSAGES_BEFORE_DIALING ? null : ticket.getAndSet(null);
        if (offered != null) {
            dialer.dial(grpc.getAttributes(), authority, offered, this::accepted);
        }
    }

    /** With a node that does not know PING, the stream stays on gRPC, where silence is noticed. */
    private synchronized void accepted(FrameSocket connected, byte kind, byte[] content) {
        boolean knowsPing = content.length > 0 && content[0] == FrameSocket.KNOWS_PING;
        if (sendingEnded || kind != FrameSocket.ACCEPT || !knowsPing) {
            connected.close();
        } else {
            attach(connected);
            startSending();
            dialer.watch(connected);
        }
    }

    @Override
    void onMessage(A message) {
        listener.onMessage(message);
    }

    @Override
    void onReady() {
        listener.onReady();
    }

    @Override
    void onEnd(boolean complete) {
        drained = complete;
        if (status != null) {
            finish();
        } else if (!complete) {
            fail(LOST);
        }
    }

    @Override
    void abort(Status cause) {
        synchronized (this) {
            sendingEnded = true;
            if (failure != null) {
                return;
            }
            failure = cause;
        }
        grpc.cancel(cause.getDescription(), cause.getCause());
        if (sendsFrames()) {
            onLoop(this::finish);
        }
    }

    private void grpcClosed(Status last, Metadata lastTrailers) {
        status = last;
        trailers = lastTrailers;
        EventLoop loop = socket().orElseThrow().channel().eventLoop();
        if (drained || isStopped() || loop.isShuttingDown()) {
            finish();
        } else {
            // Answers that were sent before the status may still be on their way.
            linger = loop.schedule(this::finish, last.isOk() ? LINGER_SECONDS : 1, TimeUnit.SECONDS);
            // A loop that stops cancels its timers.
            linger.addListener(ended -> finish());
        }
    }

    private void finish() {
        if (finished || status == null) {
            return;
        }
        finished = true;
        stop();
        if (linger != null) {
            linger.cancel(false);
        }
        socket().map(FrameSocket::channel).filter(NioSocketChannel::isOpen).ifPresent(NioSocketChannel::close);
        Status reported = status.isOk() && !drained ? LOST : status;
        listener.onClose(failure == null ? reported : failure, trailers);
    }

    private final class GrpcListener extends ClientCall.Listener<A> {
        @Override
        public void onHeaders(Metadata headers) {
            String offered = headers.get(FrameSocket.TICKET_HEADER);
            headers.discardAll(FrameSocket.TICKET_HEADER);
            listener.onHeaders(headers);
            ticket.set(offered);
            dialIfBusy();
        }

        @Override
        public void onMessage(A message) {
            grpcMessage(message);
        }

        @Override
        public void onReady() {
            beforeHandOver(listener::onReady);
        }

        @Override
        public void onClose(Status last, Metadata lastTrailers) {
            synchronized (DialedStream.this) {
                sendingEnded = true;
            }
            if (sendsFrames()) {
                onLoop(() -> grpcClosed(last, lastTrailers));
            } else {
                listener.onClose(last, lastTrailers);
            }
        }
    }

    private final class Call extends SimpleForwardingClientCall<Q, A> {
        Call() {
            super(grpc);
        }

        @Override
        public void start(ClientCall.Listener<A> responses, Metadata headers) {
            listener = responses;
            headers.put(FrameSocket.VERSION_HEADER, FrameSocket.VERSION);
            grpc.start(new GrpcListener(), headers);
        }

        @Override
        public void request(int messages) {
            if (!addDemand(messages)) {
                grpc.request(messages);
            }
        }

        @Override
        public void sendMessage(Q message) {
            synchronized (DialedStream.this) {
                if (sendingEnded || send(message)) {
                    return;
                }
                grpc.sendMessage(message);
            }
            dialIfBusy();
        }

        @Override
        public boolean isReady() {
            return sendsFrames() ? isSocketReady() && !isStopped() : grpc.isReady();
        }

        @Override
        public void halfClose() {
            synchronized (DialedStream.this) {
                sendingEnded = true;
            }
            socket().ifPresentOrElse(open -> open.send(FrameSocket.END), grpc::halfClose);
        }

        @Override
        public void cancel(String message, Throwable cause) {
            fail(Status.CANCELLED.withDescription(message).withCause(cause));
        }
    }
}
