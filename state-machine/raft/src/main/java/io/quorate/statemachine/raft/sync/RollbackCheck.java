package io.quorate.statemachine.raft.sync;

import io.quorate.topology.PeerId;
import io.quorate.wal.engine.LogGuard;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Applies a {@link LogGuard} to Raft's messages. A restarted Ratis knows only its checkpoint to be committed, and would let a leader
 * truncate entries that this replica has acknowledged. Thread-safe.
 *
 * @param floor the {@link CommittedFloor} when the group was opened
 * @param termAt the term of an entry in this replica's log; negative if it has none there
 * @param committed the index up to which Ratis refuses to truncate the log
 */
public record RollbackCheck(LogGuard guard, long floor, LongUnaryOperator termAt, LongSupplier committed) {
    static final RollbackCheck NONE = new RollbackCheck(LogGuard.NONE, -1, index -> -1);

    /** Creates a check for a group that has committed nothing since it was opened. */
    public RollbackCheck(LogGuard guard, long floor, LongUnaryOperator termAt) {
        this(guard, floor, termAt, () -> -1);
    }

    /**
     * Checks a leader's entries. A leader of an earlier term than this replica's may lack committed entries, and Ratis refuses it.
     *
     * <p>Voters that have forked the log but have only elected leaders lose nothing by a truncation, and no comparison of their writes
     * finds that fork. They give those entries up, because the leader could otherwise never commit.
     *
     * @return false if the group must be opened again first, so that Ratis forgets what it has committed
     */
    boolean beforeAppend(AppendEntriesRequestProto append, long term) {
        long kept = committed.getAsLong();
        long last = Math.max(floor, kept);
        for (LogEntryProto entry : append.getEntriesList()) {
            long index = entry.getIndex();
            if (index > last || append.getLeaderTerm() < term) {
                return true;
            }
            long own = termAt.applyAsLong(index);
            if (own < 0 || own == entry.getTerm()) {
                continue;
            }
            boolean onlyElections = LongStream.rangeClosed(index, last).allMatch(this::beginsTerm);
            if (index > floor && !onlyElections) {
                return true;
            }
            if (onlyElections && !holdsWriteAfter(last) && (index > floor || index > kept)) {
                return index > kept;
            }
            guard.forkedAt(index);
            throw new SyncFailedException("this replica has applied another entry at index " + index, null);
        }
        return true;
    }

    /** The forked leader may have acknowledged a write without telling this replica that it is committed. */
    private boolean holdsWriteAfter(long index) {
        return !LongStream.iterate(index + 1, next -> termAt.applyAsLong(next) >= 0, next -> next + 1)
                .allMatch(this::beginsTerm);
    }

    /** A leader's first entry only repeats the configuration. */
    private boolean beginsTerm(long index) {
        long before = termAt.applyAsLong(index - 1);
        return before >= 0 && termAt.applyAsLong(index) > before;
    }

    void beforeInstall(InstallSnapshotRequestProto install, long term) {
        if (this != NONE
                && install.getSnapshotChunk().getRequestIndex() == 0
                && install.getLeaderTerm() >= term
                && !guard.mayInstallFrom(
                        PeerId.parse(install.getServerRequest().getRequestorId().toStringUtf8()))) {
            throw new SyncFailedException("this replica cannot confirm that the checkpoint continues its log", null);
        }
    }

    boolean mayElect(String candidate) {
        return this == NONE || guard.mayElect(PeerId.parse(candidate));
    }
}
