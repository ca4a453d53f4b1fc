package io.quorate.gossip.conflict;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Refuses a local write that does not fit its key's type or would make the key too large. Only the writer checks: a key may exceed a limit
 * through concurrent writes, and then accepts the writes that do not make it larger.
 */
final class WriteLimits {
    /** The most bytes of values, elements and fields in one key. Every batch of writes rewrites the records of its keys. */
    static final int MAX_CONTENT_BYTES = 1 << 20;

    static final int MAX_MEMBERS = 10_000;

    private final int maxSiblings;
    private final boolean lastWriterWins;
    /** What local writes that are prepared, but not yet applied, may add to each key. */
    private final Map<Bytes, Growth> pendingByKey = new HashMap<>();

    private final Deque<Pending> pending = new ArrayDeque<>();

    private record Growth(long cells, long bytes, long counter) {
        static final Growth NONE = new Growth(0, 0, 0);

        boolean isNone() {
            return cells == 0 && bytes == 0 && counter == 0;
        }

        Growth plus(Growth other, int sign) {
            return new Growth(cells + sign * other.cells, bytes + sign * other.bytes, counter + sign * other.counter);
        }
    }

    private record Pending(Dot dot, Bytes key, Growth growth) {}

    WriteLimits(ConflictPolicy policy) {
        maxSiblings = policy.maxSiblings();
        lastWriterWins = policy.rule() == ConflictPolicy.Rule.LAST_WRITER_WINS;
    }

    /** Returns whether {@link #admit} looks at the key's record. A plain put or delete cannot make it grow beyond one value. */
    boolean needsRecord(MergeCommand command) {
        return command instanceof Put put
                ? put.context().isPresent() && !lastWriterWins
                : !(command instanceof Delete || command instanceof Restore);
    }

    /** Checks a write and reserves its growth. */
    void admit(Effect effect, Dot dot, VersionVector seen, KeyRecord record) {
        MergeCommand command = effect.command();
        if (command instanceof Put put) {
            checkBytes(put.value().length());
            if (needsRecord(put)) {
                admitGrowth(DataType.VALUE, effect, dot, seen, record);
            }
        } else if (command instanceof Increment increment) {
            checkType(DataType.COUNTER, record);
            long before = record.counter()
                    + pendingByKey.getOrDefault(command.key(), Growth.NONE).counter();
            if (Tally.overflows(before, increment.delta())) {
                throw new WriteRefusedException(
                        Reason.TOO_LARGE, "adding " + increment.delta() + " to " + before + " overflows the counter");
            }
            reserve(dot, command.key(), new Growth(0, 0, increment.delta()));
        } else if (command instanceof UpdateSet || command instanceof UpdateMap) {
            DataType type = command instanceof UpdateSet ? DataType.SET : DataType.MAP;
            checkType(type, record);
            admitGrowth(type, effect, dot, seen, record);
        } else if (command instanceof Keep keep) {
            checkType(keep.type(), record);
        } else if (command instanceof Restore restore
                && lastWriterWins
                && restore.state().values().size() > 1) {
            throw new WriteRefusedException(
                    Reason.TOO_MANY_SIBLINGS,
                    "the key has " + restore.state().values().size() + " siblings, and a last-writer-wins shard keeps"
                            + " one; load it into a shard with conflicts=siblings");
        }
    }

    private void admitGrowth(DataType type, Effect effect, Dot dot, VersionVector seen, KeyRecord record) {
        Bytes key = effect.command().key();
        int cellsBefore = record.count(type);
        KeyRecord.Change change = record.changeBy(effect, dot, seen, type);
        Growth reserved = pendingByKey.getOrDefault(key, Growth.NONE);
        long cells = cellsBefore + change.cells() + reserved.cells();
        long bytes = record.contentBytes() + change.bytes() + reserved.bytes();
        if (type == DataType.VALUE && cells > Math.max(maxSiblings, cellsBefore)) {
            throw new WriteRefusedException(
                    Reason.TOO_MANY_SIBLINGS,
                    "the key would have " + cells + " siblings, and the limit is " + maxSiblings
                            + "; read it, and write with the context of that read");
        }
        if (cells > MAX_MEMBERS && change.cells() > 0) {
            throw new WriteRefusedException(
                    Reason.TOO_LARGE,
                    "the " + type + " would have " + cells + " members, and the limit is " + MAX_MEMBERS
                            + "; spread them over several keys");
        }
        if (change.bytes() > 0 || type == DataType.VALUE && reserved.bytes() > 0) {
            checkBytes(bytes);
        }
        // Pending puts with the same context each replace the same values, so each counts in full.
        Growth growth = effect.command() instanceof Put put
                ? new Growth(1, put.value().length(), 0)
                : new Growth(Math.max(0, change.cells()), Math.max(0, change.bytes()), 0);
        reserve(dot, key, growth);
    }

    private void reserve(Dot dot, Bytes key, Growth growth) {
        if (!growth.isNone()) {
            pending.add(new Pending(dot, key, growth));
            add(key, growth, 1);
        }
    }

    /** Releases the reservations up to a write that was applied. */
    void applied(Dot dot) {
        while (!pending.isEmpty()
                && pending.peek().dot().sequence() <= dot.sequence()
                && pending.peek().dot().origin().equals(dot.origin())) {
            Pending done = pending.remove();
            add(done.key(), done.growth(), -1);
        }
    }

    /** Increments can cancel each other, so a key with pending writes may have no entry. */
    private void add(Bytes key, Growth growth, int sign) {
        Growth sum = pendingByKey.getOrDefault(key, Growth.NONE).plus(growth, sign);
        if (sum.isNone()) {
            pendingByKey.remove(key);
        } else {
            pendingByKey.put(key, sum);
        }
    }

    private static void checkType(DataType type, KeyRecord record) {
        if (record.exists() && record.count(type) == 0) {
            throw new WriteRefusedException(
                    Reason.WRONG_TYPE,
                    "the key is of type " + record.types() + ", not a " + type
                            + "; delete it first, or use another key");
        }
    }

    private static void checkBytes(long bytes) {
        if (bytes > MAX_CONTENT_BYTES) {
            throw new WriteRefusedException(
                    Reason.TOO_LARGE,
                    "the key would hold " + bytes + " bytes, and the limit in a gossip shard is " + MAX_CONTENT_BYTES);
        }
    }
}
