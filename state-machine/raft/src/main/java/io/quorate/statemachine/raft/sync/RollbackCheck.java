package io.quorate.statemachine.raft.sync;

import io.quorate.topology.PeerId;
import io.quorate.wal.engine.LogGuard;
import java.util.function.LongUnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Applies a {@link LogGuard} to Raft's messages. A restarted Ratis knows only its checkpoint to be committed, and would let a leader
 * truncate entries that this replica has acknowledged. Thread-safe.
 *
 * @param floor the {@link CommittedFloor} when the group was opened
 * @param termAt the term of an entry in this replica's log; negative if it has none there
 */
public record RollbackCheck(LogGuard guard, long floor, LongUnaryOperator termAt) {
    static final RollbackCheck NONE = new RollbackCheck(LogGuard.NONE, -1, index -> -1);

    /** A leader of an earlier term than this replica's may lack committed entries, and Ratis refuses it. */
    void beforeAppend(AppendEntriesRequestProto append, long term) {
        for (LogEntryProto entry : append.getEntriesList()) {
            if (entry.getIndex() > floor || append.getLeaderTerm() < term) {
                return;
            }
            long own = termAt.applyAsLong(entry.getIndex());
            if (own >= 0 && own != entry.getTerm()) {
                guard.forkedAt(entry.getIndex());
                throw new SyncFailedException(
                        "this replica has applied another entry at index " + entry.getIndex(), null);
            }
        }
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
