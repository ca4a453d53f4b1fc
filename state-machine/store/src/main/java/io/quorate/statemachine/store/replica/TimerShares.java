package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.KeyShare;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The splits through which a shard's timers came, the oldest first. Both halves of a split inherit all timers, and each drops those of the
 * other when they are due, so a split takes no longer with many timers. Stored as a list of u64 LSN, u64 serial and {@link KeyShare}.
 */
record TimerShares(List<Split> splits) {
    static final Bytes KEY = Bytes.utf8("timers1/s");
    static final TimerShares NONE = new TimerShares(List.of());

    /** @param lastSerial that of the last timer before the split; later timers exist in one half only */
    record Split(long lsn, long lastSerial, KeyShare share) {}

    static TimerShares load(StateView system) {
        return system.get(KEY)
                .map(row -> new TimerShares(Decoder.decode(
                        "shares of timers",
                        row,
                        in -> in.list(split -> new Split(split.u64(), split.u64(), KeyShare.read(split))))))
                .orElse(NONE);
    }

    Bytes encode() {
        return new Encoder()
                .list(
                        splits,
                        (out, split) -> split.share().write(out.u64(split.lsn()).u64(split.lastSerial())))
                .toBytes();
    }

    TimerShares with(Split split) {
        return new TimerShares(Stream.concat(splits.stream(), Stream.of(split)).toList());
    }

    long lastLsn() {
        return splits.isEmpty() ? 0 : splits.get(splits.size() - 1).lsn();
    }

    /** Returns whether another shard fires this timer. */
    boolean isForeign(long serial, Supplier<Bytes> routingKey) {
        return splits.stream()
                .anyMatch(
                        split -> serial <= split.lastSerial() && !split.share().owns(routingKey.get()));
    }
}
