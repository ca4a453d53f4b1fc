package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.random.RandomGenerator;

/** One run of a command's handler. A client's command and a timer have their entry to themselves, and the messages of a batch share one. */
final class CommandContext {
    final LogEntry entry;
    final boolean ofMessage;
    private long revision;
    private RandomGenerator random;
    private Refusal passing;

    private CommandContext(LogEntry entry, boolean ofMessage) {
        this.entry = entry;
        this.ofMessage = ofMessage;
    }

    static CommandContext of(LogEntry entry) {
        return new CommandContext(entry, false);
    }

    /** From feature level 13, a message draws only a seed from its batch, so that a refused handler's draws change no later message. */
    static CommandContext ofMessage(LogEntry entry, long revision, RandomGenerator ofBatch, int featureLevel) {
        CommandContext context = new CommandContext(entry, true);
        context.revision = revision;
        context.random = featureLevel < VersionSupport.SERVICES
                ? ofBatch
                : new LogEntry(
                                new Lsn(ofBatch.nextLong() >>> 1),
                                entry.epoch(),
                                entry.timestampMillis(),
                                entry.record())
                        .random();
        return context;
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
