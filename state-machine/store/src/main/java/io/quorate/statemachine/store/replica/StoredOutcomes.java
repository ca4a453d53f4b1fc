package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotNeed;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records which of the entries that replication slots hold had no effect, as rows of {@link Keyspace#SYSTEM}:
 *
 * <pre>
 * key                        value, big-endian
 * "outcomes1"                u64 first LSN, u64 last LSN: the range that is recorded
 * "outcomes1/", u64 block    a bit for each of 1,024 LSNs from block * 1,024 on, as {@link BitSet#toByteArray}; set for no effect
 * </pre>
 *
 * <p>The digit in the keys is the format's version. Earlier builds leave these rows as they are, so applying an entry must never depend on
 * them. After such a build has applied entries, the range ends before the store's position, and recording starts again.
 *
 * <p>An instance is owned by the thread that applies.
 */
public final class StoredOutcomes {
    private static final Bytes RANGE = Bytes.utf8("outcomes1");
    private static final Bytes PREFIX = Bytes.utf8("outcomes1/");
    private static final int BLOCK_ENTRIES = 1024;

    private final StateStore store;
    /** Bits that are not in the store yet, by block. */
    private final SortedMap<Long, BitSet> pending = new TreeMap<>();

    /** The first LSN of the recorded range. */
    private long first;
    /** Invariant: the store has no block before this one. */
    private long firstBlock;

    private boolean hasRows;

    StoredOutcomes(StateStore store) {
        this.store = store;
        long applied = store.position().lsn().value();
        Optional<Bytes> range = store.view(Keyspace.SYSTEM).get(RANGE);
        this.hasRows = range.isPresent();
        this.first = range.filter(stored -> stored.longAt(Long.BYTES) == applied)
                .map(stored -> stored.longAt(0))
                .orElse(applied + 1);
    }

    /** Reads the outcomes of the entries from {@code from} to {@code to}, both included, from a snapshot of the system keyspace. */
    public static EntryOutcomes between(StateView system, Lsn from, Lsn to) {
        Optional<Bytes> range = system.get(RANGE).filter(stored -> stored.longAt(Long.BYTES) >= to.value());
        if (range.isEmpty() || range.get().longAt(0) > to.value()) {
            return EntryOutcomes.unknownUpTo(to);
        }
        long known = Math.max(from.value(), range.get().longAt(0));
        Set<Lsn> withoutEffect = new HashSet<>();
        system.scan(key(known / BLOCK_ENTRIES), Optional.of(key(to.value() / BLOCK_ENTRIES + 1)), (key, bits) -> {
            long base = key.longAt(PREFIX.length()) * BLOCK_ENTRIES;
            BitSet.valueOf(bits.toArray()).stream()
                    .mapToLong(bit -> base + bit)
                    .filter(lsn -> lsn >= known && lsn <= to.value())
                    .forEach(lsn -> withoutEffect.add(new Lsn(lsn)));
            return true;
        });
        return new EntryOutcomes(new Lsn(known), withoutEffect);
    }

    static boolean isKey(Bytes key) {
        return key.length() >= RANGE.length() && key.slice(0, RANGE.length()).equals(RANGE);
    }

    private static Bytes key(long block) {
        return Bytes.wrap(ByteBuffer.allocate(PREFIX.length() + Long.BYTES)
                .put(PREFIX.buffer())
                .putLong(block)
                .array());
    }

    void hadNoEffect(Lsn lsn) {
        pending.computeIfAbsent(lsn.value() / BLOCK_ENTRIES, block -> new BitSet())
                .set((int) (lsn.value() % BLOCK_ENTRIES));
    }

    /** Adds what was recorded since the last call to the batch, and deletes the rows that no slot needs any more. */
    void drain(Lsn applied, Optional<SlotNeed> need, StateBatch batch) {
        first = Math.max(first, need.map(SlotNeed::first).orElse(applied.next()).value());
        if (need.isPresent()) {
            deleteBlocksBefore(first / BLOCK_ENTRIES, batch);
            pending.tailMap(firstBlock).forEach((block, bits) -> merge(block, bits, batch));
            ByteBuffer range =
                    ByteBuffer.allocate(2 * Long.BYTES).putLong(first).putLong(applied.value());
            batch.put(Keyspace.SYSTEM, RANGE, Bytes.wrap(range.array()));
        } else if (hasRows) {
            deleteBlocksBefore(Long.MAX_VALUE, batch);
            firstBlock = first / BLOCK_ENTRIES;
            batch.delete(Keyspace.SYSTEM, RANGE);
        }
        hasRows = need.isPresent();
        pending.clear();
    }

    private void merge(long block, BitSet bits, StateBatch batch) {
        store.view(Keyspace.SYSTEM).get(key(block)).ifPresent(stored -> bits.or(BitSet.valueOf(stored.toArray())));
        batch.put(Keyspace.SYSTEM, key(block), Bytes.wrap(bits.toByteArray()));
    }

    private void deleteBlocksBefore(long block, StateBatch batch) {
        if (block > firstBlock) {
            store.view(Keyspace.SYSTEM).scan(key(firstBlock), Optional.of(key(block)), (key, bits) -> {
                batch.delete(Keyspace.SYSTEM, key);
                return true;
            });
            firstBlock = block;
        }
    }
}
