package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.client.net.silence.PatientChannel;
import io.quorate.statemachine.shard.transport.EngineMethods.Frame;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * One stream on a connection of its own, from the attempt to connect until it breaks. A sender writes to gRPC on its own thread while
 * flow control allows that. Otherwise its message waits, and the network's thread sends it together with the others. Thread-safe.
 */
final class OutboundStream extends ClientCall.Listener<Bytes> {
    private static final CallOptions OPTIONS =
            CallOptions.DEFAULT.withExecutor(Runnable::run).withOnReadyThreshold(FrameQueue.MAX_FRAME_BYTES);
    private static final Backoff BACKOFF = Backoff.inNanos(Duration.ofMillis(10), Duration.ofMillis(400));
    private static final int PING_CHECKS = 2;

    private final TransportLimits limits;
    private final Consumer<Status> broken;
    private final FrameQueue queue = new FrameQueue();

    private ManagedChannel channel;
    private ClientCall<Frame, Bytes> call;
    /** The other node has taken the stream. Nothing is written before that. */
    private boolean accepted;

    private volatile boolean ended;
    private volatile long retryAtNanos;
    private long backoffNanos;
    private int silentChecks;
    private int idleChecks;

    /**
     * @param backoffNanos the {@link #nextBackoffNanos} of the previous stream, or 0
     * @param broken is told once, unless the stream is closed on purpose
     */
    OutboundStream(TransportLimits limits, long backoffNanos, Consumer<Status> broken) {
        this.limits = limits;
        this.backoffNanos = backoffNanos;
        this.broken = broken;
    }

    /** Connects. This may read TLS files, so it runs on the transport's own thread. */
    void open(Supplier<ManagedChannel> connect, Metadata headers) {
        try {
            ManagedChannel opened = connect.get();
            ClientCall<Frame, Bytes> started = opened.newCall(EngineMethods.STREAM, OPTIONS);
            boolean wanted;
            synchronized (this) {
                channel = opened;
                call = started;
                wanted = !ended;
            }
            if (wanted) {
                started.start(this, headers);
                started.request(1);
            } else {
                opened.shutdownNow();
            }
        } catch (RuntimeException e) {
            fail(Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e));
        }
    }

    synchronized boolean send(Bytes message) {
        idleChecks = 0;
        if (ended || queue.bytes() >= limits.queuedBytes()) {
            return false;
        }
        queue.add(message);
        drain();
        return true;
    }

    private void drain() {
        while (accepted && !ended && !queue.isEmpty() && call.isReady()) {
            call.sendMessage(queue.take());
        }
    }

    /** Returns true if the stream has ended and its backoff has passed. */
    boolean isReplaceable() {
        return ended && System.nanoTime() - retryAtNanos >= 0;
    }

    synchronized long nextBackoffNanos() {
        return BACKOFF.after(backoffNanos);
    }

    void skipBackoff() {
        retryAtNanos = System.nanoTime();
    }

    /** Pings a silent peer and breaks a stalled stream. Returns false if the stream is idle and should be closed. */
    boolean check() {
        int silent;
        boolean stalled;
        synchronized (this) {
            if (++idleChecks > limits.idleChecks()) {
                return false;
            }
            silent = ++silentChecks;
            stalled = !ended && silent > limits.stallChecks() && silent > limits.stallChecks() * timeoutFactor();
            if (accepted && !ended && silentChecks >= PING_CHECKS) {
                call.sendMessage(Frame.PING);
            }
        }
        if (stalled) {
            long millis = limits.check().multipliedBy(silent - 1L).toMillis();
            fail(Status.UNAVAILABLE.withDescription("no answer for " + millis + " ms"));
        }
        return true;
    }

    /** While the node's host accepts connections, the node is slow or paused, and breaking the stream would only lose its messages. */
    private int timeoutFactor() {
        if (!(channel instanceof PatientChannel watched)) {
            return 1;
        }
        if (watched.isEstablished()) {
            return TransportLimits.SLOW_PEER_FACTOR;
        }
        return watched.isInHandshake() ? 2 : 1;
    }

    @Override
    public synchronized void onHeaders(Metadata headers) {
        accepted = true;
        silentChecks = 0;
        drain();
    }

    @Override
    public synchronized void onMessage(Bytes acknowledgement) {
        silentChecks = 0;
        backoffNanos = 0;
        call.request(1);
    }

    @Override
    public synchronized void onReady() {
        drain();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        fail(status);
    }

    private void fail(Status status) {
        if (close()) {
            broken.accept(status);
        }
    }

    /** Drops the connection and what waits for it. Returns false if that was done before. */
    boolean close() {
        ManagedChannel open;
        synchronized (this) {
            if (ended) {
                return false;
            }
            retryAtNanos = System.nanoTime() + backoffNanos;
            ended = true;
            queue.clear();
            open = channel;
        }
        if (open != null) {
            open.shutdownNow();
        }
        return true;
    }
}
