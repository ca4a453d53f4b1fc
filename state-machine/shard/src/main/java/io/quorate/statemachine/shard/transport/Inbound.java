package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.engine.PeerTransport.Receiver;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The receiving end of a stream or a call. gRPC calls it from one thread at a time, and any thread may close it. */
final class Inbound extends ServerCall.Listener<Frame> {
    private static final Logger log = LoggerFactory.getLogger(Inbound.class);
    private static final int FRAMES_AHEAD = 32;

    private final ServerCall<Frame, Bytes> call;
    private final boolean stream;
    private final Supplier<Receiver> receiver;
    private final Consumer<Inbound> ended;
    private final MessageAssembler assembler = new MessageAssembler();
    /** Checks since the last acknowledgement. */
    private final AtomicInteger checks = new AtomicInteger(1);

    private int framesRead;
    private Bytes request;
    private volatile boolean closed;

    Inbound(ServerCall<Frame, Bytes> call, Supplier<Receiver> receiver, Consumer<Inbound> ended) {
        this.call = call;
        this.stream = call.getMethodDescriptor().getFullMethodName().equals(EngineMethods.STREAM.getFullMethodName());
        this.receiver = receiver;
        this.ended = ended;
    }

    boolean isStream() {
        return stream;
    }

    synchronized void start() {
        if (!closed) {
            call.sendHeaders(new Metadata());
            call.request(FRAMES_AHEAD);
        }
    }

    @Override
    public void onMessage(Frame frame) {
        if (closed) {
            return;
        }
        try {
            boolean data = assembler.read(frame, this::take);
            if (++framesRead == FRAMES_AHEAD / 2) {
                call.request(framesRead);
                framesRead = 0;
            }
            if (stream && (!data || checks.get() > 0)) {
                checks.set(0);
                write(Bytes.EMPTY);
            }
        } catch (IOException | RuntimeException e) {
            log.warn("closing a peer's engine stream, because a message was refused: {}", e.toString());
            close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
        }
    }

    private void take(Bytes message) {
        if (stream) {
            receiver.get().receive(message);
        } else if (request == null) {
            request = message;
        } else {
            throw new CorruptFormatException("a call has more than one request");
        }
    }

    @Override
    public void onHalfClose() {
        if (stream || closed) {
            close(Status.OK);
        } else if (request == null) {
            close(Status.INVALID_ARGUMENT.withDescription("a call ends before its request is complete"));
        } else {
            try {
                receiver.get().answer(request).whenComplete(this::respond);
            } catch (RuntimeException e) {
                respond(null, e);
            }
        }
    }

    private void respond(Bytes answer, Throwable failure) {
        if (failure == null) {
            write(answer);
            close(Status.OK);
        } else {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            close(Status.ABORTED.withDescription(cause.getMessage()));
        }
    }

    private synchronized void write(Bytes message) {
        // A sender that does not read its acknowledgements gets no more of them.
        if (!closed && (!stream || call.isReady())) {
            call.sendMessage(message);
        }
    }

    /** Closes a stream whose sender has vanished. A live sender pings, and a call has a deadline. */
    void check(TransportLimits limits) {
        if (stream && checks.incrementAndGet() > 2 * TransportLimits.SLOW_PEER_FACTOR * limits.stallChecks()) {
            close(Status.UNAVAILABLE.withDescription("the sender has stopped sending"));
        }
    }

    void close(Status status) {
        synchronized (this) {
            if (!closed) {
                closed = true;
                call.close(status, new Metadata());
            }
        }
        ended.accept(this);
    }

    @Override
    public void onCancel() {
        closed = true;
        ended.accept(this);
    }
}
