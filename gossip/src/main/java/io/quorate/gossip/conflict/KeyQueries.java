package io.quorate.gossip.conflict;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeFunction;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Sibling;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Answers queries from a snapshot of a replica's state. Thread-safe. No answer but a count depends on which tombstones are collected. */
public final class KeyQueries {
    /** A page ends after this many bytes of stored rows, including those of deleted keys, which bounds its work. */
    private static final int PAGE_BYTES = 1 << 20;

    private final Optional<MergeFunction> function;
    private final BiConsumer<Bytes, Optional<Throwable>> merges;

    /** @param function the function that the policy names, if this process has it */
    public KeyQueries(ConflictPolicy policy, Optional<MergeFunction> function) {
        this(policy, function, (key, failure) -> {});
    }

    /** @param merges gets each key whose siblings a read merges, and the cause if the function failed */
    public KeyQueries(
            ConflictPolicy policy, Optional<MergeFunction> function, BiConsumer<Bytes, Optional<Throwable>> merges) {
        this.merges = merges;
        this.function = policy.rule() == ConflictPolicy.Rule.MERGE ? function : Optional.empty();
    }

    /**
     * Answers a query.
     *
     * @param applied the writes that the snapshot holds
     */
    public MergeResult query(KeyView snapshot, VersionVector applied, MergeQuery query) {
        return switch (query) {
            case MergeQuery.Get get -> {
                KeyRecord record = KeyRecord.read(snapshot, Rows.of(Rows.RECORDS, get.key()));
                yield new MergeResult.Found(applied, record.state(get.key()).map(this::merged));
            }
            case MergeQuery.Scan scan -> new Pager(snapshot, scan).page(applied);
            case MergeQuery.Digest _ -> new Summarizer().summarize(snapshot, applied);
        };
    }

    /** Returns whether the state may differ from another with the same writes, until the repair of a late write has followed. */
    public static boolean awaitsRepair(KeyView snapshot) {
        return Rows.existIn(snapshot, Rows.LATE);
    }

    /** Returns whether a key has several values, without calling the merge function. */
    public static boolean hasSiblings(KeyView snapshot, Bytes key) {
        return KeyRecord.read(snapshot, Rows.of(Rows.RECORDS, key)).count(DataType.VALUE) > 1;
    }

    /**
     * Visits the existing keys from one on, until the visitor returns false. Their bytes are equal on all replicas that applied the same writes.
     */
    public static void visitLive(KeyView snapshot, Bytes from, BiPredicate<Bytes, Bytes> visitor) {
        snapshot.scan(Rows.of(Rows.RECORDS, from), Optional.of(Rows.end(Rows.RECORDS)), (row, stored) -> {
            KeyRecord record = KeyRecord.decode(stored);
            record.collect(dot -> true);
            return !record.exists() || visitor.test(Rows.keyOf(row), record.encode());
        });
    }

    private static void visitRecords(KeyView snapshot, BiConsumer<Bytes, KeyRecord> visitor) {
        snapshot.scan(Rows.of(Rows.RECORDS, Bytes.EMPTY), Optional.of(Rows.end(Rows.RECORDS)), (row, stored) -> {
            visitor.accept(Rows.keyOf(row), KeyRecord.decode(stored));
            return true;
        });
    }

    private KeyState merged(KeyState state) {
        if (function.isEmpty() || state.values().size() < 2) {
            return state;
        }
        List<Bytes> values = state.values().stream().map(Sibling::value).toList();
        Sibling newest = state.values().get(0);
        Optional<Bytes> merged = MergeFunctions.merge(
                function.get(), state.key(), values, cause -> merges.accept(state.key(), Optional.of(cause)));
        merged.ifPresent(value -> merges.accept(state.key(), Optional.empty()));
        return merged.map(value -> List.of(new Sibling(value, newest.dot(), newest.stamp())))
                .map(one -> new KeyState(
                        state.key(), one, state.counter(), state.set(), state.map(), state.context(), state.stamp()))
                .orElse(state);
    }

    private final class Pager {
        private final KeyView snapshot;
        private final MergeQuery.Scan scan;
        private final boolean conflicts;
        private final List<KeyState> states = new ArrayList<>();
        private Optional<Bytes> next = Optional.empty();
        private long bytes;

        Pager(KeyView snapshot, MergeQuery.Scan scan) {
            this.snapshot = snapshot;
            this.scan = scan;
            conflicts = scan.view() == MergeQuery.View.CONFLICTS;
        }

        MergeResult.Page page(VersionVector applied) {
            char table = conflicts ? Rows.CONFLICTS : Rows.RECORDS;
            Bytes from = Rows.of(table, scan.from());
            Bytes to = scan.to().map(key -> Rows.of(table, key)).orElse(Rows.end(table));
            if (from.compareTo(to) < 0) {
                snapshot.scan(from, Optional.of(to), this::visit);
            }
            return new MergeResult.Page(applied, states, next);
        }

        private boolean visit(Bytes row, Bytes value) {
            Bytes key = Rows.keyOf(row);
            if (states.size() == scan.limit() || bytes >= PAGE_BYTES) {
                next = Optional.of(key);
                return false;
            }
            Bytes stored = conflicts ? snapshot.get(Rows.of(Rows.RECORDS, key)).orElseThrow() : value;
            bytes += row.length() + stored.length();
            KeyRecord.decode(stored)
                    .state(key)
                    .map(state -> scan.view() == MergeQuery.View.STORED ? state : merged(state))
                    .filter(state -> !conflicts || state.inConflict())
                    .ifPresent(states::add);
            return true;
        }
    }

    private static final class Summarizer {
        private final CRC32C high = new CRC32C();
        private final CRC32 low = new CRC32();
        private long keys;
        private long conflicts;
        private long tombstones;

        MergeResult.Summary summarize(KeyView snapshot, VersionVector applied) {
            visitRecords(snapshot, (key, record) -> {
                tombstones += record.collect(dot -> true) ? 1 : 0;
                if (record.exists()) {
                    keys++;
                    conflicts += record.inConflict() ? 1 : 0;
                    for (Bytes part :
                            new Encoder().bytes(key).bytes(record.encode()).parts()) {
                        part.addTo(high);
                        part.addTo(low);
                    }
                }
            });
            return new MergeResult.Summary(
                    applied, keys, conflicts, tombstones, high.getValue() << 32 | low.getValue());
        }
    }
}
