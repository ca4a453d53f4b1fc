package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.Optional;

/** The log that waits for an archive, against {@link ArchiveTarget#maxBacklogBytes}. Thread-safe. */
final class ArchiveBacklog {
    private final SlotSource source;
    private final long maxBytes;
    private volatile Lsn firstWaiting = Lsn.ZERO;

    ArchiveBacklog(SlotSource source, long maxBytes) {
        this.source = source;
        this.maxBytes = maxBytes;
    }

    /** Before an entry only changes of slots are missing. They wait for the next append, and so must not keep that out. */
    void beginsAt(Lsn first) {
        firstWaiting = first;
    }

    private long bytes() {
        long held = source.shard().slots().stream()
                .filter(status -> status.slot().name().equals(source.slot()))
                .mapToLong(SlotStatus::heldBytes)
                .sum();
        return Math.min(held, source.shard().shipping().keptBytes(firstWaiting));
    }

    /** Whether it is to be written without waiting for more, so that an archive that keeps up refuses nothing. */
    boolean isUrgent() {
        return maxBytes > 0 && bytes() > maxBytes / 2;
    }

    Optional<Rejected> refusal() {
        if (maxBytes == 0 || bytes() <= maxBytes) {
            return Optional.empty();
        }
        return Optional.of(
                new Rejected(
                        RejectReason.ARCHIVE_BEHIND,
                        "more than " + maxBytes + " bytes of log wait for " + source.name()
                                + "; appends go on once they are archived (see 'quorate standby list'), or that slot is paused"));
    }
}
