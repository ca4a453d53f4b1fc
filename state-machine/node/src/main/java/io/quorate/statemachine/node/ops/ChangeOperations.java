package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Gives a watcher the entries that took effect. One replica checks the position, reads the log and looks up the outcomes. Blocking. */
final class ChangeOperations {
    private static final int PAGE_BYTES = 256 << 10;
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(2);

    private ChangeOperations() {}

    static LogOps.Changes answer(ManagedShard shard, LogOps.Watch request) {
        boolean standby = shard.shipping().standing().standby();
        Lsn applied = shard.status().applied();
        boolean continues = ownPosition(shard, request)
                .filter(after -> after.compareTo(applied) <= 0)
                .isPresent();
        if (!continues || request.waitMillis() == 0 && !standby) {
            Lsn end = confirmedEnd(shard);
            if (request.group().isEmpty()) {
                Lsn start = slotPosition(shard, request).orElse(end);
                return changes(shard, new LogOps.Slice(start.next(), List.of()));
            }
            requireOwnPosition(shard, request, end);
        }
        slotPosition(shard, request);
        Lsn from =
                ownPosition(shard, request).orElseThrow(() -> replaced(request)).next();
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
            return changes(shard, effective(shard, request, slice));
        }
        if (standby || request.waitMillis() > 0 && !shard.shipping().standing().standby()) {
            confirmedEnd(shard); // A replica that is cut off or demoted must not look like an idle one.
        }
        return changes(shard, slice);
    }

    /** Returns the numbering of the entries that the leader has applied. */
    static LogOps.Numbers numbering(ManagedShard shard) {
        VersionOperations.checkLeads(shard);
        return new LogOps.Numbers(shard.shipping().numbering().encode());
    }

    /** A cluster that is built again under its name gives a restored shard the same group, so positions count in revisions. */
    private static LogOps.Changes changes(ManagedShard shard, LogOps.Slice slice) {
        Numbering numbering = shard.shipping().numbering();
        List<LogOps.Entry> entries = slice.entries().stream()
                .map(it -> new LogOps.Entry(
                        new Lsn(numbering.revisionOf(it.lsn())), it.epoch(), it.timestampMillis(), it.record()))
                .toList();
        long last = numbering.revisionOf(new Lsn(slice.next().value() - 1));
        return new LogOps.Changes(
                shard.descriptor().groupId(),
                new LogOps.Slice(new Lsn(last + 1), entries),
                Optional.of(shard.shipping().ownedKeys())
                        .filter(keys -> !keys.isAll() && keys.isByRanges())
                        .map(OwnedKeys::encode));
    }

    /** Returns the LSN of the request's position; empty if that is of another history. */
    private static Optional<Lsn> ownPosition(ManagedShard shard, LogOps.Watch request) {
        return request.group()
                .filter(shard.descriptor().groupId()::equals)
                .flatMap(group ->
                        shard.shipping().numbering().lsnOf(request.after().value()));
    }

    private static AdminException replaced(LogOps.Watch request) {
        return new AdminException(
                AdminError.SHARD_REPLACED,
                "the position is of another shard, or shard " + request.shard()
                        + " was created again, restored or recovered since; watch without a position, and read the state again");
    }

    private static void requireOwnPosition(ManagedShard shard, LogOps.Watch request, Lsn end) {
        if (ownPosition(shard, request).orElseThrow(() -> replaced(request)).compareTo(end) > 0) {
            throw new AdminException(
                    AdminError.POSITION_GONE,
                    "the position is at " + request.after() + ", but shard " + request.shard() + " ends at "
                            + shard.shipping().numbering().revisionOf(end));
        }
    }

    /** Fails unless the request's slot is active. */
    private static Optional<Lsn> slotPosition(ManagedShard shard, LogOps.Watch request) {
        return request.slot()
                .map(slot -> new Lsn(OutcomeOperations.requireActive(SlotOperations.list(shard), request.shard(), slot)
                        .confirmed()));
    }

    private static LogOps.Slice effective(ManagedShard shard, LogOps.Watch request, LogOps.Slice slice) {
        if (slice.entries().isEmpty()) {
            return slice;
        }
        Lsn first = slice.entries().get(0).lsn();
        Lsn last = slice.entries().get(slice.entries().size() - 1).lsn();
        LogOps.Outcomes outcomes =
                OutcomeOperations.answer(shard, new LogOps.Range(request.shard(), first, last, request.slot(), false));
        if (outcomes.knownFrom().compareTo(first) > 0) {
            throw new AdminException(
                    AdminError.TRUNCATED, "this replica does not know whether entry " + first + " took effect");
        }
        Set<Lsn> failed = Set.copyOf(outcomes.withoutEffect());
        return new LogOps.Slice(
                slice.next(),
                slice.entries().stream()
                        .filter(entry -> !failed.contains(entry.lsn()))
                        .toList());
    }

    /** Waits until this replica has all acknowledged writes, and returns its position. */
    private static Lsn confirmedEnd(ManagedShard shard) {
        ShardId id = shard.descriptor().shard();
        if (shard.shipping().standing().succeeded()) {
            throw new AdminException(
                    AdminError.SHARD_REPLACED,
                    "shard " + id + " has handed its keys over; watch its successors, and read their state");
        }
        if (shard.shipping().standing().standby()) {
            throw new AdminException(
                    shard.status().leads() ? AdminError.STANDBY : AdminError.NOT_LEADER,
                    "shard " + id + " is a standby; watch its primary");
        }
        try {
            return shard.readBarrier(ReadConsistency.LINEARIZABLE, BARRIER_TIMEOUT)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ReadUnavailableException why
                    ? new AdminException(AdminError.NOT_LEADER, why.getMessage(), e)
                    : e;
        }
    }
}
