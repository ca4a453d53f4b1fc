package io.quorate.statemachine.client.core;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * One append from submission to outcome. Owned by the thread that steps the core.
 *
 * <p>An attempt is open from the moment it is given to a connection until that connection answers it or is lost. While one is
 * open, or after one ended without an answer, the append may be in the log.
 */
public class Append {
    private final EntryKind kind;
    private final Bytes command;
    /** Empty for the shard's default. */
    private final Optional<WriteConcern> concern;

    private final long deadlineNanos;
    private final AppendConditions conditions;
    private final AppendOrder keys;

    /** Its place among the unfinished appends of its keys; null until the writer has it. */
    private CallsByKey<Append>.Place place;

    /** Its place among all appends of the writer. */
    private long order;

    /** The record as it is on the wire, with the same sequence in every attempt of a session; null before the first. */
    private LogRecord record;
    /** Which of the client's sessions the record belongs to, from 1; 0 for none. */
    private long session;
    /** The life of the shard in which the session was opened, or is to be; null before the first sending. */
    private UUID life;

    private long sequence;
    /** Whether it was encoded for a multi-master shard. */
    private boolean sessionless;

    private int openAttempts;
    /** Where the latest attempt went; empty before the first. */
    private String sentTo = "";
    /** Whether that one is open; earlier ones may be, at nodes that do not answer. */
    private boolean latestOpen;
    /** Invariant: true once an attempt ended without telling whether it reached the log. */
    private boolean uncertain;
    /** Invariant: true while it stands in one of the queues of those that were sent before. */
    private boolean queued;

    private Optional<Rejected> lastRejection = Optional.empty();
    /** Null until the append is over. */
    private AppendOutcome outcome;

    /** @param deadlineNanos on the clock that the core is stepped by */
    public Append(EntryKind kind, Bytes command, WriteConcern concern, long deadlineNanos) {
        this(kind, command, Optional.of(concern), deadlineNanos);
    }

    /** @param concern empty for the shard's default: MAJORITY, or TWO_IF_REACHABLE if the shard is multi-master */
    public Append(EntryKind kind, Bytes command, Optional<WriteConcern> concern, long deadlineNanos) {
        this(kind, command, concern, AppendConditions.NONE, deadlineNanos);
    }

    public Append(
            EntryKind kind,
            Bytes command,
            Optional<WriteConcern> concern,
            AppendConditions conditions,
            long deadlineNanos) {
        this(kind, command, concern, conditions, AppendOrder.NONE, deadlineNanos);
    }

    public Append(
            EntryKind kind,
            Bytes command,
            Optional<WriteConcern> concern,
            AppendConditions conditions,
            AppendOrder keys,
            long deadlineNanos) {
        // The shard checks the order when it applies, and concern ONE does not wait for that.
        this.keys = keys.isKeyless() && concern.equals(Optional.of(WriteConcern.ONE)) ? AppendOrder.NONE : keys;
        this.conditions = conditions;
        this.kind = Objects.requireNonNull(kind, "kind");
        this.command = Objects.requireNonNull(command, "command");
        this.concern = Objects.requireNonNull(concern, "concern");
        this.deadlineNanos = deadlineNanos;
    }

    public final EntryKind kind() {
        return kind;
    }

    public final WriteConcern concern() {
        return concern.orElse(sessionless ? WriteConcern.TWO_IF_REACHABLE : WriteConcern.MAJORITY);
    }

    public final long deadlineNanos() {
        return deadlineNanos;
    }

    /** Bytes that it takes of the client's limit. */
    public final int length() {
        return LogRecord.HEADER_BYTES + conditions.length() + command.length();
    }

    /** Returns the bytes that it takes on the wire if each of its keys has a predecessor. */
    public final int maxLength() {
        return length() + LogRecord.predecessorBytes(keys.keys().size());
    }

    final boolean isMeantFor(UUID group) {
        return conditions.life().orElse(group).equals(group);
    }

    public final boolean isConditional() {
        return conditions.length() > 0;
    }

    /** The encoded record; only between the first sending and the outcome. */
    public final LogRecord record() {
        return Objects.requireNonNull(record, "record");
    }

    /** The life of the shard that it is meant for; only between the first sending and the outcome. */
    public final UUID life() {
        return Objects.requireNonNull(life, "life");
    }

    /** How it ended; only once it is in a {@link ShardAction.Finish}. */
    public final AppendOutcome outcome() {
        return Objects.requireNonNull(outcome, "outcome");
    }

    final long order() {
        return order;
    }

    final void setOrder(long newOrder) {
        order = newOrder;
    }

    final void enter(CallsByKey<Append> unfinished) {
        place = unfinished.add(this, keys);
    }

    /** Returns nothing for an append that has ended before its writer took it, and for the records that open and close a session. */
    final Optional<CallsByKey<Append>.Place> place() {
        return Optional.ofNullable(place);
    }

    final boolean isKeyless() {
        return keys.isKeyless();
    }

    final boolean isDone() {
        return outcome != null;
    }

    final void finish(AppendOutcome end) {
        outcome = end;
    }

    final long session() {
        return session;
    }

    final long sequence() {
        return sequence;
    }

    final void encode(UUID newLife, long newSession, WriterId writer, long newSequence, long lowWater) {
        life = newLife;
        session = newSession;
        sequence = newSequence;
        sessionless = kind == EntryKind.USER && writer.equals(WriterId.NONE);
        if (sessionless) {
            record = LogRecord.sessionless(kind, command);
        } else if (kind == EntryKind.USER) {
            record = LogRecord.after(predecessors(), writer, newSequence, lowWater, command);
        } else {
            record = LogRecord.of(kind, writer, newSequence, lowWater, command);
        }
        if (isConditional()) {
            record = conditions.addTo(record);
        }
        record = record.tagged(conditions.tag());
    }

    /** Returns the sequences of the unfinished appends in its session that it follows directly. */
    private long[] predecessors() {
        List<Append> earlier = place == null ? List.of() : place.predecessors();
        long[] sequences = new long[earlier.size()];
        int count = 0;
        for (Append append : earlier) {
            if (append.session == session) {
                sequences[count++] = append.sequence;
            }
        }
        return count == sequences.length ? sequences : Arrays.copyOf(sequences, count);
    }

    /** Whether the shard recognises a second attempt, so that one may follow an attempt whose outcome is unknown. */
    final boolean isRepeatable() {
        return !sessionless;
    }

    /** Takes it out of its session; legal only for what was certainly not applied in it. */
    final void leaveSession() {
        if (mayBeLogged()) {
            throw new IllegalStateException("append with " + openAttempts + " open attempts leaves session " + session);
        }
        record = null;
        life = null;
        session = 0;
        sequence = 0;
    }

    final void attemptBegins(String address) {
        openAttempts++;
        sentTo = address;
        latestOpen = true;
    }

    /** True if the latest attempt went there and is open. */
    final boolean isOpenAt(String address) {
        return latestOpen && address.equals(sentTo);
    }

    /** True if the latest attempt is open: what an earlier one may still come to does not make another one superfluous. */
    final boolean isLatestOpen() {
        return latestOpen;
    }

    final void attemptAnswered(String address) {
        openAttempts--;
        latestOpen &= !address.equals(sentTo);
        if (place != null && !latestOpen) {
            place.answered();
        }
        if (openAttempts < 0) {
            throw new IllegalStateException("append answered more often than sent: " + this);
        }
    }

    final void attemptUnknown(String address) {
        attemptAnswered(address);
        uncertain = true;
    }

    final boolean hasOpenAttempt() {
        return openAttempts > 0;
    }

    final boolean mayBeLogged() {
        return uncertain || openAttempts > 0;
    }

    final void becomesUncertain() {
        uncertain = true;
    }

    final boolean isQueued() {
        return queued;
    }

    final void setQueued(boolean nowQueued) {
        queued = nowQueued;
    }

    final void remember(Rejected rejection) {
        lastRejection = Optional.of(rejection);
    }

    final boolean wasRejected() {
        return lastRejection.isPresent();
    }

    /** What it ends as if nothing more is heard of it. */
    final AppendOutcome verdict(RejectReason reason, String why) {
        if (mayBeLogged()) {
            return new Indeterminate(why + "; an attempt may have reached the log"
                    + lastRejection
                            .map(r -> ", the last answer was: " + r.message())
                            .orElse(""));
        }
        return lastRejection
                .map(r -> new Rejected(r.reason(), withLastAnswer(why, r.message())))
                .orElseGet(() -> new Rejected(reason, why));
    }

    static String withLastAnswer(String why, String answer) {
        return why.equals(answer) ? why : why + "; the last answer was: " + answer;
    }

    @Override
    public String toString() {
        return kind + "(session " + session + ", sequence " + sequence + ", open attempts " + openAttempts
                + (uncertain ? ", uncertain" : "") + ", " + outcome + ")";
    }
}
