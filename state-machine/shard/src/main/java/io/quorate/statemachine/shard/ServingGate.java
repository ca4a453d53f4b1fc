package io.quorate.statemachine.shard;

import io.quorate.statemachine.host.AppendListener;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Says whether one replica may answer reads and writes now. Thread-safe; never blocks. */
@FunctionalInterface
public interface ServingGate {

    /** Returns why it may not. */
    Optional<String> refusal();

    /** Rejects all the records and returns true, unless the replica may serve. */
    default boolean rejects(List<LogRecord> records, AppendListener listener) {
        Optional<String> why = refusal();
        for (int i = 0; why.isPresent() && i < records.size(); i++) {
            listener.completed(i, new AppendOutcome.Rejected(RejectReason.UNAVAILABLE, why.get()));
        }
        return why.isPresent();
    }

    /** Begins a read if the replica may serve, and otherwise fails it. */
    default <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> read) {
        Optional<String> why = refusal();
        return why.isEmpty()
                ? read.get()
                : CompletableFuture.failedFuture(new ReadUnavailableException(RejectReason.UNAVAILABLE, why.get()));
    }
}
