package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.peer.IdleReading;
import io.quorate.statemachine.store.apply.StateFacts;
import io.quorate.statemachine.store.hosted.ShardTimes;
import io.quorate.statemachine.store.replica.StoredWallClock;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One replica's clocks. Every replica counts its {@link IdleTime}, and a new leader continues cluster time from that count. A replica
 * that has started, lost contact or lagged asks the other members once for theirs. Thread-safe.
 */
public final class ShardTime {
    /** The longest that a new leader's first batch waits for the members' answers. */
    private static final long ANSWER_MILLIS = 500;

    /** How often a replica asks if no member answers. */
    private static final int ATTEMPTS = 3;

    /** The wall clock is logged when it has moved by more against cluster time. */
    private static final long WALL_TOLERANCE_MILLIS = 50;

    private final ShardContext shard;
    private final Runnable onReady;
    private final IdleTime idle = new IdleTime(System::nanoTime);
    private final ClusterClock clock;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicInteger attemptsLeft = new AtomicInteger();

    /** The value of {@link IdleTime#gaps} for which the members were last asked; -1 if they must be asked in any case. */
    private volatile long askedAtGaps = -1;

    /** The commit index at the last {@link #check}. Only that method uses it. */
    private long committedBefore = -1;

    /** @param onReady is called on a worker when {@link #isReady} may have become true */
    ShardTime(ShardContext shard, Runnable onReady) {
        this.shard = shard;
        this.onReady = onReady;
        this.clock = new ClusterClock(
                idle::clusterTimeMillis, idle::nanos, shard.node().wallClock()::millis);
    }

    /** Returns the time to stamp on a batch of an epoch. */
    long now(long epoch) {
        return clock.now(epoch);
    }

    /** As {@link ClusterClock#behindMillis}. */
    public long behindMillis(long epoch) {
        return clock.behindMillis(epoch);
    }

    ShardTimes times() {
        return new ShardTimes(
                shard.node().wallClock().millis(),
                idle.clusterTimeMillis(),
                shard.state().application().usesWallClock()
                        ? shard.state().facts().wallClockMillis()
                        : OptionalLong.empty(),
                shard.state().facts().oldestKeyMillisIfFull());
    }

    /** Continues from the last batch and the idle time after it. */
    void restart() {
        clock.restart();
    }

    /** Continues from the last batch alone. */
    void restartAtLastBatch() {
        idle.reset();
        clock.restart();
    }

    /** As {@link io.quorate.statemachine.store.apply.GroupEvents#reached}. */
    public void reached(long index, long clusterTimeMillis) {
        idle.reached(index, clusterTimeMillis);
    }

    /** Notes that this leader has committed something. */
    void majorityAnswered() {
        idle.contact();
    }

    public IdleReading reading() {
        return idle.reading(shard.state().appliedIndex().value());
    }

    /** As {@link IdleTime#offer}. */
    public void offer(IdleReading reading) {
        idle.offer(reading);
    }

    /**
     * Counts the time up to the last contact with a leader. One thread calls this once a second.
     *
     * @return true if it has asked the other members
     */
    public boolean check(boolean mayAsk) {
        ConsensusGroup group = shard.group();
        if (shard.state().isWitness() || shard.isClosed()) {
            return false;
        }
        group.leaderContact().ifPresent(contact -> idle.contact(contact.silence(), contact.electionTimeout()));
        boolean lags = shard.state().appliedIndex().value() < committedBefore;
        committedBefore = group.announcedCommit();
        if (lags) { // Its count will begin late.
            askedAtGaps = -1;
        }
        return mayAsk && !lags && idle.isInTouch() && (mayHaveMissedTime() || attemptsLeft.get() > 0) && ask();
    }

    private boolean mayHaveMissedTime() {
        return askedAtGaps != idle.gaps();
    }

    /**
     * Returns false while a new leader asks the members before it stamps its first batch. It cannot add their count afterwards, because
     * that would shorten the leases of that batch. This method does not block.
     */
    boolean isReady() {
        if (clock.runsIn(shard.epoch()) || !shard.leads()) {
            return true;
        }
        if (!idle.isInTouch()) { // The engine may take appends before it reports that it is ready.
            idle.contact();
        }
        if (!mayHaveMissedTime() || shard.state().clusterTimeMillis() == 0) {
            return true;
        }
        ask();
        return false;
    }

    private boolean ask() {
        if (!asking.compareAndSet(false, true)) {
            return false;
        }
        long gaps = idle.gaps();
        if (mayHaveMissedTime()) {
            attemptsLeft.set(ATTEMPTS);
        }
        attemptsLeft.decrementAndGet();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        answered.completeOnTimeout(null, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .thenRunAsync(
                        () -> {
                            askedAtGaps = gaps;
                            asking.set(false);
                            onReady.run();
                        },
                        shard.node().executors().workers());
        shard.node().executors().workers().execute(() -> askMembers(answered));
        return true;
    }

    /** Completes a future when half of the other members have answered, or all calls have ended. Later answers count too. */
    private void askMembers(CompletableFuture<Void> answered) {
        List<Peer> others = shard.group().peers().stream()
                .filter(peer -> peer.role().holdsData()
                        && !peer.id().equals(shard.node().self()))
                .toList();
        AtomicInteger missing = new AtomicInteger((others.size() + 1) / 2);
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (Peer peer : others) {
            calls.add(shard.node()
                    .peers()
                    .idleTime(peer, shard.descriptor().groupId())
                    .thenAccept(reading -> {
                        idle.offer(reading);
                        attemptsLeft.set(0);
                        if (missing.decrementAndGet() == 0) {
                            answered.complete(null);
                        }
                    }));
        }
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> answered.complete(null));
    }

    /** Returns the records of a batch, after a reading of the wall clock if the application needs a new one. */
    List<LogRecord> withWallClock(List<LogRecord> records, long nowMillis) {
        StateFacts facts = shard.state().facts();
        if (!shard.state().application().usesWallClock()
                || facts.versions().featureLevel() < VersionSupport.OWNERSHIP
                || facts.standing().standby()) {
            return records;
        }
        long wall = shard.node().wallClock().millis();
        long offset = wall - Math.max(nowMillis, shard.state().clusterTimeMillis());
        OptionalLong logged = shard.state().facts().wallClockOffsetMillis();
        if (logged.isPresent() && Math.abs(offset - logged.getAsLong()) <= WALL_TOLERANCE_MILLIS
                || records.stream().noneMatch(record -> record.kind() == EntryKind.USER)) {
            return records;
        }
        List<LogRecord> all = new ArrayList<>(records.size() + 1);
        all.add(StoredWallClock.reading(wall));
        all.addAll(records);
        return all;
    }
}
