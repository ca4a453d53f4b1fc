package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.concurrent.Completions;
import io.quorate.statemachine.replica.StoredTimers;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Appends the commands of due timers on the leader, one round at a time. It may append one twice, because replicas ignore the record of a
 * timer that is no longer pending.
 *
 * <p>A promoted standby and a restored shard continue cluster time from the last entry. While timers are pending, an idle leader therefore
 * logs the time now and then, so that their delays do not start again. Thread-safe.
 */
public final class TimerFiring {
    private static final SliceLimits ROUND = new SliceLimits(1024, 1 << 20);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = 200_000_000;
    private static final long SHORTEST_IDLE_MILLIS = 1_000;
    private static final long LONGEST_IDLE_MILLIS = 10_000;

    /** It has no effect, but takes an LSN, so that standbys and archives learn the time too. */
    private static final LogRecord TIME = LogRecord.sessionless(EntryKind.SESSION_TOUCH, Bytes.EMPTY);

    private final ShardContext shard;
    private final ShardAppends appends;
    private final Supplier<Optional<FencingToken>> leadership;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long notBeforeNanos = System.nanoTime();
    private volatile Optional<String> problem = Optional.empty();

    public TimerFiring(ShardContext shard, ShardAppends appends, Supplier<Optional<FencingToken>> leadership) {
        this.shard = shard;
        this.appends = appends;
        this.leadership = leadership;
    }

    /** Returns a warning if the last round failed in a way that needs an operator. */
    public Optional<String> problem() {
        return problem.map(why -> "warning: a timer cannot fire: " + why);
    }

    /** Starts a round if one is due. It does not block. */
    public void tick(long nowNanos) {
        StoredTimers.Summary timers = shard.state().timers();
        Optional<FencingToken> token = timers.pending() == 0 ? Optional.empty() : leadership.get();
        if (token.isEmpty() || !appends.time().isReady()) {
            problem = Optional.empty();
            return;
        }
        long logged = shard.state().clusterTimeMillis();
        long now = appends.time().now(shard.epoch());
        if (now < logged) { // A standby was promoted while it applied later entries.
            appends.time().restart();
        }
        long idle =
                Math.max(SHORTEST_IDLE_MILLIS, Math.min(LONGEST_IDLE_MILLIS, (timers.nextDueMillis() - logged) / 10));
        boolean wanted = timers.nextDueMillis() <= now || now - logged >= idle;
        if (wanted && nowNanos - notBeforeNanos >= 0 && busy.compareAndSet(false, true)) {
            CompletableFuture.supplyAsync(
                            () -> shard.state().reader().dueTimers(now, ROUND),
                            shard.node().executors().workers())
                    .thenCompose(due -> append(due.isEmpty() ? List.of(TIME) : due))
                    .whenComplete(this::ended);
        }
    }

    private CompletableFuture<List<AppendOutcome>> append(List<LogRecord> records) {
        CompletableFuture<List<AppendOutcome>> all = new CompletableFuture<>();
        AppendOutcome[] outcomes = new AppendOutcome[records.size()];
        AtomicInteger open = new AtomicInteger(outcomes.length);
        appends.appendChecked(records, WriteConcern.MAJORITY, TIMEOUT, false, (position, outcome) -> {
            outcomes[position] = outcome;
            if (open.decrementAndGet() == 0) {
                all.complete(List.of(outcomes));
            }
        });
        return all;
    }

    private void ended(List<AppendOutcome> outcomes, Throwable failure) {
        problem = failure != null
                ? Optional.of(Completions.cause(failure).toString())
                : outcomes.stream()
                        .filter(outcome ->
                                outcome instanceof Rejected rejected && rejected.reason() == RejectReason.TOO_LARGE)
                        .map(outcome -> ((Rejected) outcome).message())
                        .findFirst();
        if (failure != null || outcomes.stream().noneMatch(Committed.class::isInstance)) {
            notBeforeNanos = System.nanoTime() + RETRY_NANOS;
        }
        busy.set(false);
        if (failure == null && outcomes.size() == ROUND.maxEntries()) {
            shard.node().executors().workers().execute(() -> tick(System.nanoTime()));
        }
    }
}
