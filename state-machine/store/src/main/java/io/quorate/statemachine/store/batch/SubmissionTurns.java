package io.quorate.statemachine.store.batch;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Which of a node's shards may hand its next batch to Ratis. An entry costs dozens of switches between threads and a flush on each
 * member, however much it carries. Were each of a hundred busy shards to hand over at once what it has, processors would come to
 * little else. So only some entries are on their way at a time; who waits for its turn gathers more meanwhile. Turns are given in the
 * order in which they were asked for. While entries carry next to nothing, of shards with a writer each, waiting would gather nothing,
 * and nobody waits. Thread-safe.
 */
public final class SubmissionTurns {
    /** Records of an entry from which on it is worth while to gather. */
    private static final int SOME_RECORDS = 4;

    /** Entries over which {@link #usualRecords} goes, about. */
    private static final double ENTRIES = 32;

    private final int most;
    private final Executor workers;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private int taken;
    private double usualRecords;

    /** @param most turns at a time, where there is something to gather */
    public SubmissionTurns(int most, Executor workers) {
        this.most = most;
        this.workers = workers;
    }

    /**
     * Takes a turn, which must be {@linkplain #end ended}.
     *
     * @param called run in a worker when the turn comes, if it cannot be taken now; waits once, however often it is given
     * @return true if the turn is taken
     */
    synchronized boolean take(Runnable called) {
        if (taken >= most && isGathering()) {
            waiting.add(called);
            return false;
        }
        taken++;
        return true;
    }

    private boolean isGathering() {
        return usualRecords >= SOME_RECORDS;
    }

    /** An entry was submitted. */
    synchronized void submitted(int records) {
        usualRecords += (records - usualRecords) / ENTRIES;
    }

    /** Passes a turn on. */
    void end() {
        Runnable next;
        synchronized (this) {
            Iterator<Runnable> first = waiting.iterator();
            if (!first.hasNext() || taken > most && isGathering()) {
                taken--;
                return;
            }
            next = first.next();
            first.remove();
        }
        later(next);
    }

    /** True if nobody else has a turn: then a hand-over to a worker is saved. */
    synchronized boolean isAlone(int own) {
        return taken <= own;
    }

    /** Runs it in a worker: who brings appends is mostly a thread of the transport, for which all clients and shards wait. */
    void later(Runnable submission) {
        workers.execute(submission);
    }
}
