package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.rocksdb.CheckpointFiles;
import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * One pass over the files that a replica's newest checkpoint has when the pass begins. Each step reads one of them in the checkpoint that is
 * the newest by then, so the pass holds no file between steps. A later checkpoint inherits the checksums of its files, and a file that it lacks
 * was checked by the compaction that read it.
 *
 * <p>The pass begins after the file in the bookmark, and wraps around. It thus reads every file whatever the bookmark says, and passes that
 * restarts cut short still reach every file in turn. Used by one thread.
 */
final class CheckpointScrub {
    /** The bookmark is written after this many bytes, so a small replica never has one. */
    private static final long BOOKMARK_BYTES = 1 << 20;

    /** A custom store's larger checkpoint is read through hard links, or a busy shard would always delete it before the end. */
    private static final long LINK_ABOVE_BYTES = 64 << 20;

    private final CheckpointStorage checkpoints;
    private final StateStoreFactory stores;
    private final Bookmark bookmark;
    private final Path links;
    private final Deque<String> remaining = new ArrayDeque<>();
    private boolean begun;
    private long unmarkedBytes;

    /** The checkpoint of the last step, and its files unless that step failed. */
    private Optional<Path> checkpoint = Optional.empty();

    private Optional<CheckpointFiles> files = Optional.empty();

    /** @param links a scratch directory that no other thread uses */
    CheckpointScrub(CheckpointStorage checkpoints, StateStoreFactory stores, Bookmark bookmark, Path links) {
        this.checkpoints = checkpoints;
        this.stores = stores;
        this.bookmark = bookmark;
        this.links = links;
    }

    boolean isDone() {
        return begun && remaining.isEmpty();
    }

    /**
     * Reads the next file, or all of a custom store's checkpoint. After a failure, the next step reads the same file again.
     *
     * @param bytesRead hears of the progress, and may block to slow it down
     */
    void step(LongConsumer bytesRead) throws IOException {
        Optional<Path> newest = checkpoints.newest().map(StateCheckpoint::directory);
        if (newest.isEmpty() && begun) {
            throw new IOException("the checkpoint in " + checkpoints.directory() + " is being replaced");
        }
        Optional<CheckpointFiles> current = newest.equals(checkpoint) ? files : Optional.empty();
        checkpoint = newest;
        files = Optional.empty();
        if (newest.isPresent() && current.isEmpty()) {
            current = CheckpointFiles.of(newest.get(), stores);
        }
        if (current.isPresent()) {
            readNext(current.get(), bytesRead);
        } else if (newest.isPresent()) {
            readWhole(newest.get(), bytesRead);
            remaining.clear();
        }
        begun = true;
        files = current;
    }

    private void readNext(CheckpointFiles current, LongConsumer bytesRead) throws IOException {
        if (!begun) {
            String last = bookmark.read().utf8();
            List<String> names = current.names();
            names.stream().filter(name -> name.compareTo(last) > 0).forEach(remaining::add);
            names.stream().filter(name -> name.compareTo(last) <= 0).forEach(remaining::add);
            begun = true;
        }
        if (remaining.isEmpty()) {
            return;
        }
        long bytes = current.verify(remaining.element());
        String name = remaining.remove();
        unmarkedBytes += bytes;
        if (remaining.isEmpty() || unmarkedBytes >= BOOKMARK_BYTES) {
            bookmark.write(remaining.isEmpty() ? Bytes.EMPTY : Bytes.utf8(name));
            unmarkedBytes = 0;
        }
        bytesRead.accept(bytes);
    }

    private void readWhole(Path newest, LongConsumer bytesRead) throws IOException {
        if (checkpoints.newestBytes() <= LINK_ABOVE_BYTES) {
            CheckpointStorage.verify(newest, stores, bytesRead);
            return;
        }
        try {
            DurableFiles.deleteTree(links);
            LinkedTrees.link(newest, links);
            CheckpointStorage.verify(links, stores, bytesRead);
        } finally {
            DurableFiles.deleteTree(links);
        }
    }

    /** Returns the message of the last step's failure, with the checkpoint's own path in place of that of the links. */
    String describe(String failure) {
        return checkpoint
                .map(path -> failure.replace(links.toString(), path.toString()))
                .orElse(failure);
    }
}
