package io.quorate.statemachine.client;

import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.AppendConditions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.WriteConcern;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An append that a caller waits for. */
final class PendingAppend extends Append {
    private final CompletableFuture<AppendOutcome> future;

    PendingAppend(
            Bytes command,
            Optional<WriteConcern> concern,
            AppendConditions conditions,
            AppendOrder order,
            long deadlineNanos,
            CompletableFuture<AppendOutcome> future) {
        super(EntryKind.USER, command, concern, conditions, order, deadlineNanos);
        this.future = future;
    }

    CompletableFuture<AppendOutcome> future() {
        return future;
    }
}
