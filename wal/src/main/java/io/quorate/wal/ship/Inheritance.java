package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What a standby takes over with the entry that promotes it, so that no write and no timer comes first. From feature level 9 on, it may
 * follow the payload of {@link FollowedLog#promotion}: u8 version 1, a list of slots, and an optional {@link KeyShare}.
 *
 * @param slots the slots to create
 * @param timers in a split, the keys whose pending timers this half fires
 */
public record Inheritance(List<SlotCommand> slots, Optional<KeyShare> timers) {
    private static final int VERSION = 1;

    public Inheritance {
        slots = List.copyOf(slots);
    }

    /** Returns that of a promotion's payload, which is empty for a plain promotion. */
    public static Inheritance in(Bytes promotion) {
        int length = promotion.length() - FollowedLog.PROMOTION_BYTES;
        return length <= 0
                ? new Inheritance(List.of(), Optional.empty())
                : decode(promotion.slice(FollowedLog.PROMOTION_BYTES, length));
    }

    /** Returns the record that promotes a group with this inheritance. */
    public LogRecord promotion(UUID group) {
        return LogRecord.sessionless(
                EntryKind.PROMOTE,
                new Encoder()
                        .raw(FollowedLog.promotion(group, false))
                        .raw(encode())
                        .toBytes());
    }

    public Bytes encode() {
        return new Encoder()
                .u8(VERSION)
                .list(slots, (out, slot) -> out.bytes(slot.encode()))
                .optional(timers, (out, share) -> share.write(out))
                .toBytes();
    }

    public static Inheritance decode(Bytes bytes) {
        return Decoder.decode(
                "inheritance of a standby",
                bytes,
                in -> new Inheritance(
                        in.version(VERSION).list(slot -> SlotCommand.decode(slot.bytes())),
                        in.optional(KeyShare::read)));
    }
}
