package io.quorate.cli.logging;

import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The lines that wait for one output, and the only thread that writes to it. An output that blocks therefore holds up nothing else.
 *
 * <p>Memory is bounded. When the ordinary lines fill their share, the oldest ones are dropped, because the last ones explain an exit. Audit
 * records have a share of their own, and a new one never displaces an earlier one. Every loss is counted, and is announced in the output
 * before its next line. Thread-safe.
 */
final class OutputQueue {
    /** How long the caller waits for an urgent line, so that a crash right afterwards does not lose it. */
    private static final long URGENT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * One write.
     *
     * @param sizeBytes the memory that it holds
     * @param audit the text of an audit record; empty for any other line
     * @param write may block, and returns false if the output refused the line
     */
    record Line(long sizeBytes, Optional<String> audit, BooleanSupplier write) {}

    /** Counts lines that were not written. {@code lines} includes the audit records. */
    record Loss(long lines, long auditRecords) {
        static final Loss NONE = new Loss(0, 0);

        Loss plus(Line line) {
            return new Loss(lines + 1, auditRecords + (line.audit().isPresent() ? 1 : 0));
        }

        Loss minus(Loss part) {
            return new Loss(lines - part.lines, auditRecords - part.auditRecords);
        }
    }

    /**
     * The state at one moment.
     *
     * @param delay how long the oldest unwritten line has waited
     * @param failing whether the output refused the last write
     * @param lost since the start
     */
    record State(Duration delay, boolean failing, int waitingAuditRecords, Loss lost) {}

    private record Waiting(long number, long sinceNanos, Line line) {}

    /** Lines of one kind in their order. */
    private static final class Share {
        private final Deque<Waiting> lines = new ArrayDeque<>();
        private final long maxBytes;
        private long usedBytes;

        Share(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        boolean lacksRoomFor(Line line) {
            return !lines.isEmpty() && usedBytes + line.sizeBytes() > maxBytes;
        }

        void add(Waiting waiting) {
            lines.add(waiting);
            usedBytes += waiting.line().sizeBytes();
        }

        Waiting remove() {
            Waiting first = lines.remove();
            usedBytes -= first.line().sizeBytes();
            return first;
        }

        long firstNumber() {
            return lines.isEmpty() ? Long.MAX_VALUE : lines.element().number();
        }
    }

    private final Share ordinary;
    private final Share audit;
    private volatile Predicate<Loss> announcer = loss -> true;

    // The monitor guards these and the shares.
    private long added;
    private long finished;
    private Optional<Waiting> writing = Optional.empty();
    private Loss lost = Loss.NONE;
    private Loss announced = Loss.NONE;
    private boolean failing;
    /** An urgent line was late, so no caller waits until the queue is empty again. */
    private boolean lagging;

    OutputQueue(long maxOrdinaryBytes, long maxAuditBytes) {
        this.ordinary = new Share(maxOrdinaryBytes);
        this.audit = new Share(maxAuditBytes);
    }

    /** Starts the writer, which runs until it is interrupted. */
    Thread start() {
        Thread writer = DaemonThreads.unstarted("log-writer", this::writeAll);
        writer.start();
        return writer;
    }

    /** Sets what writes the notice of a loss. It runs on the writer's thread, and returns false if the output refused the notice. */
    void announceWith(Predicate<Loss> notice) {
        announcer = notice;
    }

    synchronized void add(Line line, boolean urgent) {
        boolean isAudit = line.audit().isPresent();
        if (isAudit && audit.lacksRoomFor(line)) {
            lost = lost.plus(line);
            return;
        }
        while (!isAudit && ordinary.lacksRoomFor(line)) {
            lost = lost.plus(ordinary.remove().line());
        }
        (isAudit ? audit : ordinary).add(new Waiting(++added, System.nanoTime(), line));
        notifyAll();
        if (urgent && !lagging && !awaitFinished(added, URGENT_NANOS)) {
            lagging = true;
        }
    }

    /** Waits for the lines so far, but no longer than {@code limit} in all, or than {@code silence} for one line. */
    synchronized void flush(Duration silence, Duration limit) {
        long last = added;
        long end = System.nanoTime() + limit.toNanos();
        boolean moving = true;
        while (moving && finished < last && end - System.nanoTime() > 0) {
            moving = awaitFinished(finished + 1, silence.toNanos());
        }
    }

    private boolean awaitFinished(long number, long timeoutNanos) {
        long end = System.nanoTime() + timeoutNanos;
        try {
            for (long left = timeoutNanos; finished < number && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return finished >= number;
    }

    synchronized State state() {
        long now = System.nanoTime();
        Duration delay =
                Duration.ofNanos(writing.map(line -> now - line.sinceNanos()).orElse(0L));
        int inHand = writing.flatMap(line -> line.line().audit()).isPresent() ? 1 : 0;
        return new State(delay, failing, audit.lines.size() + inHand, lost);
    }

    synchronized List<String> unwrittenAuditRecords() {
        return Stream.concat(writing.stream(), audit.lines.stream())
                .flatMap(waiting -> waiting.line().audit().stream())
                .toList();
    }

    synchronized Loss unannounced() {
        return lost.minus(announced);
    }

    private void writeAll() {
        try {
            while (true) {
                Waiting next = take();
                Loss loss = unannounced();
                boolean told = loss.lines() > 0 && succeeds(() -> announcer.test(loss));
                finish(next, succeeds(next.line().write()), told ? loss : Loss.NONE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The writer must outlive a failing appender, and a heap that is full for a moment. */
    private static boolean succeeds(BooleanSupplier write) {
        try {
            return write.getAsBoolean();
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            return false;
        }
    }

    private synchronized Waiting take() throws InterruptedException {
        while (ordinary.lines.isEmpty() && audit.lines.isEmpty()) {
            lagging = false;
            wait();
        }
        Waiting next = (audit.firstNumber() < ordinary.firstNumber() ? audit : ordinary).remove();
        writing = Optional.of(next);
        return next;
    }

    private synchronized void finish(Waiting line, boolean written, Loss told) {
        announced = new Loss(announced.lines() + told.lines(), announced.auditRecords() + told.auditRecords());
        lost = written ? lost : lost.plus(line.line());
        failing = !written;
        finished = line.number();
        writing = Optional.empty();
        notifyAll();
    }
}
