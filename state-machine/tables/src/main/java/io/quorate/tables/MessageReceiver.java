package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Receipt;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Applies one batch of messages. Each is a command of its own, with its own revision, and a refusal undoes only that one. The batch ends
 * before a message that the shard cannot handle yet, so that the order holds.
 */
final class MessageReceiver {
    /** Runs a handler as it runs for a client. */
    interface Handlers {
        void run(Handler<?, ?> handler, Bytes encoded, Request<?> request, CommandContext context);
    }

    private final Layout layout;
    private final LogEntry entry;
    private final StateTransaction transaction;
    private final Handlers handlers;
    private final RandomGenerator random;
    private long nextRevision;
    private boolean congested;

    private MessageReceiver(Layout layout, LogEntry entry, StateTransaction transaction, Handlers handlers) {
        this.layout = layout;
        this.entry = entry;
        this.transaction = transaction;
        this.handlers = handlers;
        this.random = entry.random();
        this.nextRevision = Revisions.of(entry, transaction);
    }

    static Receipt apply(
            Layout layout, Deliver batch, LogEntry entry, StateTransaction transaction, Handlers handlers) {
        return new MessageReceiver(layout, entry, transaction, handlers).apply(batch);
    }

    private Receipt apply(Deliver batch) {
        MessageMarks marks = new MessageMarks(transaction, batch.keys());
        long firstRevision = nextRevision;
        Optional<String> obstacle = Optional.empty();
        int handled = 0;
        for (Message message : batch.messages()) {
            Bytes routingKey = Handler.routingKeyOf(message.request());
            if (!marks.isRepeat(message, routingKey)) {
                obstacle = handle(message.request(), routingKey);
                if (obstacle.isPresent()) {
                    break;
                }
                marks.handled(message);
            }
            handled++;
        }
        marks.store();
        if (nextRevision > firstRevision + 1) {
            Revisions.usedUpTo(nextRevision - 1, entry, transaction);
        }
        return new Receipt(handled, obstacle, congested);
    }

    /** Returns why the message must wait. */
    private Optional<String> handle(Bytes encoded, Bytes routingKey) {
        if (!transaction.owns(routingKey)) {
            return Optional.of("it does not own the key " + CodecException.quote(routingKey.utf8()));
        }
        TupleReader in = new TupleReader(encoded);
        Handler<?, ?> handler;
        Request<?> request;
        try {
            handler = layout.command(in.string());
            request = handler.decode(in);
        } catch (CodecException unknown) {
            return Optional.of(unknown.getMessage() + "; deploy the sender's build, and run 'quorate shards upgrade'");
        }
        CommandContext context = CommandContext.ofMessage(entry, nextRevision, random, transaction.featureLevel());
        transaction.keepChanges();
        try {
            handlers.run(handler, encoded, request, context);
        } catch (Refusal refusal) {
            transaction.undoChanges();
            if (context.isPassing(refusal)) {
                congested = refusal.code().equals(Optional.of(Refusal.BACKLOG_FULL));
                return Optional.of(refusal.getMessage());
            }
            RefusedMessages.keep(transaction, encoded, nextRevision, transaction.wallClockMillis(entry), refusal);
        }
        nextRevision++;
        return Optional.empty();
    }
}
