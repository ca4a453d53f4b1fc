package io.quorate.tables.messages;

import io.quorate.tables.wire.Counts;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OwnedKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Counts the messages that the states of a cut have sent and not handled. Its memory is bounded as the senders' queues are. */
public final class MessagesUnderWay {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int PAGE_MESSAGES = 10_000;

    private record Identity(UUID origin, Counts.Position position) {}

    private MessagesUnderWay() {}

    /**
     * A queue also has the messages that are handled but not confirmed yet, and both halves of a split have those from before it.
     *
     * @param route the ledgers of all shards that may receive
     * @param query asks the state that a ledger was read from
     */
    public static long count(Map<ShardId, MessageLedger> route, BiFunction<ShardId, Bytes, Bytes> query) {
        List<Marks> receivers =
                route.values().stream().map(ledger -> Marks.of(ledger.marks())).toList();
        Set<Identity> underWay = new HashSet<>();
        Consumer<Messages.Message> note = message -> {
            Counts.Position position = Counts.Position.of(message);
            Bytes key = RoutingKeys.ofRequest(message.request());
            if (receivers.stream().noneMatch(marks -> marks.reach(message.origin(), position, key))) {
                underWay.add(new Identity(message.origin(), position));
            }
        };
        route.forEach((sender, ledger) -> {
            if (ledger.inUse()) {
                forEachQueued(request -> query.apply(sender, request), note);
            }
        });
        return underWay.size();
    }

    private static void forEachQueued(Function<Bytes, Bytes> query, Consumer<Messages.Message> visitor) {
        Optional<Messages.Id> after = Optional.of(Messages.Id.NONE);
        while (after.isPresent()) {
            Messages.Cursor cursor = new Messages.Cursor(
                    OwnedKeys.ALL.encode(), after.get(), PAGE_BYTES, PAGE_MESSAGES, Optional.empty());
            Bytes answer = query.apply(new Messages.Collect(List.of(cursor)).encode());
            Optional<Messages.Batch> page =
                    Messages.Collected.CODEC.decode(answer).batches().stream().findFirst();
            page.ifPresent(batch -> batch.messages().forEach(visitor));
            after = page.filter(Messages.Batch::more).map(Messages.Batch::last);
        }
    }
}
