package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.Confirmed;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Takes one delivered batch out of its sender's queue. The two agree, except in a replay by a build that sends other messages, whose outcomes
 * an operator has accepted. What was delivered but not sent is then a loss, and what was sent but not delivered is sent again.
 */
final class DeliveredBatch {
    private final Confirmed batch;
    private final StateTransaction transaction;
    private final Channel channel;
    private final List<Message> delivered = new ArrayList<>();
    private final List<Message> unsent = new ArrayList<>();
    private final List<Bytes> undelivered = new ArrayList<>();
    private Optional<Id> lastSettled = Optional.empty();

    private DeliveredBatch(Confirmed batch, StateTransaction transaction) {
        this.batch = batch;
        this.transaction = transaction;
        this.channel = SenderChannels.of(transaction, batch.receiver(), batch.keys());
    }

    /**
     * @param take deletes a message from the queue
     * @return the requests that the receiver has not got, although it takes their ids for repeats
     */
    static List<Bytes> apply(
            Confirmed batch,
            Function<Id, Optional<MessageQueue.Taken>> take,
            LogEntry entry,
            StateTransaction transaction) {
        DeliveredBatch sorted = new DeliveredBatch(batch, transaction);
        for (Message message : batch.messages()) {
            take.apply(message.id()).ifPresentOrElse(row -> sorted.found(message, row), () -> sorted.absent(message));
        }
        SenderChannels.confirm(batch, sorted.delivered, entry, transaction);
        if (!sorted.unsent.isEmpty()) {
            MessageLosses.unsent(batch.receiver().shard(), sorted.unsent, entry, transaction);
        }
        return sorted.undelivered;
    }

    private void found(Message message, MessageQueue.Taken row) {
        // Only a message that a rewind has returned, and that therefore names no sender, may be settled after a later
        // one.
        if (!row.sender().isEmpty() && isBeforeSettled(message)) {
            undelivered.add(row.message().request());
            return;
        }
        delivered.add(message);
        if (!row.message().request().equals(message.request())) {
            undelivered.add(row.message().request());
            unsent.add(message);
        }
        if (!row.message().origin().equals(message.origin())) {
            countAsSent(message);
        }
    }

    private boolean isBeforeSettled(Message message) {
        for (Tally tally : channel.delivered()) {
            if (Origins.inOneSeries(tally.origin(), message.origin())
                    && tally.last().isAfter(Position.of(message))) {
                return true;
            }
        }
        return false;
    }

    /** The message has usually been settled before, perhaps with its receiver's parent or half. */
    private void absent(Message message) {
        if (lastSettled.isEmpty()) {
            lastSettled =
                    Optional.of(MessageLedger.channelsTo(
                                    MessageLedger.channels(transaction),
                                    Optional.of(batch.receiver().log()),
                                    batch.keys())
                            .stream()
                            .flatMap(other -> other.delivered().stream())
                            .map(tally -> tally.last().id())
                            .reduce(MessageQueue.lastUncounted(transaction), Id::max));
        }
        if (message.id().isAfter(lastSettled.orElseThrow())) {
            delivered.add(message);
            unsent.add(message);
            countAsSent(message);
        }
    }

    /** Otherwise the receiver would name the message as undone. */
    private void countAsSent(Message message) {
        MessageQueue.noteLast(transaction, message.origin(), Position.of(message));
    }
}
