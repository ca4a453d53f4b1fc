package io.quorate.wal.slot;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.Slot.Condition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The slots of a shard, as a function of its committed log. Stored with the state:
 *
 * <pre>
 * offset size  big-endian
 *      0    4  magic "QSLT"     4  1  version, 1     5  3  number of slots     8  8  {@link SlotNeed#since}, or 0
 *     16    .  slots: 8 confirmed, 8 bytes, 1 condition, 1 awaited, 1 length of the name, 2 of the target, name, target
 *    end    4  CRC32C of all before
 * </pre>
 *
 * <p>Not thread-safe: owned by the thread that applies.
 */
public final class Slots {
    /** Of one shard. */
    public static final int MOST = 64;

    private static final int MAGIC = 0x51534c54;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 16;
    private static final int SLOT_BYTES = 21;

    private final TreeMap<String, Slot> byName = new TreeMap<>();
    /** As {@link SlotNeed#since}; 0 while no slot holds anything back. */
    private long since;

    private Optional<SlotNeed> need = Optional.empty();
    private boolean changed;

    /** In the order of their names. */
    public List<Slot> all() {
        return List.copyOf(byName.values());
    }

    /** What must stay for the slots; empty if no slot holds anything back. */
    public Optional<SlotNeed> need() {
        return need;
    }

    private void changed(Lsn now) {
        changed = true;
        Optional<Lsn> first = byName.values().stream()
                .filter(Slot::holdsBack)
                .map(slot -> slot.confirmed().next())
                .min(Comparator.naturalOrder());
        if (first.isEmpty()) {
            since = 0;
        } else if (since == 0) {
            since = now.value();
        }
        need = first.map(lsn -> new SlotNeed(new Lsn(since), lsn));
    }

    /**
     * Carries out an entry of kind {@code SLOT}.
     *
     * @throws CorruptFormatException if the payload is of an unknown format: other builds may know it
     */
    public ApplyResult apply(LogEntry entry) {
        SlotCommand command = SlotCommand.decode(entry.payload());
        Slot slot = byName.get(command.slot());
        if (command.operation() == SlotCommand.Operation.CREATE) {
            return create(command, entry.lsn(), slot);
        }
        if (slot == null) {
            return ApplyResult.refusal("there is no slot " + command.slot());
        }
        return change(command, entry.lsn(), slot);
    }

    /** Creates a slot as part of a promotion, unless the shard has one of that name. */
    public void inherit(SlotCommand command, Lsn promotion) {
        create(command, promotion, byName.get(command.slot()));
    }

    private ApplyResult create(SlotCommand command, Lsn now, Slot existing) {
        if (existing != null) {
            boolean repeated = command.lsn().value() == 0
                    && command.maxBytes() == existing.maxBytes()
                    && command.target().equals(existing.target())
                    && command.awaited() == existing.awaited();
            return repeated && existing.holdsBack()
                    ? ApplyResult.OK
                    : ApplyResult.refusal("there is another slot " + command.slot() + " already");
        }
        if (byName.size() >= MOST) {
            return ApplyResult.refusal("the shard has " + MOST + " slots, which is the most it may");
        }
        Lsn held = need.map(SlotNeed::first).orElse(now.next());
        boolean asked = command.lsn().value() > 0;
        if (asked && (command.lsn().compareTo(held) < 0 || command.lsn().compareTo(now.next()) > 0)) {
            return ApplyResult.refusal("a slot can begin with entries " + held + " to " + now.next() + ", not with "
                    + command.lsn() + ": only what other slots hold back is certain to be there");
        }
        Lsn confirmed = asked ? new Lsn(command.lsn().value() - 1) : now;
        return put(
                new Slot(
                        command.slot(),
                        confirmed,
                        command.maxBytes(),
                        Condition.ACTIVE,
                        command.target(),
                        command.awaited()),
                now);
    }

    private ApplyResult change(SlotCommand command, Lsn now, Slot slot) {
        SlotCommand.Operation operation = command.operation();
        if (operation == SlotCommand.Operation.DROP) {
            byName.remove(slot.name());
            changed(now);
            return ApplyResult.OK;
        }
        if (slot.condition() == Condition.INVALIDATED) {
            return operation == SlotCommand.Operation.INVALIDATE
                    ? ApplyResult.OK
                    : ApplyResult.refusal(
                            "slot " + slot.name()
                                    + (slot.maxBytes() > 0
                                            ? " held back more than " + slot.maxBytes() + " bytes, or"
                                            : "")
                                    + " lost its log in 'quorate recover', and was invalidated: drop it, and begin anew from a copy of the state");
        }
        return switch (operation) {
            case CONFIRM -> confirm(slot, command.lsn(), now);
            case PAUSE -> put(slot.in(Condition.PAUSED), now);
            case RESUME -> put(slot.in(Condition.ACTIVE), now);
            case INVALIDATE ->
                command.lsn().equals(slot.confirmed())
                        ? put(slot.in(Condition.INVALIDATED), now)
                        : ApplyResult.refusal("slot " + slot.name() + " has moved on to " + slot.confirmed());
            default -> throw new AssertionError("unhandled: " + operation);
        };
    }

    private ApplyResult confirm(Slot slot, Lsn lsn, Lsn now) {
        if (slot.condition() == Condition.PAUSED) {
            return ApplyResult.refusal("slot " + slot.name() + " is paused");
        }
        if (lsn.compareTo(now) >= 0) {
            return ApplyResult.refusal("entry " + lsn + " cannot be confirmed: the log ends before it");
        }
        return lsn.compareTo(slot.confirmed()) <= 0 ? ApplyResult.OK : put(slot.at(lsn), now);
    }

    /** Ends them all: the log follows another one from now on, and keeps nothing for readers. */
    public void end() {
        if (!byName.isEmpty()) {
            byName.clear();
            changed(Lsn.ZERO);
        }
    }

    /** Invalidates them all, because their readers may have seen entries that a recovery has lost. */
    public void invalidateAll() {
        all().forEach(slot -> put(slot.in(Condition.INVALIDATED), new Lsn(since)));
    }

    private ApplyResult put(Slot slot, Lsn now) {
        byName.put(slot.name(), slot);
        changed(now);
        return ApplyResult.OK;
    }

    /** What is to be stored with the state, if it changed since the last call. */
    public Optional<Bytes> drainChange() {
        Optional<Bytes> change = changed ? Optional.of(encode()) : Optional.empty();
        changed = false;
        return change;
    }

    private Bytes encode() {
        Encoder out =
                new Encoder().i32(MAGIC).i32(VERSION << 24 | byName.size()).u64(since);
        for (Slot slot : byName.values()) {
            Bytes name = Bytes.utf8(slot.name());
            Bytes target = Bytes.utf8(slot.target());
            out.u64(slot.confirmed().value()).u64(slot.maxBytes());
            out.u8(slot.condition().ordinal()).flag(slot.awaited());
            out.u8(name.length()).u16(target.length()).raw(name).raw(target);
        }
        return out.checksum().toBytes();
    }

    /**
     * What {@link #drainChange} gave last.
     *
     * @throws CorruptFormatException if it is not intact, or of a newer build
     */
    public static Slots load(Bytes stored) {
        int end = stored.length() - Integer.BYTES;
        if (end < HEADER_BYTES || stored.intAt(0) != MAGIC || stored.at(4) != VERSION) {
            throw new CorruptFormatException("stored slots are not of version " + VERSION + ": " + stored);
        }
        if (stored.intAt(end) != stored.crc32c(0, end)) {
            throw new CorruptFormatException("stored slots do not match their checksum");
        }
        try {
            return decode(stored.slice(0, end));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException e) {
            throw new CorruptFormatException("stored slots cannot be understood: " + e.getMessage(), e);
        }
    }

    private static Slots decode(Bytes stored) {
        Slots slots = new Slots();
        int at = HEADER_BYTES;
        for (int left = stored.intAt(4) & 0xffffff; left > 0; left--) {
            int nameLength = stored.at(at + 18);
            int targetLength = stored.intAt(at + 17) & 0xffff;
            Slot slot = new Slot(
                    stored.slice(at + SLOT_BYTES, nameLength).utf8(),
                    new Lsn(stored.longAt(at)),
                    stored.longAt(at + 8),
                    Condition.values()[stored.at(at + 16)],
                    stored.slice(at + SLOT_BYTES + nameLength, targetLength).utf8(),
                    stored.at(at + 17) == 1);
            slots.byName.put(slot.name(), slot);
            at += SLOT_BYTES + nameLength + targetLength;
        }
        if (at != stored.length()) {
            throw new CorruptFormatException("stored slots end at byte " + at + " of " + stored.length());
        }
        slots.since = stored.longAt(8);
        slots.changed(new Lsn(slots.since));
        slots.changed = false;
        return slots;
    }
}
