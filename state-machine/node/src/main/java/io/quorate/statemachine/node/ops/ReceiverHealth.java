package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.host.ShipProgress;
import io.quorate.statemachine.ship.ArchiveTarget;
import java.time.Duration;
import java.util.Optional;

/** Compares what a slot declares with what its sender has verified. A receiver counts only once it has answered this leader. Pure. */
final class ReceiverHealth {
    private static final Duration MAX_STANDBY_LAG = Duration.ofMinutes(1);

    /** It counts from the end of the archive's flush interval, and allows for writing a large state. */
    private static final Duration MAX_ARCHIVE_LAG = Duration.ofMinutes(10);

    /** A primary calls several times a second, and retries within two. */
    private static final Duration MAX_PRIMARY_SILENCE = Duration.ofSeconds(15);

    private ReceiverHealth() {}

    /** Returns why the standby or the archive of an active slot is not known to receive the log. */
    static Optional<String> problemOf(String target, Optional<ShipProgress> progress) {
        if (progress.isEmpty()) {
            return Optional.of("this leader has not begun to send to it");
        }
        ShipProgress now = progress.get();
        if (now.problem().isPresent()) {
            return now.problem();
        }
        if (now.lag().isEmpty()) {
            return now.lagEntries() == 0
                    ? Optional.empty()
                    : Optional.of("it has not caught up yet, and lacks " + now.lagEntries() + " entries");
        }
        Duration limit = ArchiveTarget.isOne(target)
                ? ArchiveTarget.parse(target).flush().plus(MAX_ARCHIVE_LAG)
                : MAX_STANDBY_LAG;
        return now.lag()
                .filter(lag -> lag.compareTo(limit) > 0)
                .map(lag -> "it last had all entries " + lag.toSeconds() + " s ago");
    }

    /** Returns a standby's own complaint, which matters if its primary's whole cluster is silent. */
    static Optional<String> problemOfStandby(Optional<Duration> silence) {
        return silence.filter(lasted -> lasted.compareTo(MAX_PRIMARY_SILENCE) > 0)
                .map(lasted -> "this standby has heard nothing from its primary for over "
                        + MAX_PRIMARY_SILENCE.toSeconds() + " s");
    }
}
