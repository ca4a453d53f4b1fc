package io.quorate.wal.ship;

import java.util.Optional;

/**
 * Keeps the last timelines of a log for emergencies. A promotion, a recovery and a restore each take one, and so does the end of a planned
 * demotion, whether it is finished or undone. Pure.
 */
public final class TimelineReserve {
    private static final int RESERVED = 16;

    private TimelineReserve() {}

    /** Returns why a primary must not be demoted on purpose, as words that follow its name. */
    public static Optional<String> objectionToDemotion(LogHistory history) {
        return left(history) > RESERVED
                ? Optional.empty()
                : Optional.of(
                        usage(history)
                                + ", and the rest are kept for a lost primary, a recovery or a restore; copy its data to a new shard");
    }

    /** Returns a warning that follows the shard's name, as soon as planned demotions are refused. */
    public static Optional<String> warning(LogHistory history) {
        return left(history) > RESERVED
                ? Optional.empty()
                : Optional.of(
                        usage(history)
                                + ", so it cannot be switched over, split or demoted; after the last it cannot be promoted, recovered or restored");
    }

    private static int left(LogHistory history) {
        return LogHistory.MOST - history.life();
    }

    private static String usage(LogHistory history) {
        return "has used " + history.life() + " of its " + LogHistory.MOST + " timelines";
    }
}
