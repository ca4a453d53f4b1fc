package io.quorate.statemachine.subscribe;

import io.quorate.wal.log.Lsn;
import java.util.List;

/** One way to read a shard's log for a {@link LogFollower}. Blocking; one thread uses it. */
public interface LogSource<E> extends AutoCloseable {
    /** The entries up to a position, which may be later than the last of them. */
    record Page<E>(List<E> entries, Lsn end) {}

    /**
     * Returns the next entries. If there are none it may wait for a while, and then returns a page that ends at the position. It returns
     * nothing of another shard of the same name, and nothing that was committed after the reader's slot was paused.
     */
    Page<E> after(Lsn position);

    @Override
    default void close() {}
}
