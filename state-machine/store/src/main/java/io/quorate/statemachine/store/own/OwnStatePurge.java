package io.quorate.statemachine.store.own;

import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.rocksdb.ManagedStore;
import java.nio.file.Files;

/** Removes deleted rows from an own state's running files, as far as Quorate knows what these hold. */
public final class OwnStatePurge {
    private OwnStatePurge() {}

    /**
     * Rewrites Quorate's own rows, and deletes the save from which a {@link MemoryState} was filled. It blocks.
     *
     * @return false if the application works in files of its own
     */
    public static boolean run(OwnStateStore store, long budgetBytes) {
        if (!(store.rows instanceof ManagedStore rows)) {
            return false;
        }
        rows.purge(budgetBytes);
        return store.lock.alone(() -> {
            for (OpenState open : store.instances) {
                if (!(open.state() instanceof MemoryState)) {
                    return false;
                }
                Files.deleteIfExists(open.directory().resolve(MemoryState.FILE));
            }
            return true;
        });
    }
}
