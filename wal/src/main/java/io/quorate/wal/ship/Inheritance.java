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
 * Version 2, from level 10 on, adds an optional {@link OwnedKeys.Rule} and an optional stamp: u64 clock, and a flag if it renumbers. A stamp
 * raises a lower feature level to 10.
 *
 * @param slots the slots to create
 * @param timers in a split, the keys whose pending timers this half fires
 * @param keys in a split, the keys that this half owns
 * @param stamp what the leader adds for the {@link Numbering} of the new timeline
 */
public record Inheritance(
        List<SlotCommand> slots,
        Optional<KeyShare> timers,
        Optional<OwnedKeys.Rule> keys,
        Optional<Numbering.Stamp> stamp) {
    /** That of a plain promotion. */
    public static final Inheritance NOTHING = new Inheritance(List.of(), Optional.empty());

    private static final int VERSION = 1;
    private static final int OWNERSHIP_VERSION = 2;

    /** Creates one that feature level 9 knows. */
    public Inheritance(List<SlotCommand> slots, Optional<KeyShare> timers) {
        this(slots, timers, Optional.empty(), Optional.empty());
    }

    public Inheritance {
        slots = List.copyOf(slots);
    }

    /** Returns that of a promotion's payload, which is empty for a plain promotion. */
    public static Inheritance in(Bytes promotion) {
        int length = promotion.length() - FollowedLog.PROMOTION_BYTES;
        return length <= 0 ? NOTHING : decode(promotion.slice(FollowedLog.PROMOTION_BYTES, length));
    }

    /** Returns true if a promotion's payload has no inheritance, so nothing shows that its log is complete. */
    public static boolean isPlain(Bytes promotion) {
        return promotion.length() <= FollowedLog.PROMOTION_BYTES;
    }

    public Inheritance stamped(Numbering.Stamp now) {
        return new Inheritance(slots, timers, keys, Optional.of(now));
    }

    /** Returns the record that promotes a group with this inheritance. */
    public LogRecord promotion(UUID group) {
        return promotion(group, false);
    }

    /** The same with a choice of {@link LogLife#besides}. */
    public LogRecord promotion(UUID group, boolean besides) {
        return LogRecord.sessionless(
                EntryKind.PROMOTE,
                new Encoder()
                        .raw(FollowedLog.promotion(group, besides))
                        .raw(encode())
                        .toBytes());
    }

    public Bytes encode() {
        boolean first = keys.isEmpty() && stamp.isEmpty();
        Encoder out = new Encoder()
                .u8(first ? VERSION : OWNERSHIP_VERSION)
                .list(slots, (to, slot) -> to.bytes(slot.encode()))
                .optional(timers, (to, share) -> share.write(to));
        if (!first) {
            out.optional(keys, (to, rule) -> rule.write(to))
                    .optional(stamp, (to, now) -> to.u64(now.clockMicros()).flag(now.renumbers()));
        }
        return out.toBytes();
    }

    public static Inheritance decode(Bytes bytes) {
        boolean first = bytes.isEmpty() || bytes.at(0) == VERSION;
        return Decoder.decode(
                "inheritance of a standby",
                bytes,
                in -> new Inheritance(
                        in.version(first ? VERSION : OWNERSHIP_VERSION).list(slot -> SlotCommand.decode(slot.bytes())),
                        in.optional(KeyShare::read),
                        first ? Optional.empty() : in.optional(OwnedKeys.Rule::read),
                        first ? Optional.empty() : in.optional(now -> new Numbering.Stamp(now.u64(), now.flag()))));
    }
}
