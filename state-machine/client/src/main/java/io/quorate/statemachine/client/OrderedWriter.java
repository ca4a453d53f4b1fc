package io.quorate.statemachine.client;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends to one shard in the order of the calls, and stops at the first append that fails, so that the log holds a prefix of what
 * was appended. Get one from {@link QuorateClient#orderedWriter}. Thread-safe.
 *
 * <p>Callers need not wait for one outcome before the next append. Unlike {@link ShardClient}, the writer has one message outstanding
 * at a time, which carries the appends that were made meanwhile. An append that is refused for the moment is therefore not overtaken
 * by later ones. Entries of other writers may lie between those of this one. A command that the application refuses is committed,
 * and does not stop the writer; one that its {@code validate} rejects does.
 *
 * <p>The writer gives its session back when it is closed, or two seconds after its last outcome. A later append opens another one.
 */
@Stable
public final class OrderedWriter implements AutoCloseable {
    private static final Rejected FAILED =
            new Rejected(RejectReason.INVALID, "an earlier append of this ordered writer failed");

    /** Returns empty once the client is closed. */
    private final Supplier<Optional<ShardHandle>> handles;

    /** Empty before the first append. It closes itself when it is unused, so that the client keeps nothing of a forgotten writer. */
    private Optional<ShardHandle> handle = Optional.empty();

    /** Why the writer takes no more appends; the handle does not see those that the client has no room for. */
    private Optional<Rejected> refusal = Optional.empty();

    OrderedWriter(Supplier<Optional<ShardHandle>> handles) {
        this.handles = handles;
    }

    /**
     * Appends with concern MAJORITY and the client's default timeout.
     *
     * @return completes with the outcome, never exceptionally. After an append that was not {@link Committed}, no later one is sent
     *     any more: each ends as {@link Rejected} unless an attempt was already on its way.
     */
    public synchronized CompletableFuture<AppendOutcome> append(Bytes command) {
        Objects.requireNonNull(command, "command");
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        CompletableFuture<AppendOutcome> outcome =
                handle.flatMap(open -> open.appendUnlessClosed(command)).orElseGet(() -> appendToNewHandle(command));
        if (outcome.isDone() && !(outcome.join() instanceof Committed)) {
            stop(FAILED);
        }
        return outcome;
    }

    private CompletableFuture<AppendOutcome> appendToNewHandle(Bytes command) {
        if (handle.filter(ShardHandle::hasFailed).isPresent()) {
            return CompletableFuture.completedFuture(FAILED);
        }
        handle = handles.get();
        return handle.map(open -> open.append(command))
                .orElseGet(() -> CompletableFuture.completedFuture(ShardHandle.CLOSED));
    }

    /** Rejects later appends, and gives the session back once the earlier ones have ended. It does not wait for that. Idempotent. */
    @Override
    public synchronized void close() {
        stop(new Rejected(RejectReason.INVALID, "this ordered writer is closed"));
    }

    private void stop(Rejected why) {
        if (refusal.isEmpty()) {
            refusal = Optional.of(why);
            handle.ifPresent(ShardHandle::abandon);
        }
    }
}
