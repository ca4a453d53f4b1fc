package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Appends the commands of due timers on the leader, one round at a time. It may append one twice, because replicas do not apply the command of a
 * timer that is no longer pending.
 *
 * <p>A promoted standby and a restored shard continue cluster time from the last entry. While timers are pending, an idle leader therefore
 * logs the time now and then, so that their delays do not start again. Thread-safe.
 */
public final class TimerFiring {
    private static final SliceLimits ROUND = new SliceLimits(1024, 1 << 20);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = 200_000_000;
    private static final long PAUSE_FACTOR = 10;
    private static final long SHORTEST_IDLE_MILLIS = 1_000;
    private static final long LONGEST_IDLE_MILLIS = 10_000;

    /** It has no effect, but takes an LSN, so that standbys and archives learn the time too. */
    private static final LogRecord TIME = BatchSequencer.BLANK;

    private final ShardContext shard;
    private final ShardAppends appends;
    private final Supplier<Optional<FencingToken>> leadership;
    /** A round calls the application for the keys of the timers' commands. */
    private final Executor lane;

    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile long notBeforeNanos = System.nanoTime();
    private volatile Optional<String> problem = Optional.empty();
    private volatile Optional<String> held = Optional.empty();

    public TimerFiring(ShardContext shard, ShardAppends appends, Supplier<Optional<FencingToken>> leadership) {
        this.shard = shard;
        this.appends = appends;
        this.leadership = leadership;
        this.lane = shard.node()
                .executors()
                .applicationLane("a round of timers", shard.descriptor().shard(), 1);
    }

    /** Returns a warning if the last round failed in a way that needs an operator. */
    public Optional<String> problem() {
        return problem.or(() -> held).map(why -> "warning: a timer cannot fire: " + why);
    }

    /** Starts a round if one is due. It does not block. */
    public void tick(long nowNanos) {
        StoredTimers.Summary timers = shard.state().facts().timers();
        Optional<FencingToken> token = timers.pending() == 0 ? Optional.empty() : leadership.get();
        if (token.isEmpty() || !appends.time().isReady()) {
            problem = Optional.empty();
            held = Optional.empty();
            return;
        }
        long logged = shard.state().clusterTimeMillis();
        long now = appends.time().now(shard.epoch());
        if (now < logged) { // A standby was promoted while it applied later entries.
            appends.time().restart();
        }
        long idle =
                Math.max(SHORTEST_IDLE_MILLIS, Math.min(LONGEST_IDLE_MILLIS, (timers.nextDueMillis() - logged) / 10));
        boolean wanted = timers.nextDueMillis() <= now || held.isPresent() || now - logged >= idle;
        if (wanted && nowNanos - notBeforeNanos >= 0 && busy.compareAndSet(false, true)) {
            Supplier<CompletableFuture<List<AppendOutcome>>> fire = () -> append(round(now, now - logged >= idle));
            CompletableFuture.supplyAsync(
                            () -> asksApplication() ? shard.state().countingDeaths(fire) : fire.get(), lane)
                    .thenCompose(outcomes -> outcomes)
                    .whenComplete(this::ended);
        }
    }

    /** Returns true if a round asks the application for the keys of the commands, or whether they free space. */
    private boolean asksApplication() {
        return !shard.state().facts().ownedKeys().isAll()
                        && NamedKeys.areNamedBy(shard.state().application())
                || appends.isShortOfSpace();
    }

    /** Returns the records to append. It leaves out the timers whose commands name keys of another shard, which stay due. */
    private List<LogRecord> round(long nowMillis, boolean timeIsDue) {
        long began = System.nanoTime();
        OwnedKeys owned = shard.state().facts().ownedKeys();
        Map<ShardId, Integer> counts = new TreeMap<>();
        List<LogRecord> due = shard.state().reader().dueTimers(nowMillis, ROUND, record -> {
            Optional<ShardId> owner = NamedKeys.objectionToTimer(shard.state().application(), owned, record)
                    .flatMap(Rejected::owner);
            owner.ifPresent(other -> counts.merge(other, 1, Integer::sum));
            return owner.isEmpty();
        });
        held = counts.entrySet().stream()
                .findFirst()
                .map(first -> "the commands of " + first.getValue() + " due timers name keys of shard " + first.getKey()
                        + "; they stay pending until a command of the application cancels or replaces them");
        if (held.isPresent() && due.size() < ROUND.maxEntries()) {
            // Each round reads them again, which must not occupy a thread.
            notBeforeNanos = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - began);
        }
        return due.isEmpty() && (timeIsDue || held.isEmpty()) ? List.of(TIME) : due;
    }

    private CompletableFuture<List<AppendOutcome>> append(List<LogRecord> records) {
        if (records.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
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
            long now = System.nanoTime();
            notBeforeNanos = now + Math.max(RETRY_NANOS, notBeforeNanos - now);
        }
        busy.set(false);
        if (failure == null && outcomes.size() == ROUND.maxEntries()) {
            shard.node().executors().workers().execute(() -> tick(System.nanoTime()));
        }
    }
}
