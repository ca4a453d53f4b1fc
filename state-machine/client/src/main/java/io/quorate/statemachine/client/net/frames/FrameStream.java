package io.quorate.statemachine.client.net.frames;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.Marshaller;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a stream that begins on gRPC and may move to frames. Its listener is called by one thread at a time: first by gRPC, and
 * after the last gRPC message by the socket's event loop. The monitor guards that hand-over and all sending.
 *
 * @param <I> received messages
 * @param <O> sent messages
 */
abstract class FrameStream<I, O> {
    static final Status LOST = Status.UNAVAILABLE.withDescription("the connection was closed");
    /** How long the last frames of a completed call may take. */
    static final int LINGER_SECONDS = 30;

    private static final Logger log = LoggerFactory.getLogger(FrameStream.class);

    private final Marshaller<I> incoming;
    private final Marshaller<O> outgoing;
    private final int maxMessageBytes;
    private final AtomicLong demand = new AtomicLong();

    private long sentByGrpc;
    private long receivedByGrpc;
    private int grpcCallbacks;
    /** Null until the handshake is done. */
    private volatile FrameSocket socket;

    private volatile boolean sendsFrames;
    private volatile boolean handedOver;
    private volatile boolean paused;
    private volatile boolean stopped;

    // The event loop owns the following fields. The socket is not read while the inbox holds messages.
    private final Queue<byte[]> inbox = new ArrayDeque<>();
    /** How many messages the other end sent over gRPC; negative before its START. */
    private long expectedByGrpc = -1;

    private long inboxBytes;
    private boolean endReceived;
    private boolean disconnected;

    FrameStream(Marshaller<I> incoming, Marshaller<O> outgoing, int maxMessageBytes) {
        this.incoming = incoming;
        this.outgoing = outgoing;
        this.maxMessageBytes = maxMessageBytes;
    }

    abstract void onMessage(I message);

    abstract void onReady();

    /** All frames have been delivered. They are complete if the other end sent END. */
    abstract void onEnd(boolean complete);

    /** Ends the gRPC call because of a failure of the frames. */
    abstract void abort(Status status);

    /** Sets the memory of the frames that are incomplete or wait for the listener. The stream fails unless the result is OK. */
    Status holding(long bytes) {
        return Status.OK;
    }

    final int maxMessageBytes() {
        return maxMessageBytes;
    }

    final Optional<FrameSocket> socket() {
        return Optional.ofNullable(socket);
    }

    final boolean sendsFrames() {
        return sendsFrames;
    }

    final boolean isSocketReady() {
        return socket.output().isReady();
    }

    final boolean hasPeerStarted() {
        return expectedByGrpc >= 0;
    }

    final synchronized long sentByGrpc() {
        return sentByGrpc;
    }

    final void attach(FrameSocket connected) {
        socket = connected;
        connected.attach(this);
    }

    final synchronized void startSending() {
        socket.send(
                FrameSocket.START,
                ByteBuffer.allocate(Long.BYTES).putLong(sentByGrpc).array());
        sendsFrames = true;
        log.debug("a stream with {} has moved to frames", socket.channel().remoteAddress());
    }

    /** Returns false if the caller, which holds the monitor, must send the message over gRPC. */
    final boolean send(O message) {
        if (!sendsFrames) {
            sentByGrpc++;
            return false;
        }
        socket.output().send(FrameSocket.MESSAGE, outgoing.stream(message));
        return true;
    }

    /** Returns false if the caller must ask gRPC for the messages too. */
    final boolean addDemand(int messages) {
        demand.addAndGet(messages);
        if (paused) {
            onLoop(this::deliver);
        }
        return handedOver;
    }

    final void grpcMessage(I message) {
        boolean inOrder = beforeHandOver(() -> {
            receivedByGrpc++;
            demand.decrementAndGet();
            onMessage(message);
        });
        if (!inOrder) {
            fail(Status.INTERNAL.withDescription("a gRPC message arrived after the stream had moved to frames"));
        }
    }

    /** Runs a callback of gRPC, unless the event loop has taken over. */
    final boolean beforeHandOver(Runnable callback) {
        synchronized (this) {
            if (handedOver) {
                return false;
            }
            grpcCallbacks++;
        }
        try {
            callback.run();
            return true;
        } finally {
            synchronized (this) {
                grpcCallbacks--;
            }
            if (socket != null) {
                onLoop(this::deliver);
            }
        }
    }

    /** Runs a task on the socket's event loop, or here if that has stopped. */
    final void onLoop(Runnable task) {
        if (!FrameThreads.offer(socket.channel().eventLoop(), task)) {
            stop();
            task.run();
        }
    }

    final void received(byte kind, byte[] content) {
        if (stopped) {
            return;
        }
        if (kind == FrameSocket.MESSAGE && hasPeerStarted() && !endReceived) {
            inbox.add(content);
            inboxBytes += content.length;
        } else if (kind == FrameSocket.START && !hasPeerStarted() && content.length == Long.BYTES) {
            expectedByGrpc = ByteBuffer.wrap(content).getLong();
        } else if (kind == FrameSocket.END) {
            endReceived = true;
        } else {
            fail(Status.INTERNAL.withDescription("unexpected frame of kind " + kind));
        }
    }

    final void writable() {
        try {
            if (handedOver && !stopped) {
                onReady();
            }
        } catch (RuntimeException | Error e) {
            listenerFailed(e);
        }
    }

    final void disconnected() {
        disconnected = true;
        deliver();
    }

    /** Passes on as many messages as the listener has asked for. */
    final void deliver() {
        if (stopped) {
            return;
        }
        try {
            if (!handedOver && takeOver()) {
                onReady();
            }
            do {
                while (canDeliver()) {
                    demand.decrementAndGet();
                    inboxBytes -= inbox.element().length;
                    holding(0); // A stream that makes progress must not look overdue.
                    onMessage(incoming.parse(new ReceivedBytes(inbox.remove())));
                }
                pauseWhileWaiting();
            } while (canDeliver()); // Another thread may have added demand before it saw the pause.
            chargeBuffers();
            if ((endReceived || disconnected) && !stopped) {
                endIfDrained();
            }
        } catch (RuntimeException | Error e) {
            listenerFailed(e);
        }
    }

    private void chargeBuffers() {
        Status status = holding(inboxBytes + socket.incompleteBytes());
        if (!status.isOk() && !stopped) {
            fail(status);
            dropInbox();
            socket.discardInput();
        }
    }

    /** Frees the frames of a stopped stream. Runs on the event loop. */
    final void dropInbox() {
        inbox.clear();
    }

    private boolean canDeliver() {
        return !inbox.isEmpty() && handedOver && !stopped && demand.get() > 0;
    }

    private void pauseWhileWaiting() {
        if (paused == inbox.isEmpty()) {
            paused = !inbox.isEmpty();
            socket.channel().config().setAutoRead(!paused);
        }
    }

    private void endIfDrained() {
        if (inbox.isEmpty() && (handedOver || !hasPeerStarted())) {
            onEnd(endReceived);
        }
    }

    private synchronized boolean takeOver() {
        handedOver = !stopped && grpcCallbacks == 0 && receivedByGrpc == expectedByGrpc;
        // A node that switched earlier could wait for room in the socket while only gRPC may call its listener.
        if (handedOver && !sendsFrames) {
            startSending();
        }
        return handedOver;
    }

    private void listenerFailed(Throwable failure) {
        log.warn(
                "ending a stream with {}, because its listener failed",
                socket.channel().remoteAddress(),
                failure);
        fail(Status.fromThrowable(failure));
    }

    final void fail(Status status) {
        stop();
        abort(status);
    }

    /** No further frame is delivered. */
    final void stop() {
        stopped = true;
    }

    final boolean isStopped() {
        return stopped;
    }
}
