package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.retry.Backoff;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The thread, failure counts and pauses of a sender that retries until it is closed. */
abstract class RetryingSender implements Runnable, SlotSender {
    final SlotSource source;
    final Backoff backoff;
    final SplittableRandom random;
    private final ShardShipping.Receiver receiver;
    private final Thread thread;

    volatile boolean closed;
    volatile Optional<String> problem;
    /** Written by the sender's thread only. */
    volatile long allFailures;
    /** Since the target last took something. */
    int failures;

    RetryingSender(
            SlotSource source, ShardShipping.Receiver receiver, Backoff backoff, long seed, ThreadOwner threads) {
        boolean archives = receiver == ShardShipping.Receiver.ARCHIVE;
        this.source = source;
        this.receiver = receiver;
        this.backoff = backoff;
        this.random = new SplittableRandom(seed);
        this.problem = Optional.of(archives ? "not opened yet" : "not connected yet");
        this.thread = threads.task((archives ? "archive-" : "ship-") + source.name(), Stop.FINISH, this);
    }

    abstract ShipProgress progress();

    @Override
    public final void start() {
        source.shard().shipping().sending(source.slot(), receiver, this::progress);
        thread.start();
    }

    @Override
    public boolean serves(SlotSource other) {
        return thread.isAlive() && source.equals(other);
    }

    final void failed(Logger log, String effect, Throwable e) {
        problem = Optional.of(String.valueOf(e.getMessage()));
        if (!closed && Integer.bitCount(failures) <= 1) { // the first, and then less and less often
            log.warn("[{}] {}: {}; tried again", source.name(), effect, e.getMessage());
        }
        failures++;
        allFailures++;
    }

    @SuppressWarnings("checkstyle:Sleep") // The thread is this sender's own, and close interrupts it.
    final void pause(int failed) {
        try {
            TimeUnit.NANOSECONDS.sleep(backoff.pause(Math.max(0, failed - 1), random));
        } catch (InterruptedException e) {
            closed = true; // no other thread interrupts it
        }
    }

    @Override
    public final void close() {
        interrupt();
        source.shard().shipping().sendingEnded(source.slot());
    }

    /** Stops the thread, and leaves the slot's progress to a sender that may have replaced this one. */
    final void interrupt() {
        closed = true;
        thread.interrupt();
    }
}
