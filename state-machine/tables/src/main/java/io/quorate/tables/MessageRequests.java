package io.quorate.tables;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import java.util.List;

/** Answers the requests of {@link Messages}. A bad one causes a {@link CodecException}. */
final class MessageRequests {
    private MessageRequests() {}

    /** Checks that nothing in a command can make {@link #apply} fail. */
    static void validate(Messages.Request command) {
        if (command instanceof Messages.Deliver batch) {
            checkKeys(List.of(batch.keys()));
            batch.messages().forEach(message -> Handler.routingKeyOf(message.request()));
        } else if (command instanceof Messages.Settle settle) {
            checkKeys(settle.stalled());
        } else if (!(command instanceof Messages.Resolve)) {
            throw new CodecException("a reserved query was sent as a command");
        }
    }

    private static void checkKeys(List<Bytes> encoded) {
        try {
            encoded.forEach(MessageSender::decodeKeys);
        } catch (IllegalArgumentException e) {
            throw new CodecException("the keys of a receiver are malformed");
        }
    }

    /** @throws Refusal below feature level 12, where a replica may be of release 0.7 */
    static void checkLevel(StateTransaction transaction) {
        if (transaction.featureLevel() < VersionSupport.OUTCOMES) {
            throw Refusal.of(
                    Refusal.BAD_REQUEST,
                    "messages need feature level " + VersionSupport.OUTCOMES
                            + "; raise it with 'quorate shards upgrade'");
        }
    }

    static Bytes apply(
            Layout layout,
            Messages.Request command,
            LogEntry entry,
            StateTransaction transaction,
            MessageReceiver.Handlers handlers) {
        checkLevel(transaction);
        if (command instanceof Messages.Deliver batch) {
            return Messages.Receipt.CODEC.encode(MessageReceiver.apply(layout, batch, entry, transaction, handlers));
        } else if (command instanceof Messages.Settle settle) {
            MessageQueue.settle(settle, transaction);
            return Bytes.EMPTY;
        }
        return Messages.Resolve.ANSWER.encode(RefusedMessages.resolve((Messages.Resolve) command, entry, transaction));
    }

    static Bytes query(Layout layout, Messages.Request query, StateView view) {
        if (query instanceof Messages.Collect collect) {
            checkKeys(collect.cursors().stream().map(Messages.Cursor::keys).toList());
            return Messages.Collected.CODEC.encode(MessageBatches.collect(collect, view));
        } else if (query instanceof Messages.Count) {
            return Messages.Count.ANSWER.encode(counts(layout, view));
        } else if (query instanceof Messages.ReadRefused read) {
            return RawPage.CODEC.encode(RefusedMessages.page(view, read.after()));
        }
        throw new CodecException("a reserved command was sent as a query");
    }

    static MessageCounts counts(Layout layout, StateView view) {
        return new MessageCounts(
                layout.catalog().commands().stream().anyMatch(Catalog.CommandInfo::message)
                        || MessageQueue.head(view).isPresent()
                        || IndexEntries.hasAtLeast(view, StoreKeys.start(StoreKeys.MARKS), 1),
                MessageQueue.head(view).map(MessageQueue.Head::messages).orElse(0L),
                MessageQueue.oldest(view).map(Messages.Message::sentMillis),
                RefusedMessages.count(view));
    }
}
