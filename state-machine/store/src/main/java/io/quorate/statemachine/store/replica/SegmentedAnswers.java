package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@link StoredAnswers} from feature level 14. Each is one row of a segment, which takes the keys of an eighth of their lifetime. A
 * segment is dropped once its newest key has expired, and later entries sweep its rows away in the order of their keys.
 *
 * <pre>
 * key                    value, big-endian
 * "answers2"             u32 oldest segment with rows, u32 next segment, u64 cluster time of the last sweep, u8 entries since then,
 *                        u16 length and digest of the last swept key, and for each live segment, oldest first:
 *                        u64 cluster time of its first key, u64 that of its last key, u64 counted bytes
 * see {@link AnswerKeys} u64 cluster time, u64 LSN, command digest, u8 flags, result
 * </pre>
 *
 * <p>The constants decide which rows a state has, so they belong to feature level 14. An instance is owned by the thread that applies.
 */
final class SegmentedAnswers {
    /** More segments would free their space sooner, but a lookup asks each of them. */
    private static final int SEGMENTS_PER_LIFETIME = 8;

    /** One scan deletes so many rows. */
    private static final int SWEPT_ROWS = 256;

    /** A sweep follows after so many entries, so rows are deleted twice as fast as they can be added. */
    private static final int ENTRIES_PER_SWEEP = SWEPT_ROWS / 2;

    /** It also follows after this time, so each entry of a shard whose traffic has fallen sweeps. */
    private static final long SWEEP_MILLIS = 50;

    /** A change of the lifetime sweeps so many times. */
    private static final int SWEEPS_PER_CHANGE = 64;

    /** Bounds the work of one step of an erasure. */
    private static final int ERASED_PER_ENTRY = 4096;

    private static final int HEADER_BYTES = 2 * Long.BYTES + IdempotencyKey.DIGEST_BYTES + 1;
    private static final int SEGMENT_BYTES = 3 * Long.BYTES;
    private static final Bytes SEGMENTS = Bytes.utf8("answers2");

    private record Segment(long firstMillis, long lastMillis, long bytes) {
        Segment with(KeyedAnswer answer) {
            return new Segment(firstMillis, Math.max(lastMillis, answer.timeMillis()), bytes + answer.countedBytes());
        }
    }

    private final StateStore store;

    /** Invariant: these are the segments just before {@link #next}, oldest first. Those from {@link #oldest} up to them are dropped. */
    private final List<Segment> live = new ArrayList<>(0);

    private StateBatch batch;

    /** The store's rows with the changes of the batch. */
    private StateView rows;

    private int oldest;
    private int next;
    private long sweptMillis;
    private int entriesSinceSweep;

    /** Invariant: the oldest segment has no row up to this digest. Scans begin after it, so they meet no tombstones. */
    private Bytes swept = Bytes.EMPTY;

    private boolean changed;

    /** @param partial true while the store holds only part of a primary's state */
    SegmentedAnswers(StateStore store, boolean partial) {
        this.store = store;
        store.view(Keyspace.SYSTEM).get(SEGMENTS).filter(row -> !partial).ifPresent(this::load);
    }

    private void load(Bytes row) {
        Decoder in = new Decoder("segments of idempotency keys", row);
        oldest = in.i32();
        next = in.i32();
        sweptMillis = in.u64();
        entriesSinceSweep = in.u8();
        swept = in.bytes16();
        Bytes segments = in.rest();
        for (int at = 0; at < segments.length(); at += SEGMENT_BYTES) {
            live.add(new Segment(
                    segments.longAt(at), segments.longAt(at + Long.BYTES), segments.longAt(at + 2 * Long.BYTES)));
        }
    }

    /** Starts a batch. The store must hold the previous one. */
    void begin(StateBatch following) {
        batch = following;
        rows = new BatchTransaction(store.view(Keyspace.SYSTEM), following, Keyspace.SYSTEM);
    }

    void drain() {
        if (changed) {
            Encoder out = new Encoder()
                    .i32(oldest)
                    .i32(next)
                    .u64(sweptMillis)
                    .u8(entriesSinceSweep)
                    .bytes16(swept);
            live.forEach(segment ->
                    out.u64(segment.firstMillis()).u64(segment.lastMillis()).u64(segment.bytes()));
            batch.put(Keyspace.SYSTEM, SEGMENTS, out.toBytes());
            changed = false;
        }
    }

    /** Returns what the live segments count. */
    long bytes() {
        long bytes = 0;
        for (Segment segment : live) {
            bytes += segment.bytes();
        }
        return bytes;
    }

    /** Returns the latest answer to a key in the live segments, which may have expired. */
    Optional<KeyedAnswer> find(Bytes key) {
        for (int segment = next - 1; segment >= firstLive(); segment--) {
            Optional<Bytes> row = rows.get(AnswerKeys.of(segment, key));
            if (row.isPresent()) {
                return row.map(SegmentedAnswers::decode);
            }
        }
        return Optional.empty();
    }

    private int firstLive() {
        return next - live.size();
    }

    void add(Bytes key, KeyedAnswer answer, long lifetimeMillis) {
        long now = answer.timeMillis();
        if (live.isEmpty() || now - live.getLast().firstMillis() > lifetimeMillis / SEGMENTS_PER_LIFETIME) {
            live.add(new Segment(now, now, 0));
            next = Math.incrementExact(next);
        }
        live.set(live.size() - 1, live.getLast().with(answer));
        batch.put(Keyspace.SYSTEM, AnswerKeys.of(next - 1, key), encode(answer));
        changed = true;
    }

    /** Drops the segments that have expired, and deletes some rows of dropped ones if that is due. Each entry calls it once. */
    void expire(long nowMillis, long lifetimeMillis) {
        if (dropExpired(nowMillis, lifetimeMillis)
                && (++entriesSinceSweep >= ENTRIES_PER_SWEEP || nowMillis - sweptMillis >= SWEEP_MILLIS)) {
            entriesSinceSweep = 0;
            sweptMillis = nowMillis;
            sweep();
        }
    }

    /** The same for an operator, who waits for the space. Returns true if dropped segments still have rows. */
    boolean expireMany(long nowMillis, long lifetimeMillis) {
        for (int i = 0; i < SWEEPS_PER_CHANGE && dropExpired(nowMillis, lifetimeMillis); i++) {
            sweep();
        }
        return oldest < firstLive();
    }

    /** Returns true if there is something to sweep. */
    private boolean dropExpired(long nowMillis, long lifetimeMillis) {
        while (!live.isEmpty() && nowMillis - live.getFirst().lastMillis() >= lifetimeMillis) {
            live.removeFirst();
        }
        changed |= oldest < firstLive();
        return oldest < firstLive();
    }

    private void sweep() {
        List<Bytes> keys = new ArrayList<>();
        while (keys.size() < SWEPT_ROWS && oldest < firstLive()) {
            rows.scan(firstUnswept(), Optional.of(AnswerKeys.end(oldest)), (key, row) -> {
                keys.add(key);
                return keys.size() < SWEPT_ROWS;
            });
            if (keys.size() == SWEPT_ROWS) {
                swept = AnswerKeys.digestOf(keys.getLast());
            } else {
                swept = Bytes.EMPTY;
                oldest++;
            }
        }
        keys.forEach(key -> batch.delete(Keyspace.SYSTEM, key));
    }

    private Bytes firstUnswept() {
        return KeyGaps.successor(AnswerKeys.of(oldest, swept));
    }

    /**
     * Erases the results up to a time in a limited number of rows, and keeps their keys. That includes the rows of dropped segments.
     *
     * @param fromKey empty in the first step
     * @return the key at which the next step begins, if more may remain
     */
    Optional<Bytes> erase(long upToMillis, Bytes fromKey) {
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        for (int segment = next - 1; segment >= oldest && found.size() < ERASED_PER_ENTRY; segment--) {
            Bytes start = segment == oldest ? firstUnswept() : AnswerKeys.start(segment);
            Bytes end = AnswerKeys.end(segment);
            if (KeyGaps.isBefore(fromKey, end)) {
                rows.scan(KeyGaps.isBefore(start, fromKey) ? fromKey : start, Optional.of(end), (key, row) -> {
                    found.add(Map.entry(key, row));
                    return found.size() < ERASED_PER_ENTRY;
                });
            }
        }
        for (Map.Entry<Bytes, Bytes> row : found) {
            KeyedAnswer answer = decode(row.getValue());
            if (answer.timeMillis() <= upToMillis && answer.hasResult()) {
                batch.put(Keyspace.SYSTEM, row.getKey(), encode(answer.erased()));
            }
        }
        return found.size() < ERASED_PER_ENTRY
                ? Optional.empty()
                : Optional.of(KeyGaps.successor(found.getLast().getKey()));
    }

    private static Bytes encode(KeyedAnswer answer) {
        return new Encoder(HEADER_BYTES + answer.value().length())
                .u64(answer.timeMillis())
                .u64(answer.lsn().value())
                .raw(answer.command())
                .u8(answer.flags())
                .raw(answer.value())
                .toBytes();
    }

    private static KeyedAnswer decode(Bytes row) {
        Decoder in = new Decoder("answer to an idempotency key", row);
        return new KeyedAnswer(in.u64(), new Lsn(in.u64()), in.raw(IdempotencyKey.DIGEST_BYTES), in.u8(), in.rest());
    }
}
