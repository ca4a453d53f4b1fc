package io.quorate.statemachine.store.own;

import io.quorate.statemachine.own.OwnState;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An application's running state, and the directory that it works in. */
record OpenState(OwnState state, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(OpenState.class);

    /** Closes the state and deletes its files. A failure loses nothing, because every start begins at a save. */
    void discard(ShardId shard) {
        try {
            state.close();
        } catch (Exception | Error e) {
            log.warn("[{}] the application failed to close its state", shard, e);
        }
        delete(shard, directory);
    }

    /** Returns the digest that a comparison gets. That is a view's if there is one, so the state itself need not have any. */
    Optional<Bytes> comparedDigest() throws Exception {
        Optional<OwnState.View> view = state.view();
        if (view.isEmpty()) {
            return state.digest();
        }
        try {
            return view.get().digest();
        } finally {
            view.get().close();
        }
    }

    static void delete(ShardId shard, Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            log.warn("[{}] cannot delete {}", shard, directory, e);
        }
    }
}
