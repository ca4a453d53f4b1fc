package io.quorate.statemachine.service;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.net.memory.CallMemory;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.OldestRelease;
import io.quorate.statemachine.client.wire.RequestCodec;
import io.quorate.statemachine.client.wire.ResponseCodec;
import io.quorate.statemachine.client.wire.ServerResponse;
import io.quorate.statemachine.client.wire.WireMessage;
import io.quorate.wal.log.CorruptFormatException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.util.internal.ThreadExecutorMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's stream. Messages are asked for one by one, and only while the client has credit left, so that what a stream
 * holds is bounded by its credit and one message. Answers are written by the stream's event loop: those that complete until it
 * gets to it, or while the transport is not ready, share a message. The answer to a lone request is written by the thread
 * that completes it, which saves a wake-up.
 *
 * <p>Threads: the listener's methods are called one at a time by the transport; {@link #answer} by any thread.
 */
final class ClientStream extends ServerCall.Listener<WireMessage> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientStream.class);

    /** Answers of one message, at most, unless a single one is larger. */
    private static final int MAX_ANSWER_BYTES = 1 << 20;

    /** The estimated memory of an answer's objects. */
    private static final int ANSWER_BYTES = 256;

    private final ServerCall<WireMessage, WireMessage> call;
    private final ServedShards shards;
    private final StreamLimits limits;
    private final RequestHandler handler;
    private final AnswerQueue queue = new AnswerQueue();
    private final ResultRoom results;
    /** Empty on a port that does not account for its calls. */
    private final Optional<CallMemory> memory;
    /** The memory of answers that the client has yet to read, without that of the results. */
    private final AtomicLong unreadBytes = new AtomicLong();
    /** Whether the transport has answers that it cannot send yet. */
    private volatile boolean lagging;

    /** The stream's event loop, once it is known; it serializes writes without contention. */
    private volatile Optional<Executor> loop = Optional.empty();

    /** Guards all fields below and the call. */
    private final Object lock = new Object();

    private final List<Answer> unwritten = new ArrayList<>();
    /** Invariant: requests that were handled and whose answer was not given to the transport. */
    private volatile int outstanding;

    private long outstandingBytes;
    /** The results, and the other bytes, of the messages that were written since the transport was last ready. */
    private long sentResultBytes;

    private long sentOtherBytes;
    private boolean paused;
    private boolean greeted;
    private boolean halfClosed;
    private volatile boolean closed;

    ClientStream(ServerCall<WireMessage, WireMessage> call, ServedShards shards, Optional<CallMemory> memory) {
        this.memory = memory;
        this.call = call;
        this.shards = shards;
        this.limits = shards.limits();
        this.results = new ResultRoom(shards);
        this.handler = new RequestHandler(shards, results, new StreamCaller(CallAccess.of(call), false), this::answer);
        call.sendHeaders(new Metadata());
        call.request(1);
    }

    @Override
    public void onMessage(WireMessage message) {
        learnLoop();
        List<ClientRequest> requests;
        try {
            requests = RequestCodec.decode(message.joined());
        } catch (CorruptFormatException malformed) {
            close(Status.INVALID_ARGUMENT.withDescription("malformed message: " + malformed.getMessage()));
            return;
        }
        if (!accept(requests)) {
            return;
        }
        for (ClientRequest request : requests) {
            handler.handle(request);
        }
        write();
    }

    /** Takes credit for the requests, before any of them can be answered. */
    private boolean accept(List<ClientRequest> requests) {
        synchronized (lock) {
            if (closed) {
                return false;
            }
            int from = greeted ? 0 : 1;
            boolean greeting = !requests.isEmpty() && requests.get(0) instanceof ClientRequest.Hello;
            boolean another = requests.stream().skip(from).anyMatch(r -> r instanceof ClientRequest.Hello);
            if (!greeted && !greeting || another) {
                close(Status.FAILED_PRECONDITION.withDescription("a stream begins with one hello"));
                return false;
            }
            Optional<String> tooOld = greeting
                    ? OldestRelease.refusalOfProtocol("this client", ((ClientRequest.Hello) requests.get(0)).protocol())
                    : Optional.empty();
            if (tooOld.isPresent()) {
                close(Status.FAILED_PRECONDITION.withDescription(tooOld.get()));
                return false;
            }
            greeted = true;
            for (ClientRequest request : requests) {
                outstanding += RequestHandler.count(request);
                outstandingBytes += RequestHandler.bytes(request);
            }
            paused = outstanding >= limits.maxRequests() || outstandingBytes >= limits.maxBytes();
            if (!paused) {
                call.request(1);
            }
            return true;
        }
    }

    private void learnLoop() {
        // The loop changes when the stream moves to frames.
        loop = Optional.ofNullable(ThreadExecutorMap.currentExecutor());
    }

    /** Called by any thread, once for each request. */
    private void answer(Answer answer) {
        if (closed) {
            return;
        }
        unreadBytes.addAndGet(memoryOf(answer));
        if (queue.add(answer)) {
            DeferredWakeups.wake(this::wakeWriter);
        } else if (lagging) {
            chargeUnread();
        }
    }

    private static long memoryOf(Answer answer) {
        return ANSWER_BYTES + (answer instanceof Answer.Found ? 0 : answer.bytes());
    }

    /** Keeps what the transport holds on the accounts until it is ready again. The caller holds the lock. */
    private boolean isReady() {
        boolean ready = call.isReady();
        if (ready && sentOtherBytes + sentResultBytes > 0) {
            results.giveBack(sentResultBytes);
            unreadBytes.addAndGet(-sentOtherBytes);
            sentResultBytes = 0;
            sentOtherBytes = 0;
        }
        if (ready) { // A client that reads slowly but steadily is not overdue.
            setLagging(false);
        }
        return ready;
    }

    private void setLagging(boolean lags) {
        if (lags || lagging) {
            lagging = lags;
            memory.ifPresent(account -> shards.setLagging(account, lags));
            chargeUnread();
        }
    }

    private void chargeUnread() {
        // A monitor of its own keeps the updates in order, and the shards' threads away from the stream's lock.
        synchronized (unreadBytes) {
            memory.ifPresent(account -> account.unread(lagging ? unreadBytes.get() : 0));
        }
    }

    private void wakeWriter() {
        Optional<Executor> executor = loop;
        try {
            if (executor.isEmpty() || (outstanding == 1 && !shards.answerInBurst())) {
                write();
            } else {
                executor.get().execute(this::write);
            }
        } catch (RejectedExecutionException stopped) {
            LOG.debug("answers of a stream are dropped, since its event loop has stopped", stopped);
        } catch (RuntimeException failure) { // It must not reach the shard's thread.
            LOG.warn("cannot write an answer to a client", failure);
        }
    }

    @Override
    public void onReady() {
        learnLoop();
        write();
    }

    /** Writes what is answered, as long as the transport is ready; {@link #onReady} goes on. */
    private void write() {
        boolean resume = false;
        synchronized (lock) {
            boolean ready = !closed && isReady();
            while (ready && !nextAnswers().isEmpty()) {
                writeMessage();
                ready = !closed && isReady();
            }
            if (!closed) {
                setLagging(!ready);
            }
            if (paused && !closed && outstanding < limits.maxRequests() && outstandingBytes < limits.maxBytes()) {
                paused = false;
                resume = true;
            }
            if (halfClosed && !closed && outstanding == 0) {
                close(Status.OK);
            }
        }
        if (resume) { // gRPC may deliver at once, and no shard may be called under the lock.
            call.request(1);
        }
    }

    private List<Answer> nextAnswers() {
        if (unwritten.isEmpty()) {
            for (Answer answer : queue.takeAll()) {
                unwritten.add(answer);
                // The answer's own bytes count from now on, until it is written.
                outstandingBytes += answer.bytes();
            }
        }
        return unwritten;
    }

    private void writeMessage() {
        int end = 0;
        long bytes = 0;
        long credit = 0;
        long found = 0;
        long held = 0;
        while (end < unwritten.size() && (end == 0 || bytes + unwritten.get(end).bytes() <= MAX_ANSWER_BYTES)) {
            bytes += unwritten.get(end).bytes();
            credit += unwritten.get(end).credit();
            found += unwritten.get(end) instanceof Answer.Found result ? result.bytes() : 0;
            held += memoryOf(unwritten.get(end));
            end++;
        }
        List<Answer> batch = unwritten.subList(0, end);
        List<ServerResponse> responses = AnswerRuns.fold(batch);
        WireMessage message = ResponseCodec.encode(responses);
        call.sendMessage(message);
        sentResultBytes += found;
        sentOtherBytes += message.length() - found;
        unreadBytes.addAndGet(message.length() - found - held);
        outstanding -= batch.size();
        outstandingBytes -= bytes + credit;
        batch.clear();
    }

    private void close(Status status) {
        synchronized (lock) {
            if (!closed) {
                closed = true;
                if (!status.isOk()) {
                    LOG.warn("client stream is closed: {}", status.getDescription());
                }
                if (lagging || !call.isReady()) {
                    // The transport keeps its answers until the client has read them, and then calls onComplete.
                    setLagging(true);
                } else {
                    results.close();
                }
                call.close(status, new Metadata());
            }
        }
    }

    @Override
    public void onHalfClose() {
        synchronized (lock) {
            halfClosed = true;
        }
        handler.endWaits();
        write();
    }

    /** The client is gone; what is being worked on goes on, and its answers are dropped. */
    @Override
    public void onCancel() {
        synchronized (lock) {
            closed = true;
            unwritten.clear();
            results.close();
            setLagging(false);
        }
        handler.endWaits();
    }

    @Override
    public void onComplete() {
        onCancel();
    }
}
