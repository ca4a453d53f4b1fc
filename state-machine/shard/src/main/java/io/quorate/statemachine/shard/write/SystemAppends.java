package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Entries of the log's own that operators ask for, on the leader. Thread-safe. */
public final class SystemAppends {
    private final AppliedState state;
    private final ShardAppends appends;

    public SystemAppends(AppliedState state, ShardAppends appends) {
        this.state = state;
        this.appends = appends;
    }

    /**
     * Appends a record.
     *
     * @param featureLevel that the log must have for it
     * @param what it changes, in the plural
     */
    public CompletableFuture<AppendOutcome> append(LogRecord record, int featureLevel, String what, Duration timeout) {
        return objection(featureLevel, what)
                .map(CompletableFuture::<AppendOutcome>completedFuture)
                .orElseGet(() -> appends.appendInternal(record, timeout));
    }

    /** Why such a record is not appended; empty if the log is of its feature level. */
    public Optional<Rejected> objection(int featureLevel, String what) {
        boolean known = appends.isCurrent(); // first: the level may be raised meanwhile
        int level = state.facts().versions().featureLevel();
        if (level >= featureLevel) {
            return Optional.empty();
        }
        return Optional.of(
                known
                        ? new Rejected(
                                RejectReason.INVALID,
                                "the log is of feature level " + level + ", and " + what + " need " + featureLevel
                                        + "; raise it with 'quorate shards upgrade'")
                        : ShardAppends.NOT_CURRENT);
    }
}
