package io.quorate.tables.messages;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.Blocked;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Confirmed;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Disown;
import io.quorate.tables.wire.Messages.Forget;
import io.quorate.tables.wire.Messages.Hold;
import io.quorate.tables.wire.Messages.Introduce;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.ReadLost;
import io.quorate.tables.wire.Messages.Receipt;
import io.quorate.tables.wire.Messages.Release;
import io.quorate.tables.wire.Messages.Rewind;
import io.quorate.tables.wire.Messages.Settle;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Answers the requests of {@link Messages}. A bad one causes a {@link CodecException}. */
public final class MessageRequests {
    private MessageRequests() {}

    /** Checks that nothing in a command can make {@link #apply} fail. */
    public static void validate(Messages.Request command) {
        if (command instanceof Deliver batch) {
            checkKeys(List.of(batch.keys()));
            batch.messages().forEach(message -> RoutingKeys.ofRequest(message.request()));
        } else if (command instanceof Settle settle) {
            checkKeys(settle.stalled());
            settle.confirmed()
                    .forEach(batch -> batch.messages().forEach(message -> RoutingKeys.ofRequest(message.request())));
            checkKeys(settle.confirmed().stream().map(Confirmed::keys).toList());
            checkKeys(settle.blocked().stream().map(Blocked::keys).toList());
        } else if (command instanceof Rewind rewind) {
            checkKeys(List.of(rewind.keys()));
            rewind.marks()
                    .forEach(of -> checkKeys(of.marks().stream().map(Mark::keys).toList()));
        } else if (command instanceof Messages.Relabel relabel) {
            checkKeys(List.of(relabel.keys()));
            checkKeys(relabel.applied().marks().marks().stream().map(Mark::keys).toList());
        } else if (command instanceof Messages.Query) {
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

    /** Returns why the shard takes no messages below feature level 12. */
    public static Optional<String> levelObjection(StateTransaction transaction) {
        return transaction.featureLevel() < VersionSupport.MESSAGES
                ? needsLevel("messages", VersionSupport.MESSAGES)
                : Optional.empty();
    }

    /** Returns why a command must be refused at the shard's feature level. */
    public static Optional<String> levelObjection(Messages.Request command, StateTransaction transaction) {
        return levelObjection(transaction)
                .or(() -> !MessageQueue.isCounting(transaction) && needsCounting(command)
                        ? needsLevel("the counts of messages", VersionSupport.SERVICES)
                        : Optional.empty())
                .or(() -> command instanceof Messages.EraseRoutingKeys
                                && transaction.featureLevel() < VersionSupport.SAFE_DEFAULTS
                        ? needsLevel("the stand-ins for routing keys", VersionSupport.SAFE_DEFAULTS)
                        : Optional.empty());
    }

    private static Optional<String> needsLevel(String subject, int level) {
        return Optional.of(subject + " need feature level " + level + "; raise it with 'quorate shards upgrade'");
    }

    /** Returns true for a command that was malformed before feature level 13, and must replay as such. */
    private static boolean needsCounting(Messages.Request command) {
        if (command instanceof Deliver batch) {
            return batch.sender().isPresent() || batch.before().isPresent();
        } else if (command instanceof Settle settle) {
            return !settle.confirmed().isEmpty() || !settle.blocked().isEmpty() || settle.jammed();
        }
        return !(command instanceof Messages.Resolve);
    }

    /** @param command is valid, and has no {@link #levelObjection} */
    public static Bytes apply(
            Messages.Request command, LogEntry entry, StateTransaction transaction, MessageReceiver.Handlers handlers) {

        if (MessageQueue.isCounting(transaction)) {
            MessageQueue.beginCounting(transaction);
        }
        if (command instanceof Deliver batch) {
            return Receipt.CODEC.encode(MessageReceiver.apply(batch, entry, transaction, handlers));
        } else if (command instanceof Messages.Resolve resolve) {
            return Messages.Resolve.ANSWER.encode(RefusedMessages.resolve(resolve, entry, transaction));
        }
        return keepAccounts((Messages.Bookkeeping) command, entry, transaction).orElse(Bytes.EMPTY);
    }

    private static Optional<Bytes> keepAccounts(
            Messages.Bookkeeping command, LogEntry entry, StateTransaction transaction) {
        switch (command) {
            case Settle settle -> MessageQueue.settle(settle, entry, transaction);
            case Introduce introduce -> {
                if (transaction.get(LedgerKeys.LOG).orElseThrow().isEmpty()) {
                    transaction.put(
                            LedgerKeys.LOG,
                            new TupleWriter().uuid(introduce.log()).toBytes());
                }
                return Optional.of(MessageLedger.of(transaction).encode());
            }
            case Rewind rewind -> {
                return SenderChannels.rewind(rewind, entry, transaction)
                        .map(row -> new TupleWriter().integer(row).toBytes());
            }
            case Disown disown -> new MessageMarks(entry, transaction).disown(disown);
            case Messages.Relabel relabel -> {
                return Optional.of(Position.CODEC.encode(ForkedMessages.relabel(relabel, entry, transaction)));
            }
            case AdvanceLoss step -> {
                return MessageLosses.advance(step, transaction).map(Loss.CODEC::encode);
            }
            case Forget rule -> {
                long nowMillis = transaction.wallClockMillis(entry);
                boolean sent = MessageJournal.SENT.forget(
                        rule, nowMillis, transaction, row -> SenderChannels.forget(row, transaction));
                boolean applied = MessageJournal.APPLIED.forget(rule, nowMillis, transaction, row -> {});
                return Optional.of(Forget.ANSWER.encode(sent || applied));
            }
            case Messages.EraseRoutingKeys _ -> new StandInKeys(MessageLedger.of(transaction)).store(transaction);
            case Hold hold -> MessageHolds.set(hold.id(), hold.millis(), entry, transaction);
            case Release release -> MessageHolds.set(release.id(), 0, entry, transaction);
        }
        return Optional.empty();
    }

    /** Takes the place of {@link #apply} for any entry that an operator has skipped. */
    public static void skipped(LogEntry entry, StateTransaction transaction) {
        Optional<Messages.Request> command;
        try {
            command = Messages.decode(entry.payload());
            command.ifPresent(MessageRequests::validate);
        } catch (CodecException malformed) {
            return;
        }
        // A shard without a catalog must stay empty.
        if (command.orElse(null) instanceof Deliver batch
                && transaction.get(StoreKeys.HEAD).isPresent()) {
            MessageReceiver.skip(batch, entry, transaction);
        }
    }

    public static Bytes query(Catalog catalog, Messages.Request query, StateView view) {
        if (query instanceof Collect collect) {
            checkKeys(collect.cursors().stream().map(Cursor::keys).toList());
            return Collected.CODEC.encode(MessageBatches.collect(collect, view, isInUse(catalog, view)));
        } else if (query instanceof Messages.Count) {
            return Messages.Count.ANSWER.encode(counts(catalog, view));
        } else if (query instanceof Messages.ReadLedger) {
            return MessageLedger.of(view).encode();
        } else if (query instanceof Messages.ReadRefused read) {
            return RawPage.CODEC.encode(RefusedMessages.page(view, read.after()));
        } else if (query instanceof Messages.ReadPending read) {
            return RawPage.CODEC.encode(MessageQueue.page(view, read.after()));
        } else if (query instanceof Messages.ReadApplied read) {
            checkKeys(List.of(read.keys()));
            return Messages.Applied.CODEC.encode(ForkedMessages.read(read, view));
        } else if (query instanceof ReadLost read) {
            return RawPage.CODEC.encode(MessageLosses.page(view, read));
        }
        throw new CodecException("a reserved command was sent as a query");
    }

    /** Passes on the request of each pending message, and of each refused one that the shard owns. */
    public static void forEachKept(StateView view, Consumer<Bytes> pending, Consumer<Bytes> refused) {
        MessageQueue.scan(view, Messages.Id.NONE, message -> {
            pending.accept(message.request());
            return true;
        });
        RefusedMessages.forEach(view, refused);
    }

    private static boolean isInUse(Catalog catalog, StateView view) {
        return catalog.commands().stream().anyMatch(Catalog.CommandInfo::message)
                || QueueHead.of(view).isPresent()
                || StoreKeys.hasAtLeast(view, LedgerKeys.MARKS, 1);
    }

    public static MessageCounts counts(Catalog catalog, StateView view) {
        return new MessageCounts(
                isInUse(catalog, view),
                QueueHead.of(view).map(QueueHead::messages).orElse(0L),
                MessageQueue.oldest(view).map(Message::sentMillis),
                RefusedMessages.count(view));
    }
}
