package io.quorate.statemachine.shard.read;

import io.quorate.statemachine.store.hosted.ShardShipping.PrimaryNews;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Freshness;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * How old a standby's state is at most, by the standby's own monotonic clock: each answer has a token that stands for the time of the answer,
 * and the primary, once it has it, says how far it is. So what it was then is known to be no older than the token. Also how long a primary
 * has been silent that should not be. Thread-safe.
 */
public final class PrimaryWatch {
    private static final int SALT_SHIFT = 40;
    private static final long MILLIS = (1L << SALT_SHIFT) - 1;

    private final LongSupplier nanoTime;
    private final long startNanos;
    /** Tells tokens of this process from those of others. */
    private final long salt;

    /** The latest that the primary said. */
    private long lsn;

    private long saidMillis;

    private final Freshness fresh = new Freshness();

    /** Of the last request, whatever became of it. */
    private long calledMillis;
    /** Tokens up to this time are those of a primary that is not waited for. */
    private long dismissedMillis;
    /** Epoch of this standby's leader in which the primary was heard of last; 0 if it is not waited for. */
    private long heardEpoch;

    public PrimaryWatch(LongSupplier nanoTime, Random random) {
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.salt = (random.nextInt() & 0x7fffffL) << SALT_SHIFT;
    }

    /** From 1. */
    private long nowMillis() {
        return (nanoTime.getAsLong() - startNanos) / 1_000_000 + 1;
    }

    /** Of an answer that leaves now. */
    public long token() {
        return salt | nowMillis();
    }

    /** A request came, which may yet be refused. */
    public synchronized void called() {
        calledMillis = nowMillis();
    }

    /**
     * The primary sends no more. That counts once, and only where its token is from: whoever repeats it must not keep a standby from taking
     * over.
     *
     * @param token 0 from builds that sent none, which counts always
     */
    public synchronized void farewell(long token) {
        if (token == 0 || isSinceDismissal(token)) {
            dismiss();
        }
    }

    private boolean isOwn(long token) {
        return token != 0 && (token & ~MILLIS) == salt && (token & MILLIS) <= nowMillis();
    }

    /** Whether a token is of this process, and of a later time than another one that is. */
    public boolean isLater(long token, long than) {
        return isOwn(token) && token > than;
    }

    private boolean isSinceDismissal(long token) {
        return isOwn(token) && (token & MILLIS) > dismissedMillis;
    }

    /** The silence that follows is no sign of the primary's end; until it is heard of again. */
    public synchronized void dismiss() {
        dismissedMillis = nowMillis();
        heardEpoch = 0;
    }

    /**
     * The primary had an entry when it had an answer with a token, or later.
     *
     * @param epoch that this replica leads
     */
    public synchronized void heard(long token, Lsn current, long epoch) {
        if (isSinceDismissal(token)) {
            heardEpoch = epoch;
        }
        if (isOwn(token) && (token & MILLIS) > saidMillis) {
            saidMillis = token & MILLIS;
            lsn = current.value();
            fresh.primaryHad(current, saidMillis);
        }
    }

    /** For how long nothing came from a primary that was heard of in this epoch, and did not say farewell; else empty. */
    public synchronized Optional<Duration> silence(long epoch) {
        return heardEpoch == 0 || heardEpoch != epoch
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(nowMillis() - calledMillis));
    }

    /** Looks how far this replica is now. */
    public synchronized void applied(long applied) {
        fresh.standbyHas(new Lsn(applied));
    }

    /** At most this old is what is applied here; empty if nothing is known. */
    public synchronized Optional<Duration> staleness() {
        return fresh.time().stream()
                .mapToObj(then -> Duration.ofMillis(nowMillis() - then + 1))
                .findAny();
    }

    public synchronized Optional<PrimaryNews> news() {
        return saidMillis == 0
                ? Optional.empty()
                : Optional.of(new PrimaryNews(new Lsn(lsn), Duration.ofMillis(nowMillis() - saidMillis)));
    }
}
