package io.quorate.statemachine.cluster.ship;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Lets other threads ask an {@link Archiver} to write without waiting for its flush interval, and wait for that. Thread-safe. */
final class FlushRequests {
    private long wanted;
    /** Every write up to this entry is archived. Changes of slots may be missing. */
    private long covered;

    private boolean wantsEndNote;
    private boolean awake;
    private boolean finished;
    private long failures;
    private String lastFailure = "";

    /** For the archiver: it has opened the archive, which may have gone back, and these entries have waited already. */
    synchronized void reopened(long applied) {
        covered = 0;
        wanted = Math.max(wanted, applied);
    }

    synchronized boolean isPending() {
        return wanted > covered || wantsEndNote;
    }

    /** Returns whether the archiver has read all that is asked for. */
    synchronized boolean isDueBefore(long next) {
        return wanted > covered && next > wanted;
    }

    synchronized boolean isEndNoteDue() {
        return wantsEndNote && covered >= wanted;
    }

    synchronized void covered(long lsn) {
        covered = lsn;
        notifyAll();
    }

    synchronized void endNoted() {
        wantsEndNote = false;
        notifyAll();
    }

    synchronized void failed(String why) {
        failures++;
        lastFailure = why;
        wantsEndNote = false;
        notifyAll();
    }

    synchronized void finished() {
        finished = true;
        notifyAll();
    }

    /** Ends the archiver's pause after a failure. */
    synchronized void wake() {
        awake = true;
        notifyAll();
    }

    /** For the archiver: waits before its next attempt. */
    synchronized void pause(long nanos) {
        await(() -> awake, System.nanoTime() + nanos);
        awake = false;
    }

    /**
     * Waits until the archive has every write up to an entry, or the next attempt has failed.
     *
     * @param ends whether the archive is also to note an orderly end, and to be listed
     * @return why it may not have them
     */
    synchronized Optional<String> flush(long lsn, boolean ends, long deadlineNanos) {
        long before = failures;
        wanted = Math.max(wanted, lsn);
        wantsEndNote |= ends;
        wake();
        await(() -> covered >= lsn && !wantsEndNote || failures > before || finished, deadlineNanos);
        wantsEndNote &= !ends; // A late note would deny the writes since.
        return ends && failures > before ? Optional.of(lastFailure) : outcome(lsn, before);
    }

    /** Waits until the archiver has ended, and returns why the archive may lack writes up to an entry. */
    synchronized Optional<String> awaitFinish(long lsn, long deadlineNanos) {
        long before = failures;
        await(() -> finished || failures > before, deadlineNanos);
        return outcome(lsn, before);
    }

    private Optional<String> outcome(long lsn, long failuresBefore) {
        if (covered >= lsn) {
            return Optional.empty();
        }
        if (failures > failuresBefore) {
            return Optional.of(lastFailure);
        }
        return Optional.of(finished ? "its leader has stopped writing it" : "it was not written within the timeout");
    }

    private void await(BooleanSupplier done, long deadlineNanos) {
        try {
            while (!done.getAsBoolean() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
