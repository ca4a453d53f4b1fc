package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.slot.SlotCommand;
import java.util.List;
import java.util.Optional;

/**
 * The row {@code archived1} of {@link Keyspace#SYSTEM}, which holds the command that started a log's archive until that is stopped. Unlike
 * the slot, it reaches standbys, so that a promoted standby can report the missing archive even if its primary is gone.
 */
public final class StoredArchiveMark {
    private static final Bytes KEY = Bytes.utf8("archived1");

    private StoredArchiveMark() {}

    /** Returns the command that created the archive's slot, here or at an earlier primary. */
    public static Optional<SlotCommand> read(StateView system) {
        return system.get(KEY).map(SlotCommand::decode);
    }

    /** Follows an entry that has just been applied. A restored copy replaces no primary, so it needs no archive. */
    static void update(LogEntry entry, SystemState system, StateStore store, StateBatch batch) {
        if (system.versions().current().featureLevel() < VersionSupport.EMBEDDING) {
            return;
        }
        if (entry.kind() == EntryKind.PROMOTE && !system.followed().isStandby()) {
            List<LogLife> timelines = system.followed().standing().history().lives();
            if (timelines.get(timelines.size() - 1).besides()) {
                batch.delete(Keyspace.SYSTEM, KEY);
            }
        } else if (entry.kind() == EntryKind.SLOT) {
            SlotCommand command = SlotCommand.decode(entry.payload());
            if (command.target().startsWith("archive:")) {
                batch.put(Keyspace.SYSTEM, KEY, entry.payload().compact());
            } else if (command.operation() == SlotCommand.Operation.DROP) {
                read(new BatchTransaction(store.view(Keyspace.SYSTEM), batch, Keyspace.SYSTEM))
                        .filter(start -> start.slot().equals(command.slot()))
                        .ifPresent(start -> batch.delete(Keyspace.SYSTEM, KEY));
            }
        }
    }
}
