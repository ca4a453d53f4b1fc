package io.quorate.statemachine.store.own;

import io.quorate.statemachine.own.OwnState;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An own state between two batches, as its readers see it. They share one view, which is opened for the first and closed after the last.
 * Thread-safe, but the methods that call the state itself need the store's lock, and must precede {@link #end}.
 */
final class ReadPoint {
    private static final Logger log = LoggerFactory.getLogger(ReadPoint.class);

    private final ShardId shard;
    private final OwnState state;
    private final DigestBackoff backoff;
    private final List<Claim> claims = new CopyOnWriteArrayList<>();

    /** Counts the store, the open claims and the calls of the view. */
    private final AtomicInteger users = new AtomicInteger(1);

    private volatile boolean askedForView;
    private volatile Optional<OwnState.View> view = Optional.empty();
    private volatile Optional<Bytes> knownDigest = Optional.empty();
    private volatile boolean digesting;

    ReadPoint(ShardId shard, OwnState state, DigestBackoff backoff) {
        this.shard = shard;
        this.state = state;
        this.backoff = backoff;
    }

    /** Begins a query under the read lock. The result must be called once, and needs no lock. */
    Callable<Bytes> query(Bytes query, Predicate<Bytes> owns) throws Exception {
        Optional<OwnState.View> open = view();
        if (open.isEmpty()) {
            Bytes answer = state.query(query, owns);
            return () -> answer;
        }
        retain();
        return () -> thenRelease(() -> open.get().query(query, owns));
    }

    private synchronized Optional<OwnState.View> view() throws Exception {
        if (!askedForView) {
            view = Objects.requireNonNull(state.view(), "view returned null");
            askedForView = true;
        }
        return view;
    }

    /** Reserves the digest of this point. It calls no code of the application, and needs no lock. */
    Claim claim() {
        retain();
        Claim claim = new Claim();
        claims.add(claim);
        return claim;
    }

    /** Is called under the write lock before the state changes. */
    void end() {
        claims.forEach(Claim::secure);
        release();
    }

    private void retain() {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IllegalStateException("the state was closed or replaced meanwhile");
        }
    }

    private <T> T thenRelease(Callable<T> action) throws Exception {
        try {
            return action.call();
        } finally {
            release();
        }
    }

    void release() {
        if (users.decrementAndGet() == 0 && view.isPresent()) {
            try {
                view.get().close();
            } catch (Exception | Error e) {
                log.warn("[{}] the application failed to close a view", shard, e);
            }
        }
    }

    private Optional<Bytes> digestOf(Callable<Optional<Bytes>> source) throws Exception {
        if (knownDigest.isEmpty()) {
            knownDigest = Objects.requireNonNull(source.call(), "digest returned null");
        }
        return knownDigest;
    }

    private Optional<Bytes> digestWhileWritesWait() throws Exception {
        long began = System.nanoTime();
        digesting = true;
        try {
            return state.digest();
        } finally {
            backoff.measured(began, System.nanoTime());
        }
    }

    /** One comparison's right to the digest. It is secured by its reader or by the next batch, whichever gets the write lock first. */
    final class Claim {
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile Optional<Callable<Optional<Bytes>>> source = Optional.empty();

        /** Opens the view, or else computes the digest. It needs the write lock. A failure goes to the reader, and halts nothing. */
        void secure() {
            if (isSecured()) {
                return;
            }
            try {
                Optional<OwnState.View> open = view();
                Optional<Bytes> found =
                        open.isPresent() ? Optional.empty() : digestOf(ReadPoint.this::digestWhileWritesWait);
                source = Optional.of(() -> open.isPresent() ? digestOf(open.get()::digest) : found);
            } catch (Exception | Error e) {
                source = Optional.of(() -> {
                    throw e;
                });
            } finally {
                digesting = false;
            }
        }

        /** Returns true if {@link #digest} needs no lock any more. */
        boolean isSecured() {
            return source.isPresent() || closed.get();
        }

        /** Returns true while a digest of this point holds the write lock. */
        boolean waitsForDigest() {
            return digesting;
        }

        Optional<Bytes> digest() throws Exception {
            Callable<Optional<Bytes>> secured =
                    source.orElseThrow(() -> new IllegalStateException("the comparison has ended"));
            retain();
            return thenRelease(secured);
        }

        void close() {
            if (closed.compareAndSet(false, true)) {
                claims.remove(this);
                release();
            }
        }
    }
}
