package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.Slots;
import java.util.Optional;

/**
 * The checksum of the entry that created the slot of a standby or an archive. The slot retains only the later entries, so without this
 * a receiver that ends with that entry could not be compared. Each such slot has a row in {@link Keyspace#SYSTEM}:
 *
 * <pre>
 * "attached1/" and the slot's name     8 bytes LSN, 4 bytes {@link LogEntry#checksum}; big-endian
 * </pre>
 *
 * <p>The digit is the format's version. Apply never reads the rows, so they need no feature level. Earlier builds neither write nor delete
 * them, and a row that outlives its slot is still true.
 */
public final class StoredSlotStarts {
    private static final String PREFIX = "attached1/";
    private static final Bytes FIRST = Bytes.utf8(PREFIX);
    private static final Bytes END = Bytes.utf8("attached10");

    private StoredSlotStarts() {}

    /** Returns the checksum of an entry, or 0 if no row has it. */
    public static int checksumOf(StateView system, Lsn lsn) {
        int[] found = {0};
        system.scan(FIRST, Optional.of(END), (key, row) -> {
            if (row.longAt(0) == lsn.value()) {
                found[0] = row.intAt(Long.BYTES);
            }
            return found[0] == 0;
        });
        return found[0];
    }

    static boolean isKey(Bytes key) {
        return key.compareTo(FIRST) >= 0 && key.compareTo(END) < 0;
    }

    /** Follows an entry that has just been applied. */
    static void update(LogEntry entry, Slots slots, StateBatch batch) {
        if (entry.kind() != EntryKind.SLOT) {
            return;
        }
        SlotCommand command = SlotCommand.decode(entry.payload());
        if (command.operation() == SlotCommand.Operation.DROP) {
            batch.delete(Keyspace.SYSTEM, Bytes.utf8(PREFIX + command.slot()));
        } else if (!command.target().isEmpty()
                && slots.all().stream().anyMatch(slot -> slot.confirmed().equals(entry.lsn()))) {
            Encoder row = new Encoder().u64(entry.lsn().value()).i32(entry.checksum());
            batch.put(Keyspace.SYSTEM, Bytes.utf8(PREFIX + command.slot()), row.toBytes());
        }
    }
}
