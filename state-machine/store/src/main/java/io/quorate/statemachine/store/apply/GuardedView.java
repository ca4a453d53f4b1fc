package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateView;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.QueryGuard;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The state as one query reads it. It refuses a query that fills the heap, for a reason at which clients do not try another replica. */
final class GuardedView implements StateView {
    /** Queries that met a full heap together would do so again, so they repeat one at a time. The permit is static because the heap is. */
    private static final Semaphore SECOND_RUN = new Semaphore(1, true);

    /** A second run that hangs must not hold up the others indefinitely. */
    private static final long PERMIT_TIMEOUT_SECONDS = 30;

    private final StateView state;
    private final QueryGuard guard = new QueryGuard();
    private Optional<QueryGuard.Objection> objection = Optional.empty();

    private GuardedView(StateView state) {
        this.state = state;
    }

    /** A query runs once more if the host program or another query may have filled the heap during its first run. */
    static Bytes query(Application application, Bytes query, StateView state) {
        GuardedView first = new GuardedView(state);
        return first.attempt(application, query).orElseGet(() -> {
            if (first.objection.orElseThrow().proven()) {
                throw first.refusal();
            }
            GuardedView again = new GuardedView(state);
            boolean alone = first.awaitPermit();
            try {
                return again.attempt(application, query).orElseThrow(again::refusal);
            } finally {
                if (alone) {
                    SECOND_RUN.release();
                }
            }
        });
    }

    private boolean awaitPermit() {
        try {
            return SECOND_RUN.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refusal();
        }
    }

    /** Returns empty if the guard has objected, whatever the application has made of that exception. */
    private Optional<Bytes> attempt(Application application, Bytes query) {
        try {
            return Optional.of(application.query(query, this)).filter(answer -> objection.isEmpty());
        } catch (RuntimeException e) {
            if (objection.isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private ReadUnavailableException refusal() {
        return new ReadUnavailableException(
                RejectReason.TOO_LARGE,
                "the query " + objection.orElseThrow().reason() + "; ask for the answer in pages");
    }

    @Override
    public boolean owns(Bytes routingKey) {
        return state.owns(routingKey);
    }

    @Override
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        return state.ownsAll(from, to);
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        Optional<Bytes> value = state.get(key);
        count(key, value.orElse(Bytes.EMPTY));
        return value;
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        state.scan(from, to, counting(visitor));
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        state.scanReverse(from, to, counting(visitor));
    }

    private Visitor counting(Visitor visitor) {
        return (key, value) -> {
            count(key, value);
            return visitor.visit(key, value);
        };
    }

    private void count(Bytes key, Bytes value) {
        if (objection.isEmpty()) {
            objection = guard.count((long) key.length() + value.length());
        }
        if (objection.isPresent()) {
            throw refusal();
        }
    }
}
