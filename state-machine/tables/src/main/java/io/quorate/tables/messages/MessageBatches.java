package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages.Batch;
import io.quorate.tables.wire.Messages.Collect;
import io.quorate.tables.wire.Messages.Collected;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Limits;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Sorts the next pending messages by receiver. Cursors that lie close together share one scan of the queue. */
final class MessageBatches {
    private static final int MAX_SCANNED_BYTES = 1 << 20;
    /** The most that a message's origin, id, time and framing take. */
    private static final int ENVELOPE_BYTES = 44;

    /** The batch of one cursor. */
    private static final class Filling {
        final Cursor cursor;
        final Predicate<Bytes> keys;
        final List<Message> messages = new ArrayList<>();
        long bytes;
        boolean full;
        /** Null until the batch is finished. */
        Id last;

        boolean more;

        Filling(Cursor cursor) {
            this.cursor = cursor;
            this.keys = MessageSender.decodeKeys(cursor.keys());
        }

        void offer(Message message) {
            bytes += ENVELOPE_BYTES
                    + escapedLength(message.request())
                    + message.trace().map(trace -> escapedLength(trace) + 2).orElse(0);
            full = !messages.isEmpty() && (bytes > cursor.maxBytes() || messages.size() >= cursor.maxMessages());
            if (!full) {
                messages.add(new Message(
                        message.origin(),
                        message.id(),
                        message.sentMillis(),
                        message.request().compact(),
                        message.trace().map(Bytes::compact)));
            }
        }

        void finish(Id scanned, boolean queueGoesOn) {
            Id reached = scanned.isAfter(cursor.after()) ? scanned : cursor.after();
            last = full ? messages.get(messages.size() - 1).id() : reached;
            more = full || queueGoesOn;
        }

        Batch batch(StateView view) {
            Optional<Tally> settled = cursor.receiver()
                    .filter(any -> !messages.isEmpty())
                    .flatMap(log -> SenderChannels.lastDelivered(view, log, cursor.keys()));
            return new Batch(messages, last, more, settled);
        }
    }

    private final List<Filling> open;
    private Id scanned;
    private long scannedBytes;
    private boolean more;

    /** @param open sorted by their cursors */
    private MessageBatches(List<Filling> open) {
        this.open = open;
        this.scanned = open.get(0).cursor.after();
    }

    static Collected collect(Collect query, StateView view, boolean inUse) {
        return QueueHead.of(view)
                .map(head -> new Collected(
                        true,
                        true,
                        head.routed(),
                        head.messages(),
                        head.rewinds(),
                        MessageQueue.limits(view),
                        head.loads(),
                        head.messages() == 0 ? List.of() : batches(query, view)))
                .orElse(new Collected(false, inUse, false, 0, 0, Limits.NONE, List.of(), List.of()));
    }

    private static List<Batch> batches(Collect query, StateView view) {
        List<Filling> all = query.cursors().stream().map(Filling::new).toList();
        List<Filling> open = new ArrayList<>(all);
        open.sort(Comparator.comparing(filling -> filling.cursor.after()));
        while (!open.isEmpty()) {
            new MessageBatches(open).scan(view);
            open.removeIf(filling -> filling.last != null);
        }
        return all.stream().map(filling -> filling.batch(view)).toList();
    }

    /** Reads on from the first cursor, and finishes each batch whose cursor it reaches. */
    private void scan(StateView view) {
        MessageQueue.scan(view, scanned, this::visit);
        open.stream()
                .filter(filling -> !more || !filling.cursor.after().isAfter(scanned))
                .forEach(filling -> filling.finish(scanned, more));
    }

    private boolean visit(Message message) {
        more = open.get(0).full || scannedBytes >= MAX_SCANNED_BYTES;
        if (more) {
            return false;
        }
        scanned = message.id();
        scannedBytes += ENVELOPE_BYTES + message.request().length();
        Bytes routingKey = RoutingKeys.ofRequest(message.request());
        for (Filling filling : open) {
            if (!filling.full && scanned.isAfter(filling.cursor.after()) && filling.keys.test(routingKey)) {
                filling.offer(message);
                break;
            }
        }
        return true;
    }

    /** A tuple writes a zero byte as two. */
    private static int escapedLength(Bytes bytes) {
        int length = bytes.length();
        for (int i = 0; i < bytes.length(); i++) {
            length += bytes.at(i) == 0 ? 1 : 0;
        }
        return length;
    }
}
