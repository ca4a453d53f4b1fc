package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.status.CopyEvidence;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;

/** Compares what a slot declares with what its sender has verified. A receiver counts only once it has caught up with this leader. Pure. */
final class ReceiverHealth {
    static final String STOPPED = "receives nothing: ";

    private static final Duration MAX_STANDBY_LAG = Duration.ofMinutes(1);

    /** It counts from the end of the archive's flush interval, and allows for writing a large state. */
    private static final Duration MAX_ARCHIVE_LAG = Duration.ofMinutes(10);

    /** A primary calls several times a second, and retries within two. */
    private static final Duration MAX_PRIMARY_SILENCE = Duration.ofSeconds(15);

    private ReceiverHealth() {}

    /**
     * Returns why the standby or the archive of an active slot does not count, as the rest of a sentence about it.
     *
     * @param confirmed the slot's position, which the caller reads before the progress
     */
    static Optional<String> problemOf(String target, Lsn confirmed, Optional<ShipProgress> progress) {
        if (progress.isEmpty()) {
            return Optional.of(STOPPED + "this leader has not begun to send to it");
        }
        ShipProgress now = progress.get();
        if (now.problem().isPresent()) {
            return now.problem().map(STOPPED::concat);
        }
        CopyEvidence evidence = now.lag()
                .or(() -> Optional.of(Duration.ZERO).filter(any -> now.lagEntries() == 0))
                .map(age -> CopyEvidence.at(now.applied().value(), age))
                .orElse(CopyEvidence.NONE);
        // A standby that was created again is before its slot. So is a complete archive, if only changes of slots lie
        // between.
        CopyEvidence.Verdict verdict = ArchiveTarget.isOne(target)
                ? evidence.against(1, ArchiveTarget.parse(target).flush().plus(MAX_ARCHIVE_LAG))
                : evidence.against(confirmed.value(), MAX_STANDBY_LAG);
        return switch (verdict) {
            case PROVEN -> Optional.empty();
            case INCOMPLETE ->
                Optional.of("has not caught up yet: it has " + now.applied().value() + " of "
                        + (now.applied().value() + now.lagEntries()) + " entries, and this leader has sent it "
                        + (now.sentBytes() >> 20) + " MiB");
            case OUTDATED ->
                Optional.of(
                        STOPPED + "it last had all entries " + evidence.age().toSeconds() + " s ago");
        };
    }

    /** Returns a standby's own complaint, which matters if its primary's whole cluster is silent. */
    static Optional<String> problemOfStandby(Optional<Duration> silence) {
        return silence.filter(lasted -> lasted.compareTo(MAX_PRIMARY_SILENCE) > 0)
                .map(lasted -> "this standby has heard nothing from its primary for over "
                        + MAX_PRIMARY_SILENCE.toSeconds() + " s");
    }
}
