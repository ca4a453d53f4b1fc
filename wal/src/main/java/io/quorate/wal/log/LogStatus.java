package io.quorate.wal.log;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A replica's view of its shard; each field is read by itself, so two of them may be a moment apart.
 *
 * @param self this replica
 * @param leader the leader it knows of
 * @param epoch its current term or ballot
 * @param applied last LSN applied here
 * @param appliedIndex consensus index that {@code applied} corresponds to
 * @param committedIndex consensus index known here to be committed, also where this replica lacks the entries
 * @param receivedBytes of a checkpoint that is on its way here; 0 while none is
 * @param peers members by the latest configuration known here
 * @param versions by which entries are applied here now
 * @param health empty if in order, else what is wrong
 * @param problemKind the kind of {@code health}, and present exactly if that is
 * @param neededIndex the index that it must apply to have caught up after its start or a checkpoint transfer; otherwise 0
 */
@Stable
public record LogStatus(
        PeerId self,
        Optional<PeerId> leader,
        long epoch,
        Lsn applied,
        long appliedIndex,
        long committedIndex,
        long receivedBytes,
        List<Peer> peers,
        LogVersions versions,
        Optional<String> health,
        @Internal Optional<ReplicaProblem.Kind> problemKind,
        long neededIndex) {
    /** Who is behind by more consensus entries has not caught up. Some batches: a follower under load is behind by that all the time. */
    public static final long MAX_LAG_ENTRIES = 1000;

    public LogStatus {
        Objects.requireNonNull(self, "self");
        Objects.requireNonNull(applied, "applied");
        Objects.requireNonNull(versions, "versions");
        peers = List.copyOf(peers);
        if (health.isPresent() != problemKind.isPresent()) {
            throw new IllegalArgumentException("problem " + health + " of kind " + problemKind);
        }
    }

    /** Returns what is wrong with the replica, with its kind. */
    @Internal
    public Optional<ReplicaProblem> problem() {
        return health.map(text -> new ReplicaProblem(problemKind.orElseThrow(), text));
    }

    /** Whether this replica leads, as far as it knows itself. */
    public boolean leads() {
        return leader.filter(self::equals).isPresent();
    }
}
