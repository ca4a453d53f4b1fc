package io.quorate.statemachine.raft;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Entries of the log's own that operators ask for, on the leader. Thread-safe. */
final class SystemAppends {
    private final AppliedState state;
    private final ShardAppends appends;

    SystemAppends(AppliedState state, ShardAppends appends) {
        this.state = state;
        this.appends = appends;
    }

    /**
     * Appends a record.
     *
     * @param featureLevel that the log must have for it
     * @param what it changes, in the plural
     */
    CompletableFuture<AppendOutcome> append(LogRecord record, int featureLevel, String what, Duration timeout) {
        int level = state.facts().versions().featureLevel();
        return level < featureLevel
                ? CompletableFuture.completedFuture(new Rejected(
                        RejectReason.INVALID,
                        "the log is of feature level " + level + ", and " + what + " need " + featureLevel
                                + "; raise it with 'quorate shards upgrade'"))
                : appends.appendInternal(record, timeout);
    }
}
