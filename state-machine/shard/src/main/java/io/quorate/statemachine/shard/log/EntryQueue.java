package io.quorate.statemachine.shard.log;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.resource.BacklogRoom;
import java.util.ArrayList;
import java.util.List;

/** Applied entries that wait to be written, without a hole between them. Not thread-safe. */
final class EntryQueue {
    /** The heap that an entry takes beyond its record. */
    private static final int OBJECT_BYTES = 200;

    private List<LogEntry> entries = new ArrayList<>();
    private long bytes;
    private final BacklogRoom.Account account;

    EntryQueue(BacklogRoom room) {
        this.account = room.newAccount();
    }

    void add(List<LogEntry> more) {
        entries.addAll(more);
        for (LogEntry entry : more) {
            bytes += OBJECT_BYTES + entry.record().length();
        }
        account.set(bytes);
    }

    /** All of them, which are gone then. */
    List<LogEntry> take() {
        List<LogEntry> taken = entries;
        clear();
        return taken;
    }

    void clear() {
        entries = new ArrayList<>();
        bytes = 0;
        account.set(0);
    }

    /** Gives its room back to the node. */
    void close() {
        account.close();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    boolean isTooLong() {
        return !account.allows(bytes);
    }

    /** LSN of the first one, or what is given if there is none. */
    long firstOr(long none) {
        return entries.isEmpty() ? none : entries.get(0).lsn().value();
    }
}
