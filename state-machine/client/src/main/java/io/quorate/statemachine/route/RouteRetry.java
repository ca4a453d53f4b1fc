package io.quorate.statemachine.route;

import io.quorate.wal.log.RejectReason;

/** What follows when a shard refuses a request that a route has sent to it. {@link RoutedRequest} carries it out. */
public enum RouteRetry {
    /** The refusal is the answer. */
    NONE,

    /** The route may be outdated. The request is sent again if one read of the route shows another one. */
    IF_CHANGED,

    /** The shard may be handing its keys over. The request waits for the end of that, until its deadline. */
    AFTER_HAND_OVER,

    /** The request's keys belong to several shards, and it repeats no write from before the split that divided them. */
    DIVIDED;

    /**
     * @param reason why the shard refused the request, which had no effect
     * @param onlyAsRepeat true if the request was sent {@link io.quorate.wal.log.LogRecord#ONLY_AS_REPEAT}, because its keys are divided
     */
    public static RouteRetry after(RejectReason reason, boolean onlyAsRepeat) {
        return switch (reason) {
            case STANDBY, UNKNOWN_SHARD -> AFTER_HAND_OVER;
            case WRONG_SHARD -> onlyAsRepeat ? DIVIDED : IF_CHANGED;
            case STALE_EPOCH -> onlyAsRepeat ? DIVIDED : NONE;
            default -> NONE;
        };
    }
}
