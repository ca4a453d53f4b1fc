package io.quorate.tables.wire;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A command that also writes its trailing fields that are empty or zero, and so shows that its client knows them. A shard of an older version
 * rejects that form, so a client uses it only after the shard has refused to erase such a field.
 */
public final class FullForm {
    /** The code of that refusal. */
    public static final String REFUSAL = "schema-mismatch";

    private FullForm() {}

    /** An earlier attempt may have used the idempotency key for the full form, which has other bytes. */
    public static boolean mayHelp(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed done && done.result().refused()) {
            return RefusalText.decode(done.result().value().utf8()).code().equals(Optional.of(REFUSAL));
        }
        return outcome instanceof AppendOutcome.Rejected rejected
                && rejected.reason() == RejectReason.IDEMPOTENCY_KEY_REUSED;
    }

    /**
     * Sends the full form if that may change an outcome.
     *
     * @param full makes it for the shard's catalog. If that is empty or fails, the first outcome stands
     */
    public static CompletableFuture<AppendOutcome> after(
            AppendOutcome first,
            Supplier<CompletableFuture<Optional<Bytes>>> full,
            Function<Bytes, CompletableFuture<AppendOutcome>> append) {
        CompletableFuture<AppendOutcome> unchanged = CompletableFuture.completedFuture(first);
        return mayHelp(first)
                ? unchanged
                        .thenCompose(any -> full.get())
                        .exceptionally(failure -> Optional.empty())
                        .thenCompose(command -> command.map(append).orElse(unchanged))
                : unchanged;
    }
}
