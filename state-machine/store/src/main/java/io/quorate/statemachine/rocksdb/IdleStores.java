package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.resource.HeapShares.Share;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Closes the RocksDB stores of a node that are not in use. Each opens again at its next use. Thread-safe. */
public final class IdleStores {
    /** This many stores cost little, so a node with few shards never waits for one to open. */
    private static final int KEPT_OPEN = 16;

    /** Above this, a thread that opens a store also closes one, so that closing keeps pace with a start or a sweep over all shards. */
    private static final int MANY = 128;

    /** Above this, a store gets no extra time for a backlog, or for having been needed again. */
    private static final int TOO_MANY = 1024;

    /** Opening mostly takes CPU time. Many at once would starve the heartbeats, and the shards would lose their leaders. */
    static final int OPENED_AT_ONCE = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final Semaphore spareBytes;
    private final Set<ReopeningStore> open = ConcurrentHashMap.newKeySet();
    private final Semaphore openings = new Semaphore(OPENED_AT_ONCE, true);
    private final LongSupplier nanoTime;
    private final BooleanSupplier diskFull;
    private final int keptOpen;
    private volatile long reserveBytes = RocksDbStateStore.DEFAULT_RESERVE_BYTES;

    /** @param diskFull no store is closed while this is true, because closing and opening both write */
    public IdleStores(BooleanSupplier diskFull, HeapShares heap) {
        this(System::nanoTime, diskFull, KEPT_OPEN, heap);
    }

    IdleStores(LongSupplier nanoTime, BooleanSupplier diskFull, int keptOpen, HeapShares heap) {
        this.spareBytes = new Semaphore((int) Math.min(Integer.MAX_VALUE, heap.bytesOf(Share.SLEEPING_STORES)));
        this.nanoTime = nanoTime;
        this.diskFull = diskFull;
        this.keptOpen = keptOpen;
    }

    /** Sets the free space that a large entry must leave on the disk, for the stores that it takes over from now on. */
    public IdleStores leavingFree(long bytes) {
        reserveBytes = bytes;
        return this;
    }

    /**
     * Takes over a store. Other kinds than RocksDB are returned as they are.
     *
     * @param quiet tells whether the shard has no requests, so that a use is only a checkpoint or a comparison
     * @param backlog tells whether entries wait to be applied, so that the store will be needed; it must not block
     * @param failed is told if the store does not open again, after which every use of it fails; on a full disk, only writes do
     */
    public StateStore manage(
            StateStore store, BooleanSupplier quiet, BooleanSupplier backlog, Consumer<StateStoreException> failed) {
        if (!(store instanceof RocksDbStateStore rocks)) {
            return store;
        }
        makeRoom();
        ReopeningStore managed = new ReopeningStore(rocks.leavingFree(reserveBytes), this, quiet, backlog, failed);
        opened(managed);
        return managed;
    }

    /**
     * As {@link StateStoreFactory#resume}, but a RocksDB store starts {@linkplain SleepingStore asleep}.
     *
     * @param manager passes each database that is opened to {@link #manage}
     * @param failed as for {@link #manage}
     */
    public StateStore resumeAsleep(
            StateStoreFactory stores,
            Path live,
            Optional<Path> checkpoint,
            Consumer<StateStoreException> onDamage,
            UnaryOperator<StateStore> manager,
            Consumer<StateStoreException> failed) {
        if (!(stores instanceof RocksDbStateStoreFactory rocks)) {
            return stores.resume(live, checkpoint, onDamage);
        }
        RocksDbStateStoreFactory.Filled filled = rocks.fill(live, checkpoint, onDamage);
        SleepingStore store = new SleepingStore(
                filled.position(),
                checkpoint.map(any -> () -> manager.apply(inTurn(filled.toRead()))),
                () -> {
                    try {
                        return manager.apply(inTurn(filled.toWrite()));
                    } catch (StateStoreException e) {
                        failed.accept(e);
                        throw e;
                    }
                },
                spareBytes,
                () -> Files.exists(live.resolve(HotKeyFile.NAME))
                        && live.toFile().getUsableSpace() > 2 * reserveBytes);
        try {
            store.reader();
            return store;
        } catch (StateStoreException e) {
            // If damage is the cause, this names the file.
            checkpoint.ifPresent(path -> rocks.verify(path, bytes -> {}));
            throw e;
        }
    }

    /** Closes the stores that have been unused for long enough. Call it about once a second, on a thread that may block. */
    public void closeUnused() {
        close(Integer.MAX_VALUE);
    }

    /** Opens a database as soon as few enough others are being opened. */
    RocksDbStateStore inTurn(Supplier<RocksDbStateStore> opening) {
        openings.acquireUninterruptibly();
        try {
            return opening.get();
        } finally {
            openings.release();
        }
    }

    void makeRoom() {
        if (open.size() > MANY) {
            close(1);
        }
    }

    private void close(int limit) {
        long now = now();
        boolean crowded = open.size() > TOO_MANY;
        Iterator<ReopeningStore> due = open.stream()
                .filter(store -> store.isDue(now, crowded))
                .toList()
                .iterator();
        int closed = 0;
        while (due.hasNext() && closed < limit && open.size() > keptOpen && !diskFull.getAsBoolean()) {
            closed += due.next().suspend() ? 1 : 0;
        }
    }

    /** Returns how many of the managed stores are open. */
    public int openCount() {
        return open.size();
    }

    long now() {
        return nanoTime.getAsLong();
    }

    void opened(ReopeningStore store) {
        open.add(store);
    }

    void closed(ReopeningStore store) {
        open.remove(store);
    }
}
