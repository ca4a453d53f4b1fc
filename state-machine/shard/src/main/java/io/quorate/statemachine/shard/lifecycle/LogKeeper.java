package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.NodeContext;
import io.quorate.statemachine.store.apply.AbsenceRule;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.health.LogDemand;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.LogProgress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells one replica's {@link KeptLog} how far the other members are, and has the engine compact its log. Followers do this too, because
 * one of them may lead when an absent member returns. Thread-safe, but only {@link HostLogs} starts reviews, one call at a time.
 */
final class LogKeeper implements LogDemand {
    private static final Logger log = LoggerFactory.getLogger(LogKeeper.class);

    /** A member that takes longer counts as absent until the next question, which only keeps more log. */
    private static final long ANSWER_MILLIS = 1000;

    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What the Paxos engine's index takes. That of Raft is much larger, and has a budget of its own. */
    private static final long INDEX_BYTES_PER_ENTRY = 16;

    private static final int SAMPLES = 16;

    private final ReplicaDriver driver;
    private final AppliedState state;
    private final KeptLog kept;
    private final ConsensusGroup group;
    private final NodeContext node;
    private final AtomicBoolean skipped = new AtomicBoolean();

    private volatile long refusedIndex = -1;
    private volatile boolean crowdsHeap;

    /** Stands in for the size of a log that its engine does not measure. */
    private volatile long sampledBytes = -1;

    private CompletableFuture<Void> review = CompletableFuture.completedFuture(null);
    private long reviewDueNanos = System.nanoTime();

    LogKeeper(ReplicaDriver driver, KeptLog kept, ConsensusGroup group, NodeContext node) {
        this.driver = driver;
        this.state = driver.state();
        this.kept = kept;
        this.group = group;
        this.node = node;
    }

    /** Deletes the log that neither readers nor members need. */
    CompletableFuture<Void> compact(Duration timeout) {
        return survey().thenCompose(surveyed -> compactNow(timeout));
    }

    /** Lets later compactions delete all entries so far. It blocks. */
    void releaseAll() {
        group.closeSegment();
        // Ratis deletes only the segments that end before the index.
        kept.releaseUpTo(group.progress().logged() + 1);
    }

    /** Lets later compactions delete all but so many bytes of the entries so far, unless a member lacks them. It blocks. */
    void shortenWindow(long bytes) {
        if (state.descriptor().consensus().equals(Consensus.RAFT) && bytes < ReleasePlan.SEGMENT_BYTES) {
            if (bytes == 0) {
                releaseAll();
            } else {
                group.closeSegment(); // Each Raft group has segments of its own, which can only be deleted whole.
            }
        }
        kept.shortenWindow(bytes);
    }

    /** As {@link KeptLog#windowBytes}. */
    long windowBytes() {
        return kept.windowBytes();
    }

    /** As {@link KeptLog#earlierBytes}. */
    long earlierBytes() {
        return kept.earlierBytes();
    }

    private CompletableFuture<Void> compactNow(Duration timeout) {
        return group.compact(timeout)
                .thenRun(() -> state.lsnIndex().forgetUpTo(group.progress().first() - 1));
    }

    private CompletableFuture<Void> survey() {
        List<Peer> members = group.peers();
        Map<Peer, CompletableFuture<OptionalLong>> asked = new HashMap<>();
        for (Peer member : members) {
            if (!member.id().equals(node.self())) {
                asked.put(member, ask(member));
            }
        }
        Runnable report = () -> {
            Map<Peer, OptionalLong> answers = new HashMap<>();
            asked.forEach((member, answer) -> answers.put(member, answer.join()));
            if (!members.isEmpty()) { // A closed group names none.
                measure();
                long stateBytes = state.checkpoints().newestBytes();
                kept.surveyed(answers, group.status().leads(), group.progress().first(), stateBytes);
            }
        };
        return CompletableFuture.allOf(asked.values().toArray(new CompletableFuture<?>[0]))
                .thenRunAsync(report, node.executors().workers());
    }

    private CompletableFuture<OptionalLong> ask(Peer member) {
        return CompletableFuture.completedFuture(state.descriptor().groupId())
                .thenCompose(id -> node.peers().appliedIndex(member, id))
                .handle((index, silence) -> silence == null ? OptionalLong.of(index) : OptionalLong.empty())
                .completeOnTimeout(OptionalLong.empty(), ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void measure() {
        LogProgress progress = group.progress();
        long earlier = kept.entriesBeforeOpening(progress);
        long logBytes = earlier > 0 ? group.logBytes() : 0;
        if (earlier > 0 && logBytes == 0 && sampledBytes < 0) {
            sampledBytes = sample(progress.first(), earlier);
        }
        kept.measured(progress, logBytes, Math.max(0, sampledBytes));
    }

    /** Returns the mean payload of some evenly spaced entries; -1 if they cannot be read. */
    private long sample(long first, long entries) {
        long count = Math.min(SAMPLES, entries);
        long bytes = 0;
        try {
            for (long i = 0; i < count; i++) {
                bytes += group.read(first + entries * (2 * i + 1) / (2 * count))
                        .map(entry -> entry.payload().length())
                        .orElse(0);
            }
            return bytes / count;
        } catch (IOException e) {
            log.debug("[{}] cannot sample its log", state.descriptor().shard(), e);
            return -1;
        }
    }

    /** Returns true if the replica keeps log only for other members, or has not released it yet. It may wait for the disk. */
    boolean holdsLog() {
        if (!kept.isMeasured() && group.status() != ConsensusGroup.Status.CLOSED) {
            measure();
        }
        return kept.isHolding() && group.status() != ConsensusGroup.Status.CLOSED;
    }

    AbsenceRule.Held<LogKeeper> onDisk() {
        return new AbsenceRule.Held<>(this, kept.heldBytes(), kept.stateBytes());
    }

    AbsenceRule.Held<LogKeeper> onHeap() {
        long entries = kept.heldBytes() > 0
                ? state.checkpointIndex() - group.progress().first()
                : 0;
        return new AbsenceRule.Held<>(this, entries * INDEX_BYTES_PER_ENTRY, kept.stateBytes());
    }

    void giveUp(long nowNanos, String scarce) {
        log.info(
                "[{}/{}] gives up {} MiB of log for absent members and transfers, because {} is short",
                node.self(),
                state.descriptor().shard(),
                kept.heldBytes() >> 20,
                scarce);
        kept.giveUp();
        reviewDueNanos = nowNanos;
    }

    /** Releases the log that is no longer needed. A shard without writes has no checkpoint that would do so. */
    void reviewIfDue(long nowNanos) {
        if (!review.isDone() || nowNanos - reviewDueNanos < 0) {
            return;
        }
        reviewDueNanos = nowNanos + REVIEW_NANOS;
        review = survey().thenCompose(surveyed -> release()).exceptionally(failure -> {
            log.debug("[{}] cannot release its log yet", state.descriptor().shard(), failure);
            return null;
        });
    }

    private CompletableFuture<Void> release() {
        return kept.isOutdated()
                ? compactNow(ShardCheckpoints.PATIENCE).thenRun(() -> skipped.set(kept.isOutdated()))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public long neededAfter(long slowest) {
        return state.isWitness() ? Long.MAX_VALUE : kept.neededAfter(slowest);
    }

    @Override
    public long configuredAfter(long slowest) {
        return kept.configuredAfter(slowest);
    }

    @Override
    public boolean takeSkippedCompaction() {
        return skipped.getAndSet(false);
    }

    @Override
    public long purgeable(long slowest) {
        return driver.purgeable(slowest);
    }

    @Override
    public void purgeRefused(long index) {
        refusedIndex = index;
    }

    @Override
    public void crowdsHeap(boolean crowds) {
        crowdsHeap = crowds;
    }

    @Override
    public boolean isOutOfHeap() {
        return crowdsHeap && state.isWitness() && refusedIndex > state.checkpointIndex();
    }

    /** A witness may hold the only second copy of its entries, so it drops none. Its shard's writes stop instead. */
    @Override
    public Optional<String> problem() {
        if (!state.isWitness()) {
            return state.checkpoints()
                    .setbacks()
                    .problem(() -> group.progress().first(), kept.wasCutForRoom(), System.nanoTime());
        }
        if (refusedIndex <= state.checkpointIndex()) {
            return Optional.empty();
        }
        long entries = state.appliedIndex().value() - state.checkpointIndex();
        return Optional.of("this witness keeps " + entries + " entries for a voter that is down or lags,"
                + " and the indexes of the node's logs exceed their share of the heap;"
                + " start that voter, or run 'quorate peers remove', "
                + (isOutOfHeap() ? "so that writes resume" : "before writes stop"));
    }
}
