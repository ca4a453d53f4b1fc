package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.ship.ShippedState.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A state on its way from a primary to a standby, in parts: each takes the place of a range of keys, so that it does not matter what was
 * there before; a value that is too long for one part comes in several. Readers' slots and striped
 * objects are not copied, since what they need of the log, and their chunks, are the primary's.
 */
public final class StateCopy {
    private StateCopy() {}

    /** Whether a batch carries parts of a state and nothing else. */
    public static boolean isIn(EntryBatch batch) {
        return batch.records().stream().allMatch(record -> record.kind() == EntryKind.STATE);
    }

    /**
     * Puts the parts that are new into a batch of the store.
     *
     * @return what became of each, and how far the state is once the batch is written
     */
    static Taken take(List<LogRecord> parts, FollowedLog followed, StateStore store, StateBatch into) {
        Taken taken = new Taken(store.position().lsn(), store.position().clusterTimeMillis());
        for (LogRecord record : parts) {
            ShippedState part = ShippedState.decode(record.payload());
            Optional<Rejected> objection = followed.objectionTo(part, taken.lsn);
            if (objection.isEmpty() && followed.isNew(part)) {
                replace(part, store, into);
                followed.copied(part);
                taken.complete = part.last();
                if (part.last()) {
                    requireSameKind(store, into);
                    taken.lsn = part.copy().lsn();
                    taken.clusterTimeMillis = part.copy().clusterTimeMillis();
                }
            }
            taken.outcomes.add(
                    objection.isPresent()
                            ? objection.get()
                            : new Committed(part.copy().lsn(), ApplyResult.OK));
        }
        return taken;
    }

    private static void requireSameKind(StateStore store, StateBatch batch) {
        boolean files = new BatchTransaction(store.view(Keyspace.SYSTEM), batch, Keyspace.SYSTEM)
                .get(ExternalState.FILES_KEY)
                .isPresent();
        if (files != store instanceof ExternalState) {
            throw new IllegalStateException(
                    files
                            ? "the copied state consists of files, but the application here keeps keys and values"
                            : "the copied state consists of keys and values, but the application here keeps its own state");
        }
    }

    /** Returns true if a state was taken in the middle of a copy. */
    public static boolean isPartial(StateSnapshot state) {
        return state.view(Keyspace.SYSTEM)
                .get(StoredFollowing.KEY)
                .map(FollowedLog::load)
                .filter(FollowedLog::isCopying)
                .isPresent();
    }

    /** Returns the versions of a state, or empty if it has applied nothing. */
    public static Optional<LogVersions> versionsOf(StateView system) {
        return system.get(StoredVersions.KEY).map(LogVersions::decode);
    }

    /** Returns the versions of a state, if this is the row that holds them. */
    public static Optional<LogVersions> versionsIn(int keyspace, Bytes key, Bytes value) {
        return Optional.of(value)
                .filter(row -> keyspace == Keyspace.SYSTEM.ordinal() && key.equals(StoredVersions.KEY))
                .map(LogVersions::decode);
    }

    /** Returns the rows of a state that comes from no log. */
    public static StateBatch firstRows(LogVersions versions) {
        StateBatch rows = new StateBatch();
        rows.put(Keyspace.SYSTEM, StoredVersions.KEY, versions.encode());
        return rows;
    }

    /** What came of the parts of one batch. */
    static final class Taken {
        final List<AppendOutcome> outcomes = new ArrayList<>();
        Lsn lsn;
        long clusterTimeMillis;
        boolean complete;

        private Taken(Lsn lsn, long clusterTimeMillis) {
            this.lsn = lsn;
            this.clusterTimeMillis = clusterTimeMillis;
        }
    }

    /** @throws CorruptFormatException if this build has no such keyspace */
    public static Keyspace keyspaceOf(ShippedState part) {
        int number = part.range().keyspace();
        if (number < 0 || number >= Keyspace.values().length) {
            throw new CorruptFormatException("part of a state in keyspace " + number + "; written by a newer version?");
        }
        return Keyspace.values()[number];
    }

    /**
     * Refuses the rows that every release leaves out of a copy. A copied slot would make this node ship to its target, with rights that the
     * sender may lack.
     *
     * @throws CorruptFormatException if the part has such a row, or an unknown keyspace
     */
    public static void checkReceived(ShippedState part) {
        if (keyspaceOf(part) == Keyspace.SYSTEM
                && part.rows().stream()
                        .map(Row::key)
                        .anyMatch(key -> isOwn(Keyspace.SYSTEM, key)
                                || key.equals(StoredSlots.KEY)
                                || StoredObjects.isKey(key))) {
            throw new CorruptFormatException(
                    "a copied state must not contain slots, striped files or a standby's own record");
        }
    }

    private static void replace(ShippedState part, StateStore store, StateBatch into) {
        Keyspace keyspace = keyspaceOf(part);
        BatchTransaction rows = new BatchTransaction(store.view(keyspace), into, keyspace);
        if (part.appends()) {
            Row row = part.rows().get(0);
            into.put(keyspace, row.key(), joined(rows.get(row.key()).orElse(Bytes.EMPTY), row.value()));
            return;
        }
        Range range = part.range();
        // A part without rows may replace any number of old ones.
        rows.scan(range.from(), range.to(), (key, value) -> {
            if (!isOwn(keyspace, key)) {
                rows.delete(key);
            }
            return true;
        });
        rows.savepoint();
        part.rows().forEach(row -> into.put(keyspace, row.key(), row.value()));
    }

    private static Bytes joined(Bytes first, Bytes second) {
        byte[] bytes = new byte[first.length() + second.length()];
        first.copyTo(bytes, 0);
        second.copyTo(bytes, first.length());
        return Bytes.wrap(bytes);
    }

    private static boolean isOwn(Keyspace keyspace, Bytes key) {
        return keyspace == Keyspace.SYSTEM && key.equals(StoredFollowing.KEY);
    }

    /** What makes sense only where it is: readers' slots, the outcomes that are recorded for them, striped objects and log checksums. */
    private static boolean isOfGroup(Keyspace keyspace, Bytes key) {
        return keyspace == Keyspace.SYSTEM
                && (key.equals(StoredSlots.KEY)
                        || StoredSlotStarts.isKey(key)
                        || StoredOutcomes.isKey(key)
                        || StoredObjects.isKey(key)
                        || StoredChain.isKey(key));
    }

    /** Takes the parts of a state, one after the other; false ends it. */
    public interface Receiver {
        boolean take(ShippedState part);

        /** Sees the state before its first part is read, and may block. False ends the copy. */
        default boolean begin(StateSnapshot state) {
            return true;
        }
    }

    /** Returns a receiver that consists of its two methods. */
    public static Receiver receiver(Predicate<StateSnapshot> begin, Predicate<ShippedState> take) {
        return new Receiver() {
            @Override
            public boolean begin(StateSnapshot state) {
                return begin.test(state);
            }

            @Override
            public boolean take(ShippedState part) {
                return take.test(part);
            }
        };
    }

    /**
     * Cuts a state into parts.
     * @param partBytes of rows in a part, about
     */
    public static void cut(StateSnapshot state, Copy copy, int partBytes, Receiver receiver) {
        if (!receiver.begin(state)) {
            return;
        }
        Cutter cutter = new Cutter(copy, partBytes, receiver);
        for (Keyspace keyspace : Keyspace.values()) {
            if (!cutter.cut(keyspace, state.uncachedView(keyspace))) {
                return;
            }
        }
    }

    private static final class Cutter {
        private final Copy copy;
        private final int partBytes;
        private final Receiver receiver;
        private int number;
        private Bytes from = Bytes.EMPTY;
        private List<Row> rows = new ArrayList<>();
        private int bytes;
        private boolean wanted = true;

        Cutter(Copy copy, int partBytes, Receiver receiver) {
            this.copy = copy;
            this.partBytes = partBytes;
            this.receiver = receiver;
        }

        boolean cut(Keyspace keyspace, StateView view) {
            from = Bytes.EMPTY;
            view.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
                if (isOwn(keyspace, key) || isOfGroup(keyspace, key)) {
                    return true;
                }
                if (bytes > 0 && bytes + key.length() + value.length() > partBytes) {
                    end(keyspace, Optional.of(key));
                }
                int first = Math.min(value.length(), partBytes);
                add(new Row(key, value.slice(0, first)));
                for (int at = first; at < value.length() && wanted; at += partBytes) {
                    Bytes next = value.slice(at, Math.min(partBytes, value.length() - at));
                    append(keyspace, new Row(key, next));
                }
                return wanted;
            });
            if (wanted) {
                end(keyspace, Optional.empty());
            }
            return wanted;
        }

        private void add(Row row) {
            rows.add(row);
            bytes += row.length();
        }

        /** Goes on with a value whose beginning is in the part that ends here. */
        private void append(Keyspace keyspace, Row row) {
            if (bytes > 0) {
                end(keyspace, Optional.of(KeyGaps.successor(row.key())));
            }
            Range range = new Range(keyspace.ordinal(), row.key(), Optional.of(from));
            wanted = wanted && receiver.take(new ShippedState(copy, number, false, true, range, List.of(row)));
            number++;
        }

        private void end(Keyspace keyspace, Optional<Bytes> to) {
            boolean last = to.isEmpty() && keyspace.ordinal() == Keyspace.values().length - 1;
            Range range = new Range(keyspace.ordinal(), from, to);
            wanted = receiver.take(new ShippedState(copy, number, last, false, range, rows));
            number++;
            from = to.orElse(Bytes.EMPTY);
            rows = new ArrayList<>();
            bytes = 0;
        }
    }
}
