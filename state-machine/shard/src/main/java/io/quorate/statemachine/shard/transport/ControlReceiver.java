package io.quorate.statemachine.shard.transport;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** The answering end of one of the {@link ControlStreams}. Thread-safe. */
final class ControlReceiver extends ServerCall.Listener<Bytes> {
    /** The most requests that may wait for their handlers. */
    private static final int OPEN_REQUESTS = 64;

    private final ServerCall<Bytes, Bytes> call;
    private final Map<String, ControlStreams.Handler> handlers;
    private final Consumer<ControlReceiver> ended;
    private final AtomicBoolean used = new AtomicBoolean(true);

    private volatile boolean closed;

    /** The requests that were answered while the caller did not read. Their replacements are accepted after it does. */
    private int withheld;

    ControlReceiver(
            ServerCall<Bytes, Bytes> call,
            Map<String, ControlStreams.Handler> handlers,
            Consumer<ControlReceiver> ended) {
        this.call = call;
        this.handlers = handlers;
        this.ended = ended;
    }

    synchronized void start() {
        if (!closed) {
            call.sendHeaders(new Metadata());
            call.request(OPEN_REQUESTS);
        }
    }

    @Override
    public void onMessage(Bytes message) {
        if (closed) {
            return;
        }
        used.set(true);
        try {
            ControlWire.Request request = ControlWire.Request.decode(message);
            answer(request)
                    .whenComplete((body, failure) -> send(new ControlWire.Answer(
                            request.id(), Optional.ofNullable(body).filter(ControlWire::fits))));
        } catch (CorruptFormatException e) {
            close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
        }
    }

    private CompletableFuture<Bytes> answer(ControlWire.Request request) {
        ControlStreams.Handler handler = handlers.get(request.route());
        try {
            return handler == null ? CompletableFuture.completedFuture(null) : handler.answer(request.body());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void send(ControlWire.Answer answer) {
        if (!closed) {
            call.sendMessage(answer.encode());
            withheld++;
            onReady();
        }
    }

    @Override
    public synchronized void onReady() {
        if (!closed && withheld > 0 && call.isReady()) {
            int more = withheld;
            withheld = 0;
            call.request(more);
        }
    }

    /** Returns whether a request has arrived since the last call. */
    boolean wasUsed() {
        return used.getAndSet(false);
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
    public void onHalfClose() {
        close(Status.OK);
    }

    @Override
    public void onCancel() {
        closed = true;
        ended.accept(this);
    }

    @Override
    public void onComplete() {
        onCancel();
    }
}
