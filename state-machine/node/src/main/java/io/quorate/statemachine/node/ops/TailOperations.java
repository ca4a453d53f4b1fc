package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.node.ops.NodeOperations.await;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.OldestRelease;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Reading a replica's log or state by LSN, over the network. Blocking. */
public final class TailOperations {
    static final long MAX_WAIT_MILLIS = 10_000;

    private TailOperations() {}

    /** Returns at most 1 MiB of payloads. */
    static LogOps.Slice tail(ManagedShard shard, LogOps.Tail request) {
        return tail(shard, request, SliceLimits.DEFAULT.maxBytes());
    }

    static LogOps.Slice tail(ManagedShard shard, LogOps.Tail request, int maxBytes) {
        OldestRelease.refusalOfReader(request.featureLevel()).ifPresent(why -> {
            throw new AdminException(AdminError.UNSUPPORTED, why);
        });
        SliceLimits limits = DescriptorJson.parse(
                () -> new SliceLimits(request.maxEntries().orElse(SliceLimits.DEFAULT.maxEntries()), maxBytes));
        long wait = Math.max(0, Math.min(MAX_WAIT_MILLIS, request.waitMillis()));
        LogSlice slice;
        try {
            slice = shard.tail(request.from(), limits, Duration.ofMillis(wait)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof LogTruncatedException truncated) {
                throw new AdminException("TRUNCATED", truncated.getMessage(), e);
            }
            if (e.getCause() instanceof ReadUnavailableException unavailable) {
                throw new AdminException("NOT_LEADER", unavailable.getMessage(), e);
            }
            throw e;
        } catch (IllegalArgumentException e) {
            throw new AdminException("INVALID", e.getMessage(), e);
        }
        return new LogOps.Slice(
                slice.next(),
                slice.entries().stream()
                        .map(it -> new LogOps.Entry(
                                it.lsn(),
                                it.epoch(),
                                it.timestampMillis(),
                                it.record().forLevel(request.featureLevel()).encoded()))
                        .toList());
    }

    /**
     * What {@link #tail} answered.
     *
     * @throws AdminException if it is no such answer
     */
    public static LogSlice read(LogOps.Slice answer) {
        return DescriptorJson.parse(() -> new LogSlice(
                answer.entries().stream()
                        .map(it -> new LogEntry(
                                it.lsn(), it.epoch(), it.timestampMillis(), LogRecord.decode(it.record(), 0)))
                        .toList(),
                answer.next()));
    }

    /** Asks this replica itself, once it has applied an LSN. */
    static LogOps.Answer query(ManagedShard replica, LogOps.Query request, Caller caller, Duration timeout) {
        Bytes query =
                CallerQuery.as(replica.knowsCallers() ? CallerNames.of(caller) : Optional.empty(), request.query());
        ReadConsistency atLeast = new ReadConsistency.Session(request.atLeastLsn());
        QueryResult result = await("query", replica.query(query, atLeast, timeout));
        return new LogOps.Answer(result.applied(), result.value());
    }
}
