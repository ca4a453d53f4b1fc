package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.compat.PauseAwareTimeouts;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps the groups of a node from all electing at once. Each election starts several threads, and hundreds of them delay the votes and
 * heartbeats that would end them. It has no effect on a node with few groups. Thread-safe.
 */
public final class ElectionCrowd implements PauseAwareTimeouts.Crowd {
    private static final int FEW_GROUPS = 16;
    static final int LEADERLESS_AT_ONCE =
            Math.min(2 * FEW_GROUPS, 6 * Math.max(2, Runtime.getRuntime().availableProcessors()));
    private static final long SPREAD_MILLIS_PER_GROUP = 40;
    private static final long MAX_SPREAD_MILLIS = 10_000;

    private final ElectionPermits successions;

    /** Such a permit is held from the start of the election timeout until the new leader is ready. */
    private final ElectionPermits leaderless;

    private volatile long groups;

    /** @param slowdown of this node */
    public ElectionCrowd(Supplier<Slowdown> slowdown) {
        this.successions = new ElectionPermits(FEW_GROUPS, Duration.ofSeconds(2), slowdown, new Random());
        this.leaderless = new ElectionPermits(LEADERLESS_AT_ONCE, Duration.ofSeconds(10), slowdown, new Random());
    }

    /** Returns a crowd for one group alone, which needs no calls of {@link #advance}. */
    public static ElectionCrowd none() {
        return new ElectionCrowd(() -> Slowdown.NONE);
    }

    public void setGroups(long count) {
        groups = count;
    }

    /** Sets whether the node's replica of the metadata lacks a leader, or still replays its log. That comes first on a slow node. */
    public void setMetadataRecovering(boolean recovering) {
        leaderless.setYielding(recovering);
    }

    public boolean isCrowded() {
        return groups > FEW_GROUPS;
    }

    /**
     * Returns what is added to Ratis' own timeouts. After one stall they would expire in all groups together. The node replaces a silent
     * leader itself, on time, but only a few groups at once.
     */
    @Override
    public long spreadMillis() {
        return Math.min(MAX_SPREAD_MILLIS, Math.max(0, groups - FEW_GROUPS) * SPREAD_MILLIS_PER_GROUP);
    }

    /** Begins to replace a lost leader, now or when this group gets a permit. */
    public void succeed(ElectionPermits.Attempt attempt) {
        if (isCrowded()) {
            successions.add(attempt, System.nanoTime());
        } else {
            attempt.begin();
        }
    }

    /** Holds the thread that times a follower without a leader until that group gets a permit. An interrupt ends the wait, and is kept. */
    @Override
    public void awaitPermit(BooleanSupplier electing, BooleanSupplier wanted, boolean firstCandidate) {
        if (!isCrowded() || !electing.getAsBoolean()) {
            return;
        }
        CountDownLatch released = new CountDownLatch(1);
        AtomicBoolean abandoned = new AtomicBoolean();
        ElectionPermits.Attempt attempt = new ElectionPermits.Attempt() {
            @Override
            public boolean isNeeded() {
                boolean needed = !abandoned.get() && electing.getAsBoolean();
                if (!needed) {
                    released.countDown();
                }
                return needed;
            }

            @Override
            public boolean isUrgent() {
                return wanted.getAsBoolean();
            }

            @Override
            public boolean isPreferred() {
                return firstCandidate;
            }

            @Override
            public void begin() {
                released.countDown();
            }
        };
        leaderless.add(attempt, System.nanoTime());
        try {
            released.await();
        } catch (InterruptedException e) {
            abandoned.set(true);
            Thread.currentThread().interrupt();
        }
    }

    /** Passes the permits on. Returns true while a group waits for one. */
    public boolean advance(long nowNanos) {
        boolean waits = successions.advance(nowNanos);
        return leaderless.advance(nowNanos) || waits;
    }
}
