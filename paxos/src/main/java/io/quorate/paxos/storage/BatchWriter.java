package io.quorate.paxos.storage;

import io.quorate.paxos.storage.AcceptorLogException.Reason;
import io.quorate.paxos.storage.StoredRecord.Encoded;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The one thread that writes. It takes all that is queued, writes it with one fsync, and reports to each sender. It never waits for more
 * records: a batch is whatever arrived during the previous fsync. Collection runs in bounded steps between batches.
 */
final class BatchWriter {
    private static final long MIN_COLLECT_BYTES = 512 << 10;
    private static final long MAX_COLLECT_BYTES = 8 << 20;

    /** What a request is charged for its objects on the heap. */
    private static final int REQUEST_BYTES = 256;

    private static final int CONGESTED_FRACTION = 4;

    private final AcceptorFiles files;
    private final long maxQueuedBytes;
    private final Duration timeout;
    private final Consumer<AcceptorLogException> onFatal;
    private final Thread thread;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Includes the batch that is being written. */
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Guarded by this. */
    private List<Request> queue = new ArrayList<>();

    /** Why no request is taken any more. Guarded by this. */
    private Optional<AcceptorLogException> stopped = Optional.empty();

    /** An ordered series of requests. Once one has failed, no later one is written, so the log keeps a prefix of them. */
    static final class Sender {
        private final GroupRecords.Listener listener;
        private final AtomicReference<AcceptorLogException> failure = new AtomicReference<>();
        private volatile boolean muted;

        Sender(GroupRecords.Listener listener) {
            this.listener = listener;
        }

        Optional<AcceptorLogException> failure() {
            return Optional.ofNullable(failure.get());
        }

        void fail(AcceptorLogException cause) {
            if (failure.compareAndSet(null, cause)) {
                tell(() -> listener.failed(cause));
            }
        }

        void mute() {
            muted = true;
        }

        private void durable(long sequence) {
            if (failure.get() == null) {
                tell(() -> listener.durable(sequence));
            }
        }

        /** A bug in one group's listener must not stop the other groups. */
        private void tell(Runnable call) {
            try {
                if (!muted) {
                    call.run();
                }
            } catch (RuntimeException bug) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), bug);
            }
        }
    }

    /** A request without a record only waits for those before it. */
    private record Request(Sender sender, long sequence, Optional<Encoded> record) {
        long bytes() {
            return REQUEST_BYTES + (record.isPresent() ? record.get().bytes().length() : 0);
        }
    }

    /**
     * Prepares a writer, which {@link #start} starts.
     *
     * @param timeout for the calls that block
     * @param onFatal hears on the writer's thread that nothing will be written any more
     */
    BatchWriter(
            AcceptorFiles files,
            long maxQueuedBytes,
            Duration timeout,
            Consumer<AcceptorLogException> onFatal,
            ThreadOwner threads) {
        this.thread = threads.task("paxos-acceptor-log", Stop.FINISH, this::run);
        this.files = files;
        this.maxQueuedBytes = maxQueuedBytes;
        this.timeout = timeout;
        this.onFatal = onFatal;
    }

    void start() {

        thread.start();
    }

    boolean isCongested() {
        return queuedBytes.get() >= maxQueuedBytes / CONGESTED_FRACTION;
    }

    /** Queues a request, or fails its sender. */
    void submit(Sender sender, long sequence, Optional<Encoded> record) {
        Optional<AcceptorLogException> refusal = offer(new Request(sender, sequence, record));
        if (refusal.isPresent()) {
            sender.fail(refusal.get());
        } else {
            LockSupport.unpark(thread);
        }
    }

    /** Blocks until the record and all that was queued before it has been written or has failed. */
    void await(Optional<Encoded> record) throws AcceptorLogException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        GroupRecords.Listener listener = new GroupRecords.Listener() {
            @Override
            public void durable(long sequence) {
                done.complete(null);
            }

            @Override
            public void failed(AcceptorLogException cause) {
                done.completeExceptionally(cause);
            }
        };
        submit(new Sender(listener), 0, record);
        await(done);
    }

    /** Writes what is queued, closes the files and ends the thread. */
    void close() throws AcceptorLogException {
        stop(files.closed());
        LockSupport.unpark(thread);
        await(ended);
    }

    private void await(CompletableFuture<Void> done) throws AcceptorLogException {
        try {
            done.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            AcceptorLogException cause = (AcceptorLogException) e.getCause();
            throw new AcceptorLogException(cause.reason(), cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw overloaded("has not answered within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AcceptorLogException(Reason.CLOSED, "interrupted while waiting for " + files.path(), e);
        }
    }

    private synchronized Optional<AcceptorLogException> offer(Request request) {
        if (stopped.isPresent()) {
            return stopped;
        }
        if (queuedBytes.get() >= maxQueuedBytes) {
            return Optional.of(overloaded("is " + queuedBytes.get() + " bytes behind; the limit is " + maxQueuedBytes));
        }
        queuedBytes.addAndGet(request.bytes());
        queue.add(request);
        return Optional.empty();
    }

    private AcceptorLogException overloaded(String what) {
        return new AcceptorLogException(
                Reason.OVERLOADED, "the disk of the Paxos acceptor log " + files.path() + " " + what);
    }

    private synchronized void stop(AcceptorLogException cause) {
        if (stopped.isEmpty()) {
            stopped = Optional.of(cause);
        }
    }

    private synchronized boolean isFinished() {
        return stopped.isPresent() && queue.isEmpty();
    }

    private synchronized List<Request> take() {
        if (queue.isEmpty()) {
            return List.of();
        }
        List<Request> batch = queue;
        queue = new ArrayList<>();
        return batch;
    }

    /** Returns true unless there is work. A listener that takes a lock may use up the permit of {@link LockSupport#unpark}. */
    private synchronized boolean mayPark() {
        return stopped.isEmpty() && queue.isEmpty();
    }

    private void run() {
        List<Request> batch = List.of();
        try {
            while (!isFinished()) {
                batch = take();
                long bytes = batch.isEmpty() ? 0 : write(batch);
                batch = List.of();
                if (files.isCollectionDue()) {
                    collect(Math.max(MIN_COLLECT_BYTES, Math.min(MAX_COLLECT_BYTES, 2 * bytes)));
                } else if (mayPark()) {
                    LockSupport.park(this);
                }
            }
            closeFiles();
        } catch (AcceptorLogException fatal) {
            abort(batch, fatal);
        } catch (RuntimeException | Error bug) {
            abort(batch, files.fail(new IOException("its writer has stopped: " + bug, bug)));
            throw bug;
        } finally {
            ended.complete(null);
        }
    }

    private void closeFiles() {
        try {
            files.close();
        } catch (AcceptorLogException e) {
            ended.completeExceptionally(e);
        }
    }

    /** Returns the bytes of the batch. A full disk fails only the senders of this batch. */
    private long write(List<Request> batch) throws AcceptorLogException {
        List<Encoded> records = new ArrayList<>(batch.size());
        Map<Sender, Long> highest = new LinkedHashMap<>();
        long bytes = 0;
        for (Request request : batch) {
            bytes += request.bytes();
            if (request.sender().failure().isEmpty()) {
                request.record().ifPresent(records::add);
                highest.put(request.sender(), request.sequence());
            }
        }
        try {
            if (!highest.isEmpty()) {
                files.write(records);
            }
        } catch (AcceptorLogException e) {
            throwUnlessFull(e);
            highest.keySet().forEach(sender -> sender.fail(e));
        } finally {
            queuedBytes.addAndGet(-bytes);
        }
        highest.forEach(Sender::durable);
        return bytes;
    }

    /** After a full disk, collection rests until a write has succeeded. */
    private void collect(long budgetBytes) throws AcceptorLogException {
        try {
            files.collect(budgetBytes);
        } catch (AcceptorLogException e) {
            throwUnlessFull(e);
        }
    }

    private static void throwUnlessFull(AcceptorLogException failure) throws AcceptorLogException {
        if (failure.reason() != Reason.DISK_FULL) {
            throw failure;
        }
    }

    private void abort(List<Request> batch, AcceptorLogException cause) {
        stop(cause);
        batch.forEach(request -> request.sender().fail(cause));
        take().forEach(request -> request.sender().fail(cause));
        onFatal.accept(cause);
    }
}
