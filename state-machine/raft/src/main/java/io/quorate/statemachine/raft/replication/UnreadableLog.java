package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.scan.RaftLogScanner;
import io.quorate.statemachine.store.identity.Rebuilding;
import io.quorate.wal.log.Lsn;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader whose disk does not give back what a follower lacks: Ratis would try to read it for ever, and tell nobody. It says so, and sends
 * the follower a checkpoint instead, which has all that can be lost so: entries leave the memory once they are applied. Thread-safe.
 */
public final class UnreadableLog {
    private static final Logger log = LoggerFactory.getLogger(UnreadableLog.class);

    private final RaftView view;
    private final Supplier<CompletableFuture<Lsn>> checkpoint;
    /** Entries up to this index are not read any more; -1 as long as all can be. */
    private final AtomicLong upTo = new AtomicLong(-1);

    private volatile String what = "";

    /** @param checkpoint makes one, without blocking; where it fails, the next regular one serves as well */
    public UnreadableLog(RaftView view, Supplier<CompletableFuture<Lsn>> checkpoint) {
        this.view = view;
        this.checkpoint = checkpoint;
    }

    /**
     * Reads what the next request will carry before Ratis does, which then finds it in memory. Ratis would not say at which entry it failed,
     * and would take the follower for a newcomer for the rest of the term ({@code LeaderStateImpl.restart}). Waits for the disk.
     */
    void search(RaftServer.Division division, RaftPeerId follower, long from, long requestBytes) {
        RaftLog entries = division.getRaftLog();
        long room = requestBytes;
        for (long index = from; room >= 0 && index < entries.getNextIndex(); index++) {
            try {
                LogEntryProto entry = entries.get(index);
                if (entry == null) { // purged
                    return;
                }
                room -= entry.getSerializedSize();
            } catch (RaftLogIOException e) {
                if (LogDamage.isCauseOf(e) && entries.getTermIndex(index) != null) { // and not purged meanwhile
                    found(
                            follower,
                            index,
                            division.getRaftStorage()
                                    .getStorageDir()
                                    .getCurrentDir()
                                    .toPath(),
                            e);
                }
                return;
            }
        }
    }

    private void found(RaftPeerId follower, long index, Path directory, Exception failure) {
        if (upTo.getAndAccumulate(index, Math::max) >= index) {
            return;
        }
        Path file = RaftLogScanner.segmentOf(directory, index).orElse(directory);
        String found = "entry " + index + " in " + file + ", which " + follower + " lacks, cannot be read here: "
                + Objects.requireNonNullElse(failure.getCause(), failure);
        log.error("[{}] {}; it is sent a checkpoint instead", view.self(), found, failure);
        what = found;
        checkpoint.get().whenComplete((lsn, failed) -> {
            if (failed != null) {
                log.warn("[{}] {} waits for the next checkpoint", view.self(), follower, failed);
            }
        });
    }

    boolean has(long index) {
        return index >= 0 && index <= upTo.get(); // an empty log begins at -1
    }

    /** What cannot be read, and what to do; empty if nothing has shown, or the log begins behind it by now. */
    public Optional<String> problem() {
        Optional<RaftServer.Division> open = view.open();
        return open.filter(division -> has(division.getRaftLog().getStartIndex()))
                .map(division -> what + ". " + Rebuilding.STEPS);
    }
}
