package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Entries that were skipped, as rows of {@link Keyspace#SYSTEM}: "skipped/" and u64 LSN to u32 checksum of the entry. */
public final class StoredSkips {
    private static final Bytes PREFIX = Bytes.utf8("skipped/");

    private StoredSkips() {}

    private static Bytes key(Lsn lsn) {
        byte[] key = new byte[PREFIX.length() + Long.BYTES];
        PREFIX.copyTo(key, 0);
        ByteBuffer.wrap(key).putLong(PREFIX.length(), lsn.value());
        return Bytes.wrap(key);
    }

    /** Entries that were skipped, of some of the log. */
    public static Set<Lsn> between(StateView system, Lsn first, Lsn last) {
        Set<Lsn> skipped = new HashSet<>();
        system.scan(key(first), Optional.of(key(last.next())), (key, checksum) -> {
            skipped.add(new Lsn(key.longAt(PREFIX.length())));
            return true;
        });
        return skipped;
    }

    /** The last entry that was skipped; zero if none was. */
    static Lsn last(StateStore store) {
        return between(store.view(Keyspace.SYSTEM), Lsn.ZERO, store.position().lsn()).stream()
                .max(Lsn::compareTo)
                .orElse(Lsn.ZERO);
    }

    static void add(LogEntry entry, StateBatch batch) {
        byte[] checksum =
                ByteBuffer.allocate(Integer.BYTES).putInt(entry.checksum()).array();
        batch.put(Keyspace.SYSTEM, key(entry.lsn()), Bytes.wrap(checksum));
    }

    static boolean contains(StateStore store, StateBatch pending, Lsn lsn) {
        return new BatchTransaction(store.view(Keyspace.SYSTEM), pending, Keyspace.SYSTEM)
                .get(key(lsn))
                .isPresent();
    }
}
