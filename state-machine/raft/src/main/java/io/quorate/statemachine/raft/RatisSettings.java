package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.replication.PromptAppenders;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.topology.api.Stable;
import io.quorate.wal.resource.HeapShares;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.ratis.conf.RaftProperties;

/**
 * The settings of Ratis that matter, checked against each other, with presets. Everything that is not named here is fixed to
 * what the guarantees need: fsync before acknowledging, snapshots by chunks, purge only behind a checkpoint, log metadata
 * off (safe since apply futures never fail).
 *
 * @param electionTimeoutMin a follower that hears nothing for this long campaigns; a heartbeat is due at half of it, or after
 *     75 ms with the default timeouts
 * @param electionTimeoutMax upper bound of the random part; above the minimum
 * @param segmentBytes size of a Raft log segment; as much heap, too, since Ratis keeps the entries of the newest one of each shard.
 *     The default sizes of segment and cache shrink in proportion to a heap below 3 GiB
 * @param writeBufferBytes direct memory of a shard's log writer; above {@code appenderBytes}
 * @param appenderBytes largest Raft entry and largest message to a follower; above the largest batch by {@value #ENTRY_OVERHEAD_BYTES}
 * @param cachedSegmentBytes heap of a shard for recent entries
 * @param keptEntries Raft entries kept behind the last checkpoint, for readers of the log and so that a follower that was away for
 *     a moment needs no snapshot; eight times as many while a follower lacks them. With the entries and bytes of a preset, more stay
 *     for an absent member, and fewer stay if the indexes of all logs of the node exceed an eighth of the heap
 * @param keptBytes the same in bytes; whatever is less
 * @param batches limits of the write path
 * @param sendDelay followers behind the fastest majority are sent entries at most once within it, and word of a commit waits for as long
 *     for an entry that takes it along. As much is added to an append when a follower of that majority stalls. From zero, which sends all at
 *     once, to a quarter of {@code electionTimeoutMin}
 * @param frames whether busy streams move from gRPC to plain frames on the same port, where both ends can
 * @param transfers limits of the checkpoint transfers of all engines
 * @param absenceLogBytes see {@link #withAbsenceLog}; empty for the default
 */
@Stable
public record RatisSettings(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        int segmentBytes,
        int writeBufferBytes,
        int appenderBytes,
        int cachedSegmentBytes,
        int keptEntries,
        long keptBytes,
        BatchLimits batches,
        Duration sendDelay,
        boolean frames,
        TransferLimits transfers,
        OptionalLong absenceLogBytes) {
    /**
     * Room in a Raft entry around the records of a batch: our header ({@link io.quorate.wal.log.EntryBatch#HEADER_BYTES}), Ratis'
     * own fields, the frame in its log, and {@link WriteLimits#SHIPPING_BYTES}. Ratis deposes a leader for one byte too few.
     */
    static final int ENTRY_OVERHEAD_BYTES = 1024 + WriteLimits.SHIPPING_BYTES;

    /** An fsync that changes a file's length must also write the file system's journal. Larger steps delay the fsync that takes them. */
    private static final int MAX_PREALLOCATED_BYTES = 256 << 10;

    private static final Duration SEND_DELAY = Duration.ofMillis(10);

    private static final Duration DEFAULT_TIMEOUT_MIN = Duration.ofMillis(1500);
    private static final Duration DEFAULT_TIMEOUT_MAX = Duration.ofSeconds(2);

    /** Nodes of earlier releases have this as their default election timeout, so heartbeats must not become rarer. */
    private static final Duration DEFAULT_PACE = Duration.ofMillis(150);

    private static final Duration DEFAULT_OVERDUE = Duration.ofMillis(400);

    public RatisSettings {
        Objects.requireNonNull(transfers, "transfers");
        if (absenceLogBytes.orElse(0) < 0) {
            throw new IllegalArgumentException(
                    "the log for an absent member is negative: " + absenceLogBytes.getAsLong());
        }
        if (electionTimeoutMin.toMillis() < 50 || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0) {
            throw new IllegalArgumentException("election timeout of " + electionTimeoutMin + " to " + electionTimeoutMax
                    + ": the minimum must be 50 ms or more, and the maximum above it");
        }
        if (sendDelay.isNegative() || sendDelay.compareTo(electionTimeoutMin.dividedBy(4)) > 0) {
            throw new IllegalArgumentException("a send delay of " + sendDelay.toMillis() + " ms is not between 0 and "
                    + electionTimeoutMin.toMillis() / 4 + " ms, a quarter of the election timeout");
        }
        if (writeBufferBytes < appenderBytes + 8 || segmentBytes < appenderBytes) {
            throw new IllegalArgumentException("a write buffer of " + writeBufferBytes + " and a segment of "
                    + segmentBytes + " bytes must hold an entry of " + appenderBytes);
        }
        if (batches.maxBatchBytes() > appenderBytes - ENTRY_OVERHEAD_BYTES) {
            throw new IllegalArgumentException(
                    "a batch of " + batches.maxBatchBytes() + " bytes and " + ENTRY_OVERHEAD_BYTES
                            + " of overhead do not fit an entry of " + appenderBytes
                            + "; Ratis' leader would step down on it");
        }
    }

    /** Creates settings with {@link #frames} on. */
    public RatisSettings(
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            int segmentBytes,
            int writeBufferBytes,
            int appenderBytes,
            int cachedSegmentBytes,
            int keptEntries,
            long keptBytes,
            BatchLimits batches,
            Duration sendDelay) {
        this(
                electionTimeoutMin,
                electionTimeoutMax,
                segmentBytes,
                writeBufferBytes,
                appenderBytes,
                cachedSegmentBytes,
                keptEntries,
                keptBytes,
                batches,
                sendDelay,
                true,
                TransferLimits.DEFAULT,
                OptionalLong.empty());
    }

    /**
     * Few shards on machines of one network. A leader that pauses for a second stays, and one that is silent for two is replaced. One
     * whose process ends is replaced at once, because its connections break.
     */
    public static RatisSettings lan() {
        return new RatisSettings(
                DEFAULT_TIMEOUT_MIN,
                DEFAULT_TIMEOUT_MAX,
                32 << 20,
                5 << 20,
                4 << 20,
                48 << 20,
                10_000,
                64L << 20,
                BatchLimits.DEFAULT,
                SEND_DELAY);
    }

    /**
     * Hundreds of shards in one process: small buffers, and a leader that falls silent is missed after one to two seconds. With half of that
     * they elected one another's leaders away where nodes stood in line for their processors. One whose process ends is succeeded as
     * fast as elsewhere: its connections break.
     */
    public static RatisSettings manyShards() {
        return new RatisSettings(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                1 << 20,
                1200 << 10,
                1 << 20,
                1 << 20,
                1000,
                4L << 20,
                new BatchLimits(512 << 10, 512 << 10, 1024, 2, 4096, 4 << 20),
                SEND_DELAY);
    }

    /**
     * How often deadlines are looked at: rarely where failover may take a second anyway, since it costs something for each shard, idle or
     * not.
     */
    long tickMillis() {
        return pace().toMillis() < 1000 ? 10 : 100;
    }

    /**
     * Returns the time from which heartbeats, retries and the first election after a start are derived. The default timeouts are long only
     * to outlast pauses, so they do not slow these down. Other timeouts set the pace themselves.
     */
    Duration pace() {
        return hasDefaultTimeouts() ? DEFAULT_PACE : electionTimeoutMin;
    }

    /** Followers hear a leader last at different times, and the first to time out must not be refused for that difference. */
    Duration trust() {
        return hasDefaultTimeouts() ? electionTimeoutMin.minus(DEFAULT_PACE) : electionTimeoutMin;
    }

    /** Returns how long to wait for a running peer where no election depends on it. */
    Duration late() {
        return hasDefaultTimeouts() ? DEFAULT_PACE.multipliedBy(2) : electionTimeoutMax;
    }

    /** Returns the silence after which a follower asks its leader whether it still leads: two periods of the shared heartbeats. */
    Duration overdue() {
        return hasDefaultTimeouts() ? DEFAULT_OVERDUE : electionTimeoutMax;
    }

    boolean hasDefaultTimeouts() {
        return electionTimeoutMin.equals(DEFAULT_TIMEOUT_MIN) && electionTimeoutMax.equals(DEFAULT_TIMEOUT_MAX);
    }

    /** For a member that was just let in to hear its leader, a few heartbeats, and for one on a busy machine to answer. */
    Duration startPatience() {
        return Duration.ofMillis(Math.max(10_000, 3 * electionTimeoutMin.toMillis()));
    }

    /** The same with other election timeouts: longer where machines are overloaded, at the price of a slower failover. */
    public RatisSettings withElectionTimeout(Duration min, Duration max) {
        return with(min, max, batches, sendDelay, frames, transfers, absenceLogBytes);
    }

    /** The same with other limits of the write path. */
    public RatisSettings withBatches(BatchLimits limits) {
        return with(electionTimeoutMin, electionTimeoutMax, limits, sendDelay, frames, transfers, absenceLogBytes);
    }

    /** The same with another {@link #sendDelay}. */
    public RatisSettings withSendDelay(Duration delay) {
        return with(electionTimeoutMin, electionTimeoutMax, batches, delay, frames, transfers, absenceLogBytes);
    }

    /** Returns these settings with {@link #frames} on or off. */
    public RatisSettings withFrames(boolean enabled) {
        return with(electionTimeoutMin, electionTimeoutMax, batches, sendDelay, enabled, transfers, absenceLogBytes);
    }

    /**
     * Returns these settings with a limit of the log that a Raft or Paxos replica keeps for an absent member, in place of the size of its
     * checkpoint. The node keeps less if its disk or heap is short. With 0, only {@link #keptEntries} and {@link #keptBytes} stay.
     */
    public RatisSettings withAbsenceLog(long bytes) {
        return with(
                electionTimeoutMin, electionTimeoutMax, batches, sendDelay, frames, transfers, OptionalLong.of(bytes));
    }

    /** Returns these settings with other limits of checkpoint transfers. */
    public RatisSettings withTransfers(TransferLimits limits) {
        return with(electionTimeoutMin, electionTimeoutMax, batches, sendDelay, frames, limits, absenceLogBytes);
    }

    /**
     * How long a leader leaves a follower alone after an error: about until the next heartbeat is due, and half a second at most.
     */
    private String retryPolicy() {
        long heartbeatMillis = Math.min(500, pace().toMillis() / 4);
        return Math.max(10, heartbeatMillis - 40) + "ms,10, " + Math.max(100, heartbeatMillis) + "ms,1000000";
    }

    /**
     * Returns these settings with the default log cache scaled to the heap. Ratis keeps each shard's open segment and its cache in the
     * heap, so a client could otherwise fill a small one by writing to a few shards. Other sizes than the default are kept.
     */
    RatisSettings fittedTo(HeapShares heap) {
        RatisSettings defaults = lan();
        if (segmentBytes != defaults.segmentBytes || cachedSegmentBytes != defaults.cachedSegmentBytes) {
            return this;
        }
        int fitted = (int) Math.min(segmentBytes, Math.max(appenderBytes, heap.bytesOf(HeapShares.Share.RAFT_SEGMENT)));
        return new RatisSettings(
                electionTimeoutMin,
                electionTimeoutMax,
                fitted,
                writeBufferBytes,
                appenderBytes,
                fitted + fitted / 2,
                keptEntries,
                keptBytes,
                batches,
                sendDelay,
                frames,
                transfers,
                absenceLogBytes);
    }

    RaftProperties toProperties(Path storage) {
        RaftProperties p = new RaftProperties() {
            /** Ratis would split the path at commas and substitute variables in it. */
            @Override
            public List<File> getFiles(String name, List<File> otherwise) {
                return name.equals("raft.server.storage.dir")
                        ? List.of(storage.toFile())
                        : super.getFiles(name, otherwise);
            }
        };
        p.set("raft.rpc.type", PromptAppenders.class.getName());
        p.set("raft.server.storage.dir", storage.toString());
        p.set("raft.server.rpc.timeout.min", electionTimeoutMin.toMillis() + "ms");
        p.set("raft.server.rpc.timeout.max", electionTimeoutMax.toMillis() + "ms");
        p.set("raft.server.rpc.first-election.timeout.min", Math.min(2000, pace().toMillis()) + "ms");
        p.set("raft.server.rpc.first-election.timeout.max", Math.min(3000, late().toMillis()) + "ms");
        // A leader would step down after a pause of this length. PauseAwareTimeouts restores the other meaning of the
        // key.
        p.set("raft.server.leaderelection.leader.step-down.wait-time", "36500d");
        p.set("raft.server.log.append-entries.compose.enabled", "false");
        p.set("raft.server.log.log-metadata.enabled", "false");
        p.set("raft.server.log.preallocated.size", Math.min(MAX_PREALLOCATED_BYTES, segmentBytes / 16) + "");
        p.set("raft.server.log.read.lock.enabled", "false");
        p.set("raft.server.log.segment.size.max", segmentBytes + "");
        p.set("raft.server.log.segment.cache.num.max", "2");
        p.set("raft.server.log.segment.cache.size.max", cachedSegmentBytes + "");
        p.set("raft.server.log.write.buffer.size", writeBufferBytes + "");
        p.set("raft.server.log.appender.buffer.byte-limit", appenderBytes + "");
        p.set("raft.server.log.appender.wait-time.min", "0ms");
        p.set("raft.server.log.appender.install.snapshot.enabled", "true");
        p.set(
                "raft.server.log.appender.snapshot.chunk.size.max",
                transfers.newBudget().chunkBytes() + "");
        p.set("raft.server.log.purge.upto.snapshot.index", "true");
        p.set("raft.server.log.purge.gap", "1");
        p.set("raft.server.log.corruption.policy", "EXCEPTION");
        p.set("raft.server.log.appender.retry.policy", retryPolicy());
        p.set("raft.server.threadpool.server.cached", "false");
        p.set("raft.server.threadpool.server.size", "4");
        // Ratis would close the server for good after a pause of a minute, in a process that lives on: a suspended
        // machine would be
        // lost when it wakes. No guarantee rests on it, since none rests on a clock: who paused finds a later term and
        // follows.
        p.set("raft.server.close.threshold", "36500d");
        p.set("raft.server.snapshot.auto.trigger.enabled", "false");
        p.set("raft.server.snapshot.trigger-when-stop.enabled", "false");
        p.set("raft.server.retrycache.expirytime", "5s");
        p.set("raft.server.staging.timeout", "60s");
        p.set("raft.server.rpc.request.timeout", "3s");
        p.set("raft.grpc.server.leader.outstanding.appends.max", "16");
        p.set("raft.grpc.flow.control.window", "4MB");
        return p;
    }

    /** Adds what only groups may read. The server would take it as the period of its pause monitor, which only logs. */
    void addForGroups(RaftProperties properties) {
        if (hasDefaultTimeouts()) {
            // A follower that wakes this late was paused, and does not campaign in that round.
            properties.set("raft.server.sleep.deviation.threshold", "100ms");
        }
    }

    private RatisSettings with(
            Duration electionTimeoutMin,
            Duration electionTimeoutMax,
            BatchLimits batches,
            Duration sendDelay,
            boolean frames,
            TransferLimits transfers,
            OptionalLong absenceLogBytes) {
        return new RatisSettings(
                electionTimeoutMin,
                electionTimeoutMax,
                segmentBytes,
                writeBufferBytes,
                appenderBytes,
                cachedSegmentBytes,
                keptEntries,
                keptBytes,
                batches,
                sendDelay,
                frames,
                transfers,
                absenceLogBytes);
    }
}
