package io.quorate.wal.slot;

import io.quorate.topology.api.Stable;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.Objects;

/**
 * A change of one slot, as payload of an entry of kind {@link io.quorate.wal.log.EntryKind#SLOT}:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version, 1
 *      1    1  operation
 *      2    8  LSN
 *     10    8  bytes
 *     18    1  1 if it is awaited, else 0
 *     19    1  length of the name of the slot, then that name
 *      .    .  target
 * </pre>
 *
 * @param lsn for {@link Operation#CREATE} the first entry to read, 0 for the one behind this; for {@link Operation#CONFIRM} the last one
 *     that the reader has; for {@link Operation#INVALIDATE} what the slot has confirmed, so that one that moves on stays; else 0
 * @param maxBytes for {@link Operation#CREATE} as {@link Slot#maxBytes}; else 0
 * @param target for {@link Operation#CREATE} as {@link Slot#target}; else empty
 * @param awaited for {@link Operation#CREATE} as {@link Slot#awaited}; else false
 */
@Stable
public record SlotCommand(Operation operation, String slot, Lsn lsn, long maxBytes, String target, boolean awaited) {
    private static final int VERSION = 1;

    /** What is done. Codes are on disk: they never change. */
    public enum Operation {
        CREATE,
        CONFIRM,
        PAUSE,
        RESUME,
        INVALIDATE,
        DROP
    }

    public SlotCommand {
        Objects.requireNonNull(operation, "operation");
        Objects.requireNonNull(lsn, "lsn");
        Slot.checkName(slot);
        Slot.checkTarget(target);
        if (awaited && target.isEmpty()) {
            throw new IllegalArgumentException("slot " + slot + " without a target cannot be awaited");
        }
        if (maxBytes < 0) {
            throw new IllegalArgumentException("slot " + slot + " may hold back " + maxBytes + " bytes");
        }
    }

    /** One for a reader that asks by itself. */
    public SlotCommand(Operation operation, String slot, Lsn lsn, long maxBytes) {
        this(operation, slot, lsn, maxBytes, "", false);
    }

    /** One that needs no more than a name. */
    public static SlotCommand of(Operation operation, String slot) {
        return new SlotCommand(operation, slot, Lsn.ZERO, 0);
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        Bytes name = Bytes.utf8(slot);
        Encoder out = new Encoder().u8(VERSION).u8(operation.ordinal());
        out.u64(lsn.value()).u64(maxBytes).flag(awaited);
        return out.u8(name.length()).raw(name).raw(Bytes.utf8(target)).toBytes();
    }

    /** @throws CorruptFormatException if it is none, or of a newer build */
    public static SlotCommand decode(Bytes bytes) {
        return Decoder.decode("change of a slot", bytes, in -> {
            Operation operation = in.version(VERSION).constant(Operation.values());
            Lsn lsn = new Lsn(in.u64());
            long maxBytes = in.u64();
            boolean awaited = in.u8() == 1;
            String slot = in.raw(in.u8()).utf8();
            return new SlotCommand(operation, slot, lsn, maxBytes, in.rest().utf8(), awaited);
        });
    }
}
