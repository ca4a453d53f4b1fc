package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.wal.log.LogEntry;
import java.util.random.RandomGenerator;

/** One run of a command's handler. A client's command and a timer have their entry to themselves, and the messages of a batch share one. */
final class Invocation {
    final LogEntry entry;
    final boolean ofMessage;
    private long revision;
    private RandomGenerator random;
    private Refusal passing;

    private Invocation(LogEntry entry, boolean ofMessage) {
        this.entry = entry;
        this.ofMessage = ofMessage;
    }

    static Invocation of(LogEntry entry) {
        return new Invocation(entry, false);
    }

    static Invocation ofMessage(LogEntry entry, long revision, RandomGenerator random) {
        Invocation invocation = new Invocation(entry, true);
        invocation.revision = revision;
        invocation.random = random;
        return invocation;
    }

    long revision(StateTransaction transaction) {
        if (revision == 0) {
            revision = Revisions.of(entry, transaction);
        }
        return revision;
    }

    RandomGenerator random() {
        if (random == null) {
            random = entry.random();
        }
        return random;
    }

    /** Notes a refusal whose cause will pass. */
    void notePassing(Refusal refusal) {
        passing = refusal;
    }

    boolean isPassing(Refusal refusal) {
        return refusal.equals(passing);
    }
}
