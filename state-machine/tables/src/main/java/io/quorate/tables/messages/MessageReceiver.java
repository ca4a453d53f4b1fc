package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.wire.Messages.Cause;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Receipt;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Applies one batch of messages. Each is a command of its own, with its own revision, and a refusal undoes only that one. The batch ends
 * before a message that the shard cannot handle yet, so that the order holds.
 */
public final class MessageReceiver {
    /** Runs a handler as it runs for a client, and undoes its writes unless the message is applied. */
    public interface Handlers {
        /** Returns empty if the message was applied. */
        Optional<Unapplied> run(Message message, long revision, RandomGenerator random);
    }

    /** Why a message was not applied. */
    public sealed interface Unapplied {}

    /** The shard keeps the message, and the batch continues. */
    public record Declined(RefusalText refusal) implements Unapplied {}

    /** The cause will pass, so the batch ends before the message. */
    public record Postponed(String reason, boolean congested, boolean jammed) implements Unapplied {}

    private final LogEntry entry;
    private final StateTransaction transaction;
    private final RandomGenerator random;
    private long nextRevision;
    private boolean congested;
    private boolean jammed;

    private MessageReceiver(LogEntry entry, StateTransaction transaction) {
        this.entry = entry;
        this.transaction = transaction;
        this.random = entry.random();
        this.nextRevision = Revisions.of(entry, transaction);
    }

    static Receipt apply(Deliver batch, LogEntry entry, StateTransaction transaction, Handlers handlers) {
        MessageReceiver receiver = new MessageReceiver(entry, transaction);
        return receiver.apply(batch, message -> receiver.handle(handlers, message));
    }

    /** Keeps the messages of a batch that an operator has skipped as refused ones, or their sender would repeat the batch. */
    static void skip(Deliver batch, LogEntry entry, StateTransaction transaction) {
        MessageReceiver receiver = new MessageReceiver(entry, transaction);
        RefusalText refusal = new RefusalText(
                "its batch has halted the shard, and an operator has skipped that", Optional.of("skipped"));
        receiver.apply(batch, message -> receiver.keep(message.request(), refusal));
    }

    private Receipt apply(Deliver batch, Function<Message, Optional<String>> handle) {
        MessageMarks marks = new MessageMarks(entry, transaction);
        if (marks.hasGapBefore(batch)) {
            return receipt(
                    batch,
                    0,
                    Optional.of("it has gone back, and gets its lost messages first"),
                    Optional.of(Cause.GAP));
        } else if (MessageQueue.isCounting(transaction) && MessageHolds.isHeld(entry, transaction)) {
            return receipt(batch, 0, Optional.of("a backup holds its messages"), Optional.of(Cause.HELD));
        }
        long firstRevision = nextRevision;
        Optional<String> obstacle = Optional.empty();
        int handled = 0;
        for (Message message : batch.messages()) {
            Bytes routingKey = RoutingKeys.ofRequest(message.request());
            if (!marks.isRepeat(message, routingKey)) {
                obstacle = transaction.owns(routingKey)
                        ? handle.apply(message)
                        : Optional.of("it does not own the key " + CodecException.quote(routingKey.utf8()));
                if (obstacle.isPresent()) {
                    break;
                }
                marks.handled(message);
            }
            handled++;
        }
        marks.store(batch);
        if (nextRevision > firstRevision + 1) {
            Revisions.usedUpTo(nextRevision - 1, entry, transaction);
        }
        return receipt(batch, handled, obstacle, jammed ? Optional.of(Cause.JAM) : Optional.empty());
    }

    /** A receipt is the outcome of an entry, and below feature level 13, where a sender does not count, it has no cause. */
    private Receipt receipt(Deliver batch, int handled, Optional<String> obstacle, Optional<Cause> cause) {
        return new Receipt(
                handled, obstacle, congested, cause.filter(any -> batch.sender().isPresent()));
    }

    private Optional<String> keep(Bytes encoded, RefusalText refusal) {
        RefusedMessages.keep(transaction, encoded, nextRevision++, transaction.wallClockMillis(entry), refusal);
        return Optional.empty();
    }

    /** Returns why the message must wait. */
    private Optional<String> handle(Handlers handlers, Message message) {
        Unapplied unapplied = handlers.run(message, nextRevision, random).orElse(null);
        if (unapplied instanceof Declined declined) {
            return keep(message.request(), declined.refusal());
        } else if (unapplied instanceof Postponed postponed) {
            congested = postponed.congested();
            jammed = postponed.jammed();
            return Optional.of(postponed.reason());
        }
        nextRevision++;
        return Optional.empty();
    }
}
