package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.statemachine.store.apply.SkipRefusedException;
import io.quorate.statemachine.store.health.HaltedEntry;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Holds and skips single entries of a host's replicas, for an operator. Thread-safe. */
public final class HostedEntries {
    private final ShardLives lives;

    HostedEntries(ShardLives lives) {
        this.lives = lives;
    }

    /**
     * Promises durably that this replica does nothing with an entry until {@link #settle}.
     *
     * @return the entry at which its application halted it, if any
     * @throws SkipRefusedException if the entry may have been applied here, or the shard is not served here
     */
    public Optional<HaltedEntry> hold(UUID group, Lsn lsn, int attempt) throws IOException {
        return lives.holdEntry(group, lsn, attempt);
    }

    /** Returns the entry at which a replica is halted by its application or by a hold. */
    public Optional<HaltedEntry> halted(UUID group) {
        return lives.served().find(group).flatMap(hosted -> hosted.skips().parked());
    }

    /** Returns what a replica was told about single entries; nothing if it is not served. */
    public Collection<SkipMark> marks(UUID group) {
        return lives.served().find(group).map(hosted -> hosted.skips().marks()).orElse(List.of());
    }

    /**
     * Stores the decision on an entry, and lets a replica that was halted at it continue; may be repeated.
     *
     * @throws SkipRefusedException if the entry was applied here although it is to be skipped; the replica is halted permanently
     */
    public void settle(UUID group, SkipMark mark) throws IOException {
        lives.settleEntry(group, mark);
    }
}
