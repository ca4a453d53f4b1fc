package io.quorate.wal.apply;

import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Passes one replica's applied entries and leadership to the queues of its shard's listeners. It runs no user code. */
public final class ReplicaFeed {
    /** An entry of the application, and its result. */
    public record Applied(LogEntry entry, ApplyResult result) {}

    /** The queue of one listener. Its methods must not block. */
    public interface Sink {
        /** Takes all of the application's entries after one LSN and up to another. */
        void applied(ReplicaFeed source, long after, List<Applied> entries, long upTo);

        /** Takes the present leadership, whether or not it has changed. */
        void leads(Optional<FencingToken> token);
    }

    private volatile List<Sink> sinks = List.of();
    private volatile long appliedEpoch = -1;
    /** True from an inherited entry until the promotion, so that the sinks get one gap for all of them. */
    private volatile boolean inheriting;

    // Owned by the thread that applies.
    private final List<Applied> unpublished = new ArrayList<>();
    private long unrecordedUpTo;

    // Guarded by this.
    private long published;
    private Optional<Standing> lastStanding = Optional.empty();

    /** Sets a thread-safe list, to which the host adds the sinks. */
    public void connect(List<Sink> ofShard) {
        sinks = ofShard;
    }

    public boolean hasSinks() {
        return !sinks.isEmpty();
    }

    /** Returns the epoch of the last consensus entry applied. All entries of earlier epochs were passed on. */
    public long appliedEpoch() {
        return appliedEpoch;
    }

    /** Keeps an entry until the store has it. */
    public void record(LogEntry entry, ApplyResult result) {
        if (inheriting) {
            inheriting = false;
        }
        if (hasSinks()) {
            unpublished.add(new Applied(entry, result));
        } else {
            jumpedTo(entry.lsn());
        }
    }

    /** Leaves out an entry that the listeners of another shard have heard of. */
    public void passOver(Lsn lsn) {
        inheriting = true;
        jumpedTo(lsn);
    }

    /** Notes that the state has reached an LSN without entries that could be passed on. */
    public void jumpedTo(Lsn lsn) {
        unpublished.clear();
        unrecordedUpTo = lsn.value();
    }

    /** Passes on what the store holds. Later entries belong to a batch that failed. */
    public synchronized void publish(Lsn lsn, long epoch, Standing now) {
        appliedEpoch = epoch;
        long after = Math.min(lsn.value(), Math.max(published, unrecordedUpTo));
        published = lsn.value();
        lastStanding = Optional.of(now);
        if (inheriting) {
            if (now.standby()) {
                return;
            }
            inheriting = false;
        }
        for (Sink sink : sinks) {
            sink.applied(this, after, unpublished, published);
        }
        unpublished.clear();
    }

    /** Reports the leadership, once the entries up to the start of its timeline were passed on. Any thread may call this. */
    public synchronized void leads(Optional<FencingToken> token) {
        lastStanding
                .filter(standing -> !standing.copying() && !inheriting)
                .ifPresent(standing -> sinks.forEach(sink -> {
                    sink.applied(this, published, List.of(), published);
                    sink.leads(token.filter(
                            held -> held.timeline() == standing.history().life()));
                }));
    }

    /** Ends the leadership, and passes on nothing more. Any thread may call this. */
    public synchronized void close() {
        sinks.forEach(sink -> sink.leads(Optional.empty()));
        sinks = List.of();
    }
}
