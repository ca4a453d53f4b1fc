package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * Takes one operation to its end, a step at a time. It first claims the intent, and can record nothing once another runner has claimed
 * it. One thread owns it. It has no clock, thread or connection of its own.
 */
public final class ProcedureRunner implements AutoCloseable {
    /** How often a delay is reported before the operation fails. Each takes up to a timeout. */
    static final int MAX_DELAYS = 100;

    /** How often a step is tried again before the caller hears of a delay, unless its timeout passes first. */
    static final int QUIET_RETRIES = 5;

    /** How often an attempt begins again because an earlier one may have overtaken it. */
    static final int MAX_OVERTAKINGS = 3;

    private static final long SECOND = 1_000_000_000;
    private static final Backoff RETRIES = Backoff.inNanos(Duration.ofMillis(100), Duration.ofSeconds(2));

    /** For this long the runner goes on without the metadata, so that it can end a pause of writes. */
    private static final long UNCONFIRMED_NANOS = 60 * SECOND;

    /** A command gives up on these. A runner must not, because a silent cluster may return to a shard that takes no writes. */
    private static final Set<AdminError> ALSO_PASSING = Set.of(AdminError.INTERRUPTED, AdminError.NO_NODE);

    /** The stored intent. Both methods fail with an {@link AdminException}. */
    public interface Store {
        /** Returns it quickly, and perhaps stale. */
        Intent peek();

        /** Changes the current intent atomically, and returns the result. After a failure, the change may have been made. */
        Intent update(UnaryOperator<Intent> change);
    }

    /** A monotonic clock, and the time of day for the record. */
    public interface Time {
        Time REAL = new Time() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public long millis() {
                return System.currentTimeMillis();
            }
        };

        long nanos();

        long millis();
    }

    /** Gives the runner a procedure, and a new one after each failure. */
    public interface Procedures {
        Procedure<Result> open(Intent intent, Consumer<String> progress);

        /** Returns whether any of them may have changed the cluster. */
        boolean mayHaveChanged();

        /** Hears of each failure of a procedure, before the runner decides whether to try again. */
        default void failed(RuntimeException cause) {}

        /** Frees what the last one used. */
        void release();
    }

    private final String node;
    private final Store store;
    private final Time time;
    private final Procedures procedures;
    private final List<String> unsaved = new ArrayList<>();

    private Optional<Procedure<Result>> procedure = Optional.empty();

    /** The outcome of the last step, until the store has it. No further step is taken before. */
    private Optional<UnaryOperator<Intent>> outcome = Optional.empty();

    private long claim;
    private long timeoutNanos;
    private boolean aborting;
    private boolean over;
    private String lastLine = "";
    private long progressNanos;
    private long confirmedNanos;
    private long saveAgainNanos;
    private int quietRetries;
    private int failures;
    private int delays;
    private int attempts;
    private int overtakings;

    public ProcedureRunner(String node, Store store, Time time, Procedures procedures) {
        this.node = node;
        this.store = store;
        this.time = time;
        this.procedures = procedures;
        this.progressNanos = time.nanos();
        this.saveAgainNanos = progressNanos;
    }

    /** Takes a step. Returns the nanoseconds until the next, or nothing if the operation has ended or has another runner. */
    public OptionalLong step() {
        long pause;
        try {
            pause = advance();
        } catch (AdminException storeFailure) {
            pause = RETRIES.pause(failures++);
        }
        return over ? OptionalLong.empty() : OptionalLong.of(pause);
    }

    private long advance() {
        if (claim == 0) {
            Intent claimed = store.update(it -> it.status().hasEnded() ? it : it.claimedBy(node, time.millis()));
            claim = claimed.claim();
            timeoutNanos = Duration.ofMillis(claimed.request().timeoutMillis()).toNanos();
            over = claimed.status().hasEnded();
            return 0;
        }
        if (outcome.isPresent()) {
            save(outcome.get());
            outcome = Optional.empty();
            return failures == 0 ? 0 : RETRIES.pause(failures - 1);
        }
        if (procedure.isPresent() && store.peek().isAborting() == aborting) {
            return attempt(Optional.empty());
        }
        // A new procedure might start the operation again, so it needs proof that the intent still stands.
        close();
        Intent intent = save(UnaryOperator.identity());
        if (intent.isAborting() != aborting) {
            aborting = intent.isAborting();
            quietRetries = 0;
            progressNanos = time.nanos();
        }
        attempts++;
        return over ? 0 : attempt(Optional.of(intent));
    }

    private long attempt(Optional<Intent> toOpen) {
        try {
            toOpen.ifPresent(intent -> procedure = Optional.of(procedures.open(intent, this::note)));
            Procedure<Result> current = procedure.orElseThrow();
            return take(aborting ? current.nextOfAbort(time.nanos()) : current.next(time.nanos()));
        } catch (RuntimeException e) {
            procedures.failed(e);
            return fail(
                    e instanceof AdminException named
                            ? named
                            : new AdminException(AdminError.INTERNAL, "internal error: " + e, e));
        }
    }

    private long take(NextStep<Result> step) {
        switch (step) {
            case NextStep.Act<Result> act -> {
                add(act.progress());
                confirm();
                if (over || store.peek().isAborting() != aborting) {
                    return 0;
                }
                act.change().run();
                progressNanos = time.nanos();
                failures = 0;
                return 0;
            }
            case NextStep.Wait<Result> wait -> {
                note(wait.progress());
                return wait.nanos();
            }
            case NextStep.Done<Result> done -> {
                return end(State.DONE, done.result());
            }
            case NextStep.Undone<Result> undone -> {
                return end(State.ABORTED, new Result(undone.message(), List.of(), Optional.empty(), List.of()));
            }
        }
    }

    private long end(State state, Result result) {
        outcome = Optional.of(it -> it.ended(state, result, time.millis()));
        return 0;
    }

    /** Returns whether the late call of an earlier attempt may have caused the failure. A new attempt takes that call into account. */
    private boolean mayBeOvertaken(AdminException e) {
        return (claim > 1 || attempts > 1)
                && (e.kind() == AdminError.CHANGED || e.kind() == AdminError.REFUSED && claim > 1 && !aborting);
    }

    private long fail(AdminException e) {
        close();
        failures++;
        if (mayBeOvertaken(e) && ++overtakings <= MAX_OVERTAKINGS) {
            return RETRIES.pause(failures - 1);
        }
        boolean passes = Attempts.mayPass(e) || ALSO_PASSING.contains(e.kind());
        if (passes && time.nanos() - progressNanos < timeoutNanos && quietRetries++ < QUIET_RETRIES) {
            return RETRIES.pause(failures - 1);
        }
        // An earlier runner may have changed something just before it stopped.
        Failure failure = new Failure(e.error(), e.getMessage(), claim > 1 || procedures.mayHaveChanged());
        // The caller of an operation that has changed nothing is told so, and then nothing may happen later.
        boolean goesOn = passes && failure.changed() && ++delays < MAX_DELAYS;
        progressNanos = time.nanos();
        quietRetries = 0;
        boolean wasAborting = aborting;
        outcome = Optional.of(it -> {
            if (it.isAborting() != wasAborting) {
                return it;
            }
            if (goesOn) {
                return it.delayedBy(Optional.of(failure), time.millis());
            }
            return wasAborting && !passes && !it.request().abort()
                    ? it.continuingAfter(new Failure(e.error(), e.getMessage(), false), time.millis())
                    : it.failed(failure, time.millis());
        });
        return 0;
    }

    /** Returns the memo of the intent that {@link Procedures#open} was given. */
    public Memo memoOf(Intent opened) {
        return new Memo() {
            private Optional<JsonNode> last = opened.memo();

            @Override
            public <T extends Record> Optional<T> read(Class<T> type) {
                return last.map(json -> AdminJson.read(json, type));
            }

            @Override
            public void write(Record value) {
                last = save(it -> it.remembering(AdminJson.asReceived(value))).memo();
                if (over) {
                    throw new AdminException(
                            AdminError.DEPOSED, "node " + node + " no longer runs operation " + opened.id());
                }
            }
        };
    }

    private void note(String line) {
        if (add(line)) {
            confirm();
        }
    }

    private boolean add(String line) {
        if (line.isEmpty() || line.equals(lastLine)) {
            return false;
        }
        lastLine = line;
        if (unsaved.size() == Intent.MAX_LINES) {
            unsaved.remove(0);
        }
        unsaved.add(line);
        return true;
    }

    /** Records the progress, and so learns whether another runner has taken over. */
    private void confirm() {
        boolean overdue = time.nanos() - confirmedNanos > UNCONFIRMED_NANOS;
        if (!overdue && time.nanos() - saveAgainNanos < 0) {
            return;
        }
        try {
            save(it -> failures == 0 ? it.delayedBy(Optional.empty(), time.millis()) : it);
        } catch (AdminException e) {
            saveAgainNanos = time.nanos() + 5 * SECOND;
            if (overdue) {
                throw e;
            }
        }
    }

    private Intent save(UnaryOperator<Intent> change) {
        Intent saved = store.update(it -> isOwn(it) ? change.apply(it.noting(unsaved, time.millis())) : it);
        unsaved.clear();
        confirmedNanos = time.nanos();
        over = !isOwn(saved);
        return saved;
    }

    private boolean isOwn(Intent intent) {
        return intent.claim() == claim && !intent.status().hasEnded();
    }

    /** Releases the present procedure. */
    @Override
    public void close() {
        procedure = Optional.empty();
        procedures.release();
    }
}
