package io.quorate.statemachine.raft;

import io.quorate.statemachine.identity.Rebuilding;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader whose disk does not give back what a follower lacks: Ratis would try to read it for ever, and tell nobody. It says so, and sends
 * the follower a checkpoint instead, which has all that can be lost so: entries leave the memory once they are applied. Thread-safe.
 */
final class UnreadableLog {
    private static final Logger log = LoggerFactory.getLogger(UnreadableLog.class);

    private final RaftView view;
    private final Supplier<CompletableFuture<Lsn>> checkpoint;
    /** Entries up to this index are not read any more; -1 as long as all can be. */
    private final AtomicLong upTo = new AtomicLong(-1);

    private volatile String what = "";

    /** @param checkpoint makes one, without blocking; where it fails, the next regular one serves as well */
    UnreadableLog(RaftView view, Supplier<CompletableFuture<Lsn>> checkpoint) {
        this.view = view;
        this.checkpoint = checkpoint;
    }

    /** @param next the first that the follower lacks; it or one soon behind it could not be read */
    void found(PeerId follower, long next, Exception failure) {
        if (upTo.getAndAccumulate(next, Math::max) >= next) {
            return;
        }
        String found = "what " + follower + " lacks from index " + next + " on cannot be read here: " + failure;
        log.error("[{}] {}; it is sent a checkpoint instead", view.self(), found, failure);
        what = found;
        checkpoint.get().whenComplete((lsn, failed) -> {
            if (failed != null) {
                log.warn("[{}] {} waits for the next checkpoint", view.self(), follower, failed);
            }
        });
    }

    boolean has(long index) {
        return index <= upTo.get();
    }

    /** What cannot be read, and what to do; empty if nothing has shown, or the log begins behind it by now. */
    Optional<String> problem() {
        Optional<RaftServer.Division> open = view.open();
        return open.filter(division -> has(division.getRaftLog().getStartIndex()))
                .map(division -> division.getRaftStorage().getStorageDir().getRoot())
                .map(directory -> what + ". " + Rebuilding.steps(directory.toPath()));
    }
}
