package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** What a node asks of its RocksDB stores beyond {@link StateStore}. Any thread may call these methods. */
public interface ManagedStore extends StateStore {
    /**
     * Reads the latest values of the application's keys at once. It may leave out any key, so a missing one proves nothing. Even without keys, a
     * call says that the application reads by key, so that written rows are worth caching.
     *
     * @param readers shares the work; it may drop tasks, and the call never waits for one that has not begun
     */
    Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers);

    /** Notes which rows the row cache has, if many of them are new. It blocks, does not fail, and does not open an idle store. */
    void saveHotKeys();

    /** Loads the rows that were last noted in this directory. It blocks, and a close ends it with an exception. */
    void warmUp();

    /** Returns how far compactions lag. It does not open an idle store. */
    StoreBacklog backlog();

    /** Returns roughly how much the next checkpoint must write, beside its links to the files. It does not open an idle store. */
    long unflushedBytes();

    /** Returns the part of that which is overwritten rows in the row cache. It does not block. */
    long dirtyBytes();

    /** Returns the time that writes have waited for flushes and compactions. It does not block. */
    StallClock stalls();

    /** Returns true if much may have been deleted since the last {@link #compactIfSparse}, or if small files have piled up. */
    boolean mayBeSparse();

    /** As {@link #reclaim}, but at a pace that spares the writers. A close of the store ends it with an exception. */
    void compactIfSparse(long budgetBytes);

    /**
     * Rewrites all files without their deleted and overwritten rows.
     *
     * @param budgetBytes the most that may be written
     * @throws IllegalStateException if that is too little, or a snapshot that may hold such rows stays open for some seconds
     */
    void purge(long budgetBytes);

    /** Says that the store will soon be closed, so that no checkpoint waits for compactions any more. It does not open an idle store. */
    void beginClose();
}
