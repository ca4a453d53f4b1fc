package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The stored summary of a sender's queue. The fields after {@code routed} keep their zeros below feature level 13.
 *
 * @param origin that of new messages, in the timeline {@code timeline}
 * @param routed true if the sender has ever had several receivers
 * @param last the newest message of the origin
 * @param loads the pending messages, by the request whose handler has sent them
 * @param overflowing true while a message is refused, instead of waiting, if its handler finds no room
 * @param blocked true if some receiver takes no more messages of some request
 * @param rewinds how often delivered messages have returned to the queue
 * @param epoch the leader's epoch to which the origin belongs; empty for an origin from below feature level 14
 */
public record QueueHead(
        UUID origin,
        long timeline,
        long messages,
        long bytes,
        boolean routed,
        Optional<Position> last,
        List<Load> loads,
        boolean overflowing,
        boolean blocked,
        long rewinds,
        Optional<Long> epoch) {
    private static final TupleCodec<QueueHead> CODEC = Codecs.NEWEST.of(QueueHead.class);

    /** Returns empty if the shard has never sent a message. */
    public static Optional<QueueHead> of(StateView view) {
        return view.get(LedgerKeys.QUEUE_HEAD).map(CODEC::decode);
    }

    public static QueueHead first(UUID origin, long timeline, Optional<Long> epoch) {
        return new QueueHead(origin, timeline, 0, 0, false, Optional.empty(), List.of(), false, false, 0, epoch);
    }

    public Bytes encode() {
        return CODEC.encode(this);
    }

    public QueueHead in(UUID newOrigin, long newTimeline, Optional<Long> newEpoch) {
        return new QueueHead(
                newOrigin,
                newTimeline,
                messages,
                bytes,
                routed,
                Optional.empty(),
                loads,
                overflowing,
                blocked,
                rewinds,
                newEpoch);
    }

    public Load total() {
        return new Load("", messages, bytes);
    }

    public Load loadOf(String request) {
        for (Load load : loads) {
            if (load.request().equals(request)) {
                return load;
            }
        }
        return new Load(request, 0, 0);
    }

    /** @param request empty for messages that count only in the total */
    public QueueHead plus(String request, long moreMessages, long moreBytes, Optional<Position> newLast) {
        List<Load> now = new ArrayList<>(loads);
        if (!request.isEmpty()) {
            now.removeIf(load -> load.request().equals(request));
            now.add(loadOf(request).plus(moreMessages, moreBytes));
            now.removeIf(load -> load.messages() == 0);
        }
        return new QueueHead(
                origin,
                timeline,
                messages + moreMessages,
                bytes + moreBytes,
                routed,
                newLast.or(() -> last),
                now,
                overflowing,
                blocked,
                rewinds,
                epoch);
    }

    /** An overflow lasts until each request is well below its bound, or a loop would stop all messages again after each batch. */
    public QueueHead settled(boolean nowRouted, boolean jammed, boolean nowBlocked) {
        boolean overflows = (overflowing || jammed) && loads.stream().anyMatch(load -> load.reaches(1));
        return new QueueHead(
                origin,
                timeline,
                messages,
                bytes,
                routed || nowRouted,
                last,
                loads,
                overflows,
                nowBlocked,
                rewinds,
                epoch);
    }

    public QueueHead rewound() {
        return new QueueHead(
                origin, timeline, messages, bytes, routed, last, loads, overflowing, blocked, rewinds + 1, epoch);
    }
}
