package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.LogCache;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.health.LogDemand;
import io.quorate.wal.engine.ConsensusGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shortens one group's log because its index takes too much heap, and first writes a checkpoint if that is necessary. Thread-safe. */
final class EarlyPurge {
    private static final Logger log = LoggerFactory.getLogger(EarlyPurge.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long RETRY_SECONDS = 10;

    private final ConsensusGroup group;
    private final AppliedState state;
    private final Supplier<CompletableFuture<?>> checkpoint;
    private final Executor threads;
    private final AtomicBoolean busy = new AtomicBoolean();

    EarlyPurge(ConsensusGroup group, AppliedState state, Supplier<CompletableFuture<?>> checkpoint, Executor threads) {
        this.group = group;
        this.state = state;
        this.checkpoint = checkpoint;
        this.threads = threads;
    }

    private static LogDemand demand(LogCache cache) {
        RaftContext.Source machine = (RaftContext.Source) cache.division().getStateMachine();
        return machine.context().health().logDemand();
    }

    /** Returns the index that every member has committed; -1 while that of one is unknown. */
    private static long slowest(LogCache cache) {
        Collection<CommitInfoProto> known = cache.division().getCommitInfos();
        RaftConfiguration members = cache.division().getRaftConf();
        int observers = members.getAllPeers(RaftPeerRole.LISTENER).size();
        return known.size() < members.getAllPeers(RaftPeerRole.FOLLOWER).size() + observers
                ? -1
                : known.stream()
                        .mapToLong(CommitInfoProto::getCommitIndex)
                        .min()
                        .orElse(-1);
    }

    /** Returns how many entries of the log an absent or lagging member can use. Never blocks. */
    long lackedEntries(LogCache cache) {
        long applied = state.appliedIndex().value();
        long neededAfter = Math.min(applied, demand(cache).neededAfter(slowest(cache)));
        return Math.min(cache.entries(), applied - neededAfter);
    }

    /** As {@link LogDemand#crowdsHeap}. */
    void crowdsHeap(LogCache cache, boolean crowds) {
        demand(cache).crowdsHeap(crowds);
    }

    /** Ratis ignores a compaction if nothing was applied since its newest checkpoint. This purges the log instead. Never blocks. */
    void repeatSkippedCompaction(LogCache cache) {
        if (demand(cache).takeSkippedCompaction()) {
            Runnable purge = () -> {
                cache.purge(demand(cache).purgeable(slowest(cache)));
                state.lsnIndex().forgetUpTo(group.progress().first() - 1);
            };
            CompletableFuture.runAsync(purge, threads).exceptionally(failure -> {
                log.warn("[{}] cannot purge the log", state.descriptor().shard(), failure);
                return null;
            });
        }
    }

    /**
     * Begins a purge, unless one is running or has failed lately. Never blocks.
     *
     * @param forAbsent how many of the last applied entries must stay for absent members, in addition to {@code keptEntries}
     * @param keepForTransfers whether the entries after a checkpoint that another member receives must stay
     */
    void begin(LogCache cache, long keptEntries, long forAbsent, boolean keepForTransfers) {
        long limit = keepForTransfers ? state.checkpoints().oldestSentIndex().orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
        limit = Math.min(limit, state.appliedIndex().value() - forAbsent);
        limit = Math.min(limit, demand(cache).configuredAfter(slowest(cache)));
        long index = cache.purgeIndex(keptEntries + forAbsent, limit);
        if (index < 0 || !busy.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture.completedFuture(index)
                .thenComposeAsync(upTo -> purge(cache, upTo), threads)
                .whenComplete((purged, failure) -> {
                    if (failure != null && !cache.isClosed()) {
                        log.warn(
                                "[{}] cannot purge the log to free heap: {}",
                                state.descriptor().shard(),
                                failure.toString());
                    }
                    if (failure == null && purged) {
                        busy.set(false);
                    } else {
                        CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS, Runnable::run)
                                .execute(() -> busy.set(false));
                    }
                });
    }

    /** The log stays while it may be needed to replace a damaged checkpoint. */
    private CompletableFuture<Boolean> purge(LogCache cache, long index) {
        CheckpointStorage.Checks checks = state.checkpoints().checks();
        if (checks.keepsFallback()) {
            return CompletableFuture.completedFuture(false);
        }
        // Both calls also arrange for the files to be freed outside the log's thread.
        CompletableFuture<?> covered = index <= cache.checkpointIndex() ? group.compact(TIMEOUT) : checkpoint.get();
        return covered.thenApplyAsync(
                done -> {
                    if (!checks.keepsFallback()) {
                        cache.purge(index);
                    }
                    long purged = group.progress().first() - 1;
                    state.lsnIndex().forgetUpTo(purged);
                    if (purged < index) {
                        demand(cache).purgeRefused(index);
                    }
                    return purged >= index;
                },
                threads);
    }
}
