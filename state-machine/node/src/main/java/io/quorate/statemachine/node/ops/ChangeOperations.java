package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** Gives a watcher the entries that took effect. One replica checks the position, reads the log and looks up the outcomes. Blocking. */
final class ChangeOperations {
    private static final int PAGE_BYTES = 256 << 10;
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(2);

    private ChangeOperations() {}

    static LogOps.Changes answer(HostedShard shard, LogOps.Watch request) {
        UUID group = shard.descriptor().groupId();
        boolean standby = shard.shipping().standing().standby();
        boolean continues = request.group().equals(Optional.of(group))
                && request.after().compareTo(shard.status().applied()) <= 0;
        if (!continues || request.waitMillis() == 0 && !standby) {
            Lsn end = confirmedEnd(shard);
            if (request.group().isEmpty()) {
                Lsn start = slotPosition(shard, request).orElse(end);
                return new LogOps.Changes(group, new LogOps.Slice(start.next(), List.of()));
            }
            requireOwnPosition(request, group, end);
        }
        slotPosition(shard, request);
        Lsn from = request.after().next();
        if (request.waitMillis() > 0 && !standby) {
            // Waiting in the tail would take one of the few permits that standbys and archives need too.
            shard.readBarrier(
                            new ReadConsistency.Session(from),
                            Duration.ofMillis(Math.min(request.waitMillis(), TailOperations.MAX_WAIT_MILLIS)))
                    .exceptionally(nothingNew -> from)
                    .join();
        }
        LogOps.Tail tail =
                new LogOps.Tail(request.shard(), from, Optional.empty(), 0, VersionSupport.FEATURE_LEVELS.newest());
        LogOps.Slice slice = TailOperations.tail(shard, tail, PAGE_BYTES);
        if (!slice.next().equals(from)) {
            return new LogOps.Changes(group, effective(shard, request, slice));
        }
        if (standby || request.waitMillis() > 0 && !shard.shipping().standing().standby()) {
            confirmedEnd(shard); // A replica that is cut off or demoted must not look like an idle one.
        }
        return new LogOps.Changes(group, slice);
    }

    private static void requireOwnPosition(LogOps.Watch request, UUID group, Lsn end) {
        if (!request.group().equals(Optional.of(group))) {
            throw new AdminException(
                    "SHARD_REPLACED",
                    "the position is of another shard, or shard " + request.shard()
                            + " was created again, restored or recovered since; watch without a position, and read the state again");
        }
        if (request.after().compareTo(end) > 0) {
            throw new AdminException(
                    "POSITION_GONE",
                    "the position is at LSN " + request.after() + ", but shard " + request.shard() + " ends at " + end);
        }
    }

    /** Fails unless the request's slot is active. */
    private static Optional<Lsn> slotPosition(HostedShard shard, LogOps.Watch request) {
        return request.slot()
                .map(slot -> new Lsn(OutcomeOperations.requireActive(SlotOperations.list(shard), request.shard(), slot)
                        .confirmed()));
    }

    private static LogOps.Slice effective(HostedShard shard, LogOps.Watch request, LogOps.Slice slice) {
        if (slice.entries().isEmpty()) {
            return slice;
        }
        Lsn first = slice.entries().get(0).lsn();
        Lsn last = slice.entries().get(slice.entries().size() - 1).lsn();
        LogOps.Outcomes outcomes =
                OutcomeOperations.answer(shard, new LogOps.Range(request.shard(), first, last, request.slot()));
        if (outcomes.knownFrom().compareTo(first) > 0) {
            throw new AdminException("TRUNCATED", "this replica does not know whether entry " + first + " took effect");
        }
        Set<Lsn> failed = Set.copyOf(outcomes.withoutEffect());
        return new LogOps.Slice(
                slice.next(),
                slice.entries().stream()
                        .filter(entry -> !failed.contains(entry.lsn()))
                        .toList());
    }

    /** Waits until this replica has all acknowledged writes, and returns its position. */
    private static Lsn confirmedEnd(HostedShard shard) {
        ShardId id = shard.descriptor().shard();
        if (shard.shipping().standing().succeeded()) {
            throw new AdminException(
                    "SHARD_REPLACED",
                    "shard " + id + " has handed its keys over; watch its successors, and read their state");
        }
        if (shard.shipping().standing().standby()) {
            throw new AdminException(
                    shard.status().leads() ? "STANDBY" : "NOT_LEADER",
                    "shard " + id + " is a standby; watch its primary");
        }
        try {
            return shard.readBarrier(ReadConsistency.LINEARIZABLE, BARRIER_TIMEOUT)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ReadUnavailableException why
                    ? new AdminException("NOT_LEADER", why.getMessage(), e)
                    : e;
        }
    }
}
