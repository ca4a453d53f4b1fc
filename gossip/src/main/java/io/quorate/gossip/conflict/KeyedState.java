package io.quorate.gossip.conflict;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeFunction;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The write side of a replica's state: turns commands into replicated writes, applies writes, and collects tombstones. One thread owns
 * it. Create a new one when the store is replaced.
 *
 * <p>The caller applies every write exactly once, after all writes of its {@code seen} vector and the earlier ones of its origin.
 */
public final class KeyedState {
    /** So much {@link #work} takes some tens of milliseconds. A caller that has done it should turn to other writes. */
    public static final long WORK_PER_STEP = 4 << 20;

    /** Leaves room for the resets and for framing in a replicated batch of 8 MiB. */
    private static final int MAX_COMMAND_BYTES = 7 << 20;

    private static final String MAGIC = "QGKS";
    private static final int VERSION_OF_ONLY_VALUES = 2;

    private final Optional<MergeFunction> function;
    private final boolean lastWriterWins;
    private final HybridClock clock;
    private final WriteLimits limits;
    private final StampBounds stamps;
    private final LateWrites late;
    private final LoadedCounters loads;
    private final SuspectKeys suspects;
    private final RecordCache records = new RecordCache();
    /** For each origin, the last tombstone row that was collected. It spares the store a scan over deleted rows. */
    private final Map<Origin, Bytes> collected = new HashMap<>();
    /** The highest stamp that was applied. Stored in the header. */
    private long appliedStamp;
    /** While this is false, a plain put has no counter to observe and is prepared without a read. Stored in the header. */
    private boolean hasCounters;

    /** True under last writer wins until a counter, a set or a map is written. Stored in the header. */
    private boolean onlyValues;

    private boolean headerChanged;

    /** @throws CorruptFormatException if the store holds a state of an unknown version */
    public KeyedState(ConflictPolicy policy, Optional<MergeFunction> function, KeyView initial) {
        this.function = function;
        lastWriterWins = policy.rule() == ConflictPolicy.Rule.LAST_WRITER_WINS;
        clock = new HybridClock(policy.maxDriftMillis());
        limits = new WriteLimits(policy);
        onlyValues = lastWriterWins;
        initial.get(Rows.HEADER)
                .ifPresent(row -> Decoder.decode("the header of a gossip state", row, this::readHeader));
        clock.observe(appliedStamp);
        stamps = new StampBounds(appliedStamp);
        late = new LateWrites(initial);
        loads = new LoadedCounters(initial);
        suspects = new SuspectKeys(initial);
    }

    /**
     * Turns a client's command into a write to log. Earlier local writes need not have been applied yet.
     *
     * @param dot the identity that the write will have
     * @param seen exactly the writes that the view holds
     * @param nowMillis the wall clock
     * @throws WriteRefusedException if the command is refused; the dot then stays unused
     */
    public Bytes prepare(KeyView view, Bytes encoded, Dot dot, VersionVector seen, long nowMillis) {
        MergeCommand command = decode(encoded);
        VersionVector observed = Effect.contextOf(command).orElse(seen);
        if (observed != seen && !seen.covers(observed)) {
            throw new WriteRefusedException(
                    Reason.BEHIND,
                    "this replica has not applied all writes of the context " + observed
                            + "; try again, or write to the replica that answered the read");
        }
        return prepare(view, command, encoded, dot, seen, nowMillis);
    }

    /** Returns the context of a well-formed command; it is empty if the command has none. */
    public static VersionVector contextOf(Bytes command) {
        return Effect.contextOf(MergeCommand.decode(command)).orElse(VersionVector.EMPTY);
    }

    private Bytes prepare(
            KeyView view, MergeCommand command, Bytes encoded, Dot dot, VersionVector seen, long nowMillis) {
        long time = clock.next(nowMillis, seen.get(dot.origin()) < dot.sequence() - 1);
        boolean resetsCounter = hasCounters && Effect.clears(command, DataType.COUNTER);
        KeyRecord record = needsRecord(command, nowMillis)
                ? records.readFor(command, view, Rows.of(Rows.RECORDS, command.key()))
                : KeyRecord.empty();
        long stamp = Math.max(time, Math.max(record.highestStamp() + 1, late.lowestSafeStamp()));
        List<Effect.Reset> resets =
                resetsCounter ? record.resets(Effect.contextOf(command).orElse(seen)) : List.of();
        try {
            limits.admit(new Effect(stamp, resets, command), dot, seen, record);
        } catch (WriteRefusedException e) {
            if (e.reason() != Reason.TOO_MANY_SIBLINGS || !(command instanceof Put put)) {
                throw e;
            }
            Put merged = mergeSiblings(view, put, e).orElseThrow(() -> e);
            return prepare(view, merged, merged.encode(), dot, seen, nowMillis);
        }
        clock.issued(time);
        clock.observe(stamp);
        return Effect.encode(stamp, resets, encoded);
    }

    /** A write with a context may leave a large record as it is, so its origin must count the work that applying it will take. */
    private boolean needsRecord(MergeCommand command, long nowMillis) {
        return hasCounters && Effect.clears(command, DataType.COUNTER)
                || clock.hasOutlier(nowMillis)
                || limits.needsRecord(command)
                || !onlyValues && Effect.contextOf(command).isPresent();
    }

    /** Returns a total of the time spent on large records, in the bytes of heap that they take. It only grows. */
    public long work() {
        return records.work();
    }

    /** Returns whether preparing a command now may add to the {@link #work}. */
    public boolean isCostly(KeyView view, MergeCommand command, long nowMillis) {
        return needsRecord(command, nowMillis) && records.isCostly(command, view, Rows.of(Rows.RECORDS, command.key()));
    }

    /** Estimates the heap of the changed records that only {@link #finishBatch} will put into the store. */
    public long unwrittenBytes() {
        return records.changedWeight();
    }

    /** Returns a put that replaces the stored siblings with their merge, if the shard's function can make room in that way. */
    private Optional<Put> mergeSiblings(KeyView view, Put put, WriteRefusedException refusal) {
        if (function.isEmpty()) {
            return Optional.empty();
        }
        KeyRecord record = records.read(view, Rows.of(Rows.RECORDS, put.key()));
        records.charge(record);
        Optional<KeyState> stored = record.state(put.key());
        VersionVector context = put.context().orElseThrow();
        if (stored.isEmpty()
                || stored.get().types().size() > 1
                || context.covers(stored.get().context())) {
            return Optional.empty();
        }
        List<Bytes> values = new ArrayList<>(List.of(put.value()));
        stored.get().values().stream()
                .filter(sibling -> !context.covers(sibling.dot()))
                .forEach(sibling -> values.add(sibling.value()));
        VersionVector replaced = context.join(stored.get().context()).with(SuspectKeys.MERGE);
        return MergeFunctions.merge(function.get(), put.key(), values, cause -> {
                    throw new WriteRefusedException(
                            Reason.TOO_MANY_SIBLINGS,
                            refusal.getMessage() + " (the merge function could not make room: " + cause + ")");
                })
                .map(merged -> new Put(put.key(), merged, Optional.of(replaced)));
    }

    private static MergeCommand decode(Bytes encoded) {
        if (encoded.length() > MAX_COMMAND_BYTES) {
            throw new WriteRefusedException(
                    Reason.TOO_LARGE,
                    "the command has " + encoded.length() + " bytes, and the limit is " + MAX_COMMAND_BYTES);
        }
        try {
            return MergeCommand.decode(encoded);
        } catch (CorruptFormatException e) {
            throw new WriteRefusedException(Reason.MALFORMED, e.getMessage());
        }
    }

    /**
     * Applies a local or remote write, with at most one read of the store. No limit refuses it. A large record reaches the store only in
     * {@link #finishBatch}.
     *
     * @param seen the vector with which the write was prepared
     * @throws CorruptFormatException if the write or the key's record is garbled
     */
    public void apply(KeyStore store, Dot dot, VersionVector seen, Bytes write) {
        Effect effect = Effect.decode(write);
        Bytes key = effect.command().key();
        Bytes row = Rows.of(Rows.RECORDS, key);
        boolean replacesAll =
                onlyValues && stamps.raise(key, effect.stamp()) && Effect.clears(effect.command(), DataType.VALUE);
        KeyRecord record = replacesAll ? KeyRecord.empty() : records.readFor(effect.command(), store, row);
        boolean wasInConflict = record.inConflict();
        boolean buried = record.apply(effect, dot, seen, lastWriterWins);
        if (loads.applied(store, effect.command(), dot, seen) || buried) {
            store.put(Rows.tombstone(dot.origin(), dot.sequence()), key);
        }
        records.save(store, row, record);
        if (late.applied(store, effect, dot, seen, record)) {
            suspects.note(store, SuspectKeys.Cause.LATE_PUT, key);
        }
        suspects.applied(store, effect.command(), dot, record);
        if (record.inConflict() && !wasInConflict) {
            store.put(Rows.of(Rows.CONFLICTS, key), Bytes.EMPTY);
        } else if (wasInConflict && !record.inConflict()) {
            store.delete(Rows.of(Rows.CONFLICTS, key));
        }
        limits.applied(dot);
        clock.observe(effect.stamp());
        appliedStamp = Math.max(appliedStamp, effect.stamp());
        hasCounters |= record.hasCounter();
        onlyValues &= record.hasOnlyValues();
        headerChanged = true;
    }

    /** Adds the large records and the clock to the open batch. Call it before each batch is written. */
    public void finishBatch(KeyStore store) {
        records.writeBack(store);
        if (headerChanged) {
            Encoder out = new Encoder();
            MAGIC.chars().forEach(out::u8);
            out.u8(onlyValues ? VERSION_OF_ONLY_VALUES : Rows.VERSION);
            store.put(Rows.HEADER, out.u64(appliedStamp).flag(hasCounters).toBytes());
            headerChanged = false;
        }
    }

    private KeyedState readHeader(Decoder in) {
        if (!MAGIC.chars().allMatch(letter -> in.u8() == letter)) {
            throw in.corrupt("it does not begin with " + MAGIC);
        }
        onlyValues = Rows.readVersion(in, VERSION_OF_ONLY_VALUES) == VERSION_OF_ONLY_VALUES;
        appliedStamp = in.u64();
        hasCounters = in.flag();
        return this;
    }

    /**
     * Returns how long a remote write must wait until its stamp is within the drift bound; 0 if it may be applied now. A write waits only
     * while the clocks disagree, so correcting them ends the wait.
     */
    public long delayMillis(Origin writer, Bytes write, long nowMillis) {
        long delay = clock.delayMillis(Effect.stampOf(write), nowMillis);
        return delay > 0 && clock.isBehind(writer, nowMillis) ? delay : 0;
    }

    /**
     * Returns writes that the caller must log as its own, to repair the effect of {@link LateWrites} and {@link LoadedCounters}.
     *
     * @param store its scans must show all applied writes
     * @param settled writes that all replicas have applied, and whose concurrent writes are applied here
     */
    public List<Bytes> repairs(KeyStore store, VersionVector settled) {
        records.writeBack(store);
        List<Bytes> repairs = new ArrayList<>(loads.repairs(store));
        repairs.addAll(late.repairs(store, settled));
        return repairs;
    }

    /** Returns the keys that the caller must report to an operator. */
    public SuspectKeys suspects() {
        return suspects;
    }

    /** Notes a peer's wall clock. While this replica is beyond the drift bound ahead of most peers that it hears, it refuses writes. */
    public void observeClock(Origin peer, long theirMillis) {
        clock.observePeer(peer, theirMillis);
    }

    /** Drops the readings of removed replicas. No later reading would replace them, so they would outlast a correction of the clocks. */
    public void retainClocks(List<Origin> configured) {
        clock.retainPeers(configured);
    }

    /** Tells the time of a monotonic clock, by which the peers' readings age. */
    public void tick(long monotonicMillis) {
        clock.tick(monotonicMillis);
    }

    /** Returns why the wall clock is unfit for new writes. */
    public Optional<String> clockProblem(long nowMillis) {
        return clock.problem(nowMillis);
    }

    /**
     * Drops tombstones that no write can contradict any more.
     *
     * @param stable writes that are in the causal past of every write that this state has yet to apply
     * @param limit the most deletions to handle
     * @param nowMillis the wall clock; a tombstone from the future stays, so that it raises the stamps of its own key only
     * @return how many were handled; more may be left if that is the limit
     */
    public int collect(KeyStore store, VersionVector stable, int limit, long nowMillis) {
        List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
        for (Dot last : stable.dots()) {
            if (rows.size() >= limit) {
                break;
            }
            Bytes from = collected.getOrDefault(last.origin(), Rows.tombstone(last.origin(), 0));
            Bytes to = Rows.tombstone(last.origin(), last.sequence() + 1);
            if (from.compareTo(to) < 0) {
                store.scan(from, Optional.of(to), (row, key) -> {
                    if (!row.equals(from)) {
                        rows.add(Map.entry(row, key));
                        collected.put(last.origin(), row);
                    }
                    return rows.size() < limit;
                });
            }
        }
        for (Map.Entry<Bytes, Bytes> tombstone : rows) {
            Bytes row = Rows.of(Rows.RECORDS, tombstone.getValue());
            KeyRecord record = records.read(store, row);
            Optional<Cell> deletion = record.tombstone().filter(cell -> stable.covers(cell.dot()));
            if (deletion.filter(cell -> clock.delayMillis(cell.stamp(), nowMillis) > 0)
                    .isPresent()) {
                continue;
            }
            deletion.ifPresent(cell -> late.collected(store, cell));
            if (record.collect(stable::covers)) {
                records.save(store, row, record);
            }
            if (hasCounters) {
                loads.collect(store, tombstone.getValue(), stable);
            }
            store.delete(tombstone.getKey());
        }
        records.writeBack(store);
        return rows.size();
    }

    /** Returns the command from which a replicated write was prepared. */
    public static MergeCommand commandOf(Bytes write) {
        return Effect.decode(write).command();
    }
}
