package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.statemachine.store.replica.StoredVersionSteps;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotNeed;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a replica's state says of itself and its log, at one position. It is published after each batch of the store, before the applied
 * index and LSN advance. Each component comes from the method of its name in {@link ReplicaStateMachine}.
 *
 * @param versions by which entries are applied
 * @param slots replication slots
 * @param slotNeed what these need of the log
 * @param objects striped objects
 * @param standing whether the log follows another one
 * @param openSessions number of writer sessions
 * @param followed the last entry that came from a primary
 * @param numbering of all entries up to the position
 * @param exhaustedSessionLimit always empty on a standby
 * @param versionSteps empty until the state is open
 */
public record StateFacts(
        LogVersions versions,
        List<Slot> slots,
        Optional<SlotNeed> slotNeed,
        Listing objects,
        Standing standing,
        int openSessions,
        Followed followed,
        StoredTimers.Summary timers,
        long idempotencyBytes,
        long idempotencyLifetimeMillis,
        boolean hasDroppedIdempotencyKeys,
        OptionalLong oldestKeyMillisIfFull,
        OptionalLong wallClockOffsetMillis,
        OptionalLong wallClockMillis,
        Numbering numbering,
        OwnedKeys ownedKeys,
        MigrationStage migration,
        Optional<String> exhaustedSessionLimit,
        Optional<StoredVersionSteps> versionSteps) {
    /** An entry whose checksum is stored with the state, and so is known when the log no longer has it; 0 if it is not known. */
    public record Followed(Lsn lsn, int checksum) {
        static Followed of(ReplicaStateMachine replica) {
            List<LogLife> lives = replica.standing().history().lives();
            Lsn lsn = replica.isStandby() || lives.isEmpty()
                    ? replica.position().lsn()
                    : lives.get(lives.size() - 1).after();
            return new Followed(lsn, replica.lastFollowedChecksum());
        }
    }

    static StateFacts of(ReplicaStateMachine replica) {
        return new StateFacts(
                replica.versions(),
                replica.slots(),
                replica.slotNeed(),
                replica.objects(),
                replica.standing(),
                replica.openSessions(),
                Followed.of(replica),
                replica.timers(),
                replica.idempotencyBytes(),
                replica.idempotencyLifetimeMillis(),
                replica.hasDroppedIdempotencyKeys(),
                replica.oldestKeyMillisIfFull(),
                replica.wallClockOffsetMillis(),
                replica.wallClockMillis(),
                replica.numbering(),
                replica.ownedKeys(),
                replica.migration(),
                replica.standing().standby() ? Optional.empty() : replica.exhaustedSessionLimit(),
                Optional.of(replica.versionSteps()));
    }

    /** Returns true if the same rows give each query the same answer under both facts. */
    boolean answersAs(StateFacts other) {
        return versions.equals(other.versions) && standing.equals(other.standing) && ownedKeys.equals(other.ownedKeys);
    }

    /** While nothing is open yet. */
    static StateFacts before(LogBeginning beginning) {
        Standing standing = new Standing(beginning.standby(), false, LogHistory.NONE, Optional.empty());
        return new StateFacts(
                beginning.versions(),
                List.of(),
                Optional.empty(),
                Listing.EMPTY,
                standing,
                0,
                new Followed(Lsn.ZERO, 0),
                StoredTimers.Summary.NONE,
                0,
                IdempotencyLifetime.DEFAULT.toMillis(),
                false,
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Numbering.FIRST,
                OwnedKeys.ALL,
                MigrationStage.DONE,
                Optional.empty(),
                Optional.empty());
    }
}
