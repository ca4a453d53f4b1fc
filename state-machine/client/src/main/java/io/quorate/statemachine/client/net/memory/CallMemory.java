package io.quorate.statemachine.client.net.memory;

import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the buffers of one served call to a {@link BufferBudget}, and limits the size of its messages. It is a stream tracer because
 * gRPC tells nothing else about a message that is still arriving, and has only one size limit for a whole port. Thread-safe.
 */
public final class CallMemory extends ServerStreamTracer {
    private static final Logger log = LoggerFactory.getLogger(CallMemory.class);
    private static final Context.Key<CallMemory> KEY = Context.key("quorate-call-memory");

    private final String method;
    private final BufferBudget budget;
    private final int maxMessageBytes;
    private final boolean unary;
    private final BufferBudget.Buffer inbound;
    private final BufferBudget.Buffer frames;
    private final BufferBudget.Buffer outbound;
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile Optional<Context.CancellableContext> context = Optional.empty();
    /** The transport's thread owns this field. */
    private long receivedBytes;

    /** @param unary whether the request and the response stay in memory until the call ends */
    public CallMemory(String method, BufferBudget budget, int maxMessageBytes, boolean unary) {
        this.method = method;
        this.budget = budget;
        this.maxMessageBytes = maxMessageBytes;
        this.unary = unary;
        this.inbound = budget.open(this::evict);
        this.frames = budget.open(this::evict);
        this.outbound = budget.open(this::evict);
    }

    /** Returns the account of the call that this thread serves, if its server keeps one. */
    public static Optional<CallMemory> current() {
        return Optional.ofNullable(KEY.get());
    }

    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    /** Sets the memory of the frames that the call has received. If the result is not OK, the caller must end the call with it. */
    public Status holdingFrames(long bytes) {
        return resize(frames, bytes);
    }

    private Status resize(BufferBudget.Buffer buffer, long bytes) {
        return buffer.resize(bytes) ? Status.OK : Status.RESOURCE_EXHAUSTED.withDescription(full());
    }

    /** Sets the memory of the answers that the caller has yet to read, and resets the call if that is too much. */
    public void unread(long bytes) {
        if (!outbound.resize(bytes)) {
            evict();
        }
    }

    private void evict() {
        reset(full());
    }

    private String full() {
        return "incomplete requests and unread answers have reached the node's limit of " + budget.maxBytes()
                + " bytes";
    }

    /** Ends the call and drops its buffers. Closing it would not, because the status waits until the caller has read everything. */
    public void reset(String reason) {
        // gRPC resets the stream of a cancelled context only if the cause is a timeout.
        if (context.filter(open -> open.cancel(new TimeoutException(reason))).isPresent()) {
            log.warn("reset a call of {}: {}", method, reason);
        }
    }

    @Override
    public Context filterContext(Context parent) {
        Context.CancellableContext cancellable = parent.withValue(KEY, this).withCancellation();
        context = Optional.of(cancellable);
        return cancellable;
    }

    /** gRPC logs the status that this method throws and ends the call, as it does at its own size limit. */
    @Override
    public void inboundWireSize(long bytes) {
        receivedBytes += bytes;
        Status status = receivedBytes > maxMessageBytes
                ? Status.RESOURCE_EXHAUSTED.withDescription(
                        "a message of at least " + receivedBytes + " bytes is above the limit of " + maxMessageBytes)
                : resize(inbound, receivedBytes);
        if (!status.isOk()) {
            inbound.close();
            throw status.asRuntimeException();
        }
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        if (unary) {
            inbound.markInUse();
        } else {
            receivedBytes = 0;
            inbound.resize(0);
        }
    }

    @Override
    public void outboundWireSize(long bytes) {
        if (unary) {
            unread(sentBytes.addAndGet(bytes));
        }
    }

    @Override
    public void streamClosed(Status status) {
        context = Optional.empty();
        inbound.close();
        frames.close();
        outbound.close();
    }
}
