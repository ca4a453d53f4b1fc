package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.OwnedKeys;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the routing keys in a {@link MessageLedger}, so that a purge can erase them. A tally or a mark has the routing key of its last
 * message only to tell which receivers own that message. Any key that the same receivers own serves as well. Deterministic.
 */
public final class StandInKeys {
    /** So many keys reach every arc of a hash ring. */
    private static final int CANDIDATES = 100_000;

    private final MessageLedger ledger;
    private final List<OwnedKeys> receivers;
    private final Map<Bytes, Bytes> found = new HashMap<>();

    public StandInKeys(MessageLedger ledger) {
        this.ledger = ledger;
        this.receivers = Stream.concat(
                        ledger.channels().stream().map(Channel::keys),
                        ledger.marks().stream()
                                .flatMap(of -> of.marks().stream())
                                .map(Mark::keys))
                .distinct()
                .map(OwnedKeys::decode)
                .toList();
    }

    /** Returns true if the ledger has a routing key that is not its own stand-in. */
    public boolean areNeeded() {
        return !ledger.channels().stream().allMatch(channel -> replaced(channel).equals(channel))
                || !ledger.marks().stream().allMatch(of -> replaced(of).equals(of.marks()));
    }

    void store(StateTransaction transaction) {
        ledger.channels().forEach(channel -> SenderChannels.store(transaction, replaced(channel)));
        ledger.marks()
                .forEach(of -> transaction.put(
                        LedgerKeys.of(LedgerKeys.MARKS, of.origin()),
                        Marks.Row.CODEC.encode(new Marks.Row(replaced(of)))));
    }

    private Channel replaced(Channel channel) {
        return new Channel(
                channel.receiver(), channel.keys(), replaced(channel.delivered()), replaced(channel.forgotten()));
    }

    private List<Tally> replaced(List<Tally> tallies) {
        return tallies.stream()
                .map(tally -> new Tally(tally.origin(), tally.last(), standIn(tally.routingKey()), tally.count()))
                .toList();
    }

    private List<Mark> replaced(OriginMarks of) {
        return of.marks().stream()
                .map(mark -> mark.sender().isEmpty()
                        ? mark
                        : new Mark(
                                mark.keys(),
                                mark.last(),
                                mark.sentMillis(),
                                mark.sender(),
                                mark.count(),
                                standIn(mark.routingKey()),
                                mark.named()))
                .toList();
    }

    /** Returns the start of the key's range, followed by as small a number as the hash rings allow. */
    private Bytes standIn(Bytes key) {
        return found.computeIfAbsent(key, _ -> {
            Bytes start = startOfRange(key);
            return Stream.concat(
                            Stream.of(start), IntStream.range(0, CANDIDATES).mapToObj(number -> after(start, number)))
                    .filter(other -> receivers.stream().allMatch(keys -> keys.owns(other) == keys.owns(key)))
                    .findFirst()
                    .orElse(key);
        });
    }

    private Bytes startOfRange(Bytes key) {
        Bytes start = Bytes.EMPTY;
        for (Optional<Bytes> next = nextBoundary(start);
                next.isPresent() && next.get().compareTo(key) <= 0;
                next = nextBoundary(start)) {
            start = next.get();
        }
        return start;
    }

    private Optional<Bytes> nextBoundary(Bytes key) {
        return receivers.stream()
                .flatMap(keys -> keys.nextBoundary(key).stream())
                .min(Bytes::compareTo);
    }

    private static Bytes after(Bytes start, int number) {
        return Bytes.wrap(ByteBuffer.allocate(start.length() + Integer.BYTES)
                .put(start.buffer())
                .putInt(number)
                .array());
    }
}
