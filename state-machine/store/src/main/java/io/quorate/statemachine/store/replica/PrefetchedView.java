package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The stored state as apply reads it, with the values that were fetched for the current batch. Those are read from the store and dropped
 * before its next write, so they never differ from what a read would return. The thread that applies owns it.
 */
final class PrefetchedView implements StateView {
    private static final int MAX_KEYS = 8192;
    private static final long MAX_KEY_BYTES = 1 << 20;
    private static final int MAX_SEEN = 64;
    private static final int MAX_SEEN_BYTES = 256;

    private final StateView stored;
    /** The first small rows that the batch has read without a hint, and the keys that it has missed, which no cache keeps. */
    private final Map<Bytes, Optional<Bytes>> seen = new HashMap<>();

    private final boolean readsByKey;
    private Map<Bytes, Bytes> fetched = Map.of();

    /** @param readsByKey as {@link #readsByKey} */
    PrefetchedView(StateView stored, boolean readsByKey) {
        this.readsByKey = readsByKey;
        this.stored = stored;
    }

    /** Returns true if the application says that it reads rows by key. {@code kv} has hints whatever its users do, so they say nothing. */
    static boolean readsByKey(Application application) {
        return NamedKeys.overrides(application, "keysToRead", Bytes.class)
                && !KvOwnership.appliesTo(application.name());
    }

    /** Replaces the fetched values by those that the application names for these records. */
    void prefetch(List<LogRecord> records, Application application, Function<List<Bytes>, Map<Bytes, Bytes>> fetch) {
        seen.clear();
        Keys keys = new Keys();
        for (LogRecord record : records) {
            if (record.kind() == EntryKind.USER && !keys.addHints(application, record.payload())) {
                break;
            }
        }
        if (keys.distinct.size() > 1) {
            fetched = fetch.apply(List.copyOf(keys.distinct));
        } else {
            // An empty fetch lets the store cache the rows that are written before the first read.
            fetched = readsByKey ? fetch.apply(List.of()) : Map.of();
        }
    }

    private static final class Keys {
        private final Set<Bytes> distinct = new LinkedHashSet<>();
        private int count;
        private long bytes;

        /** Returns false if there is no room for more. */
        boolean addHints(Application application, Bytes command) {
            try {
                for (Bytes key : application.keysToRead(command)) {
                    bytes += key.length();
                    if (++count > MAX_KEYS || bytes > MAX_KEY_BYTES) {
                        return false;
                    }
                    distinct.add(Bytes.wrap(key.toArray())); // The application may reuse its array.
                }
                return true;
            } catch (Exception | Error ofHint) {
                return true; // Hints see malformed commands too, which apply then refuses.
            }
        }
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        Bytes value = fetched.isEmpty() ? null : fetched.get(key);
        if (value != null) {
            return Optional.of(value);
        }
        Optional<Bytes> read = seen.get(key);
        if (read == null) {
            read = stored.get(key);
            if (seen.size() < MAX_SEEN
                    && key.length() + read.orElse(Bytes.EMPTY).length() <= MAX_SEEN_BYTES) {
                seen.put(Bytes.wrap(key.toArray()), read); // The application may reuse its array.
            }
        }
        return read;
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        stored.scan(from, to, visitor);
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        stored.scanReverse(from, to, visitor);
    }
}
