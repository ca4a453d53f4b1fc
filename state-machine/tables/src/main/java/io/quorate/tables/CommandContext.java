package io.quorate.tables;

import io.quorate.statemachine.app.RequestObserver.MessageRun;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.messages.MessageReceiver;
import io.quorate.tables.wire.RefusalText;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.TraceParent;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** One run of a command's handler. A client's command and a timer have their entry to themselves, and the messages of a batch share one. */
final class CommandContext {
    final LogEntry entry;
    /** The name of the request. */
    final String request;

    final boolean ofMessage;
    final Erasures erasures = new Erasures();
    /** The span that the command's messages, timers and events continue. It comes from the entry, so all replicas have the same. */
    Optional<TraceParent> trace;

    private long revision;
    private RandomGenerator random;
    private Refusal passing;
    private boolean jammed;

    private CommandContext(LogEntry entry, String request, boolean ofMessage) {
        this.entry = entry;
        this.request = request;
        this.ofMessage = ofMessage;
        this.trace = entry.record().trace();
    }

    static CommandContext of(LogEntry entry, String request) {
        return new CommandContext(entry, request, false);
    }

    /** From feature level 13, a message draws only a seed from its batch, so that a refused handler's draws change no later message. */
    static CommandContext ofMessage(
            LogEntry entry, String request, long revision, RandomGenerator ofBatch, int featureLevel) {
        CommandContext context = new CommandContext(entry, request, true);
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

    MessageRun messageRun(String name, long beganNanos, long endedNanos, Optional<String> refusal) {
        return new MessageRun(name, trace, revision, beganNanos, endedNanos, refusal);
    }

    /** Returns the trace to store with a message or a timer. */
    Optional<TraceParent> nextHop() {
        return trace.flatMap(TraceParent::nextHop);
    }

    Caller caller(int featureLevel) {
        if (ofMessage) {
            return Caller.MESSAGE;
        }
        return entry.record().timer().isPresent()
                ? Caller.TIMER
                : Caller.client(entry.record().caller(), featureLevel >= VersionSupport.USERS);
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

    /** Notes that the handler has found no room for a message, although no receiver is stalled. */
    void noteJam() {
        jammed = true;
    }

    /** Returns what a refusal means for a message. */
    MessageReceiver.Unapplied unapplied(Refusal refusal) {
        if (!refusal.equals(passing)) {
            return new MessageReceiver.Declined(new RefusalText(refusal.getMessage(), refusal.code()));
        }
        boolean congested = refusal.code().equals(Optional.of(Refusal.BACKLOG_FULL));
        return new MessageReceiver.Postponed(refusal.getMessage(), congested, congested && jammed);
    }
}
