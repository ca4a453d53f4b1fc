package io.quorate.wal.log;

/** Classifies the reasons of replacements that releases up to 0.3 stored without a purpose. */
public final class LegacyMessages {
    private LegacyMessages() {}

    /** Returns whether the reason of a replacement says that a rebalance has begun it. */
    public static boolean isRebalance(String reason) {
        return reason.startsWith("a rebalance");
    }

    /** Returns whether the reason of a replacement says that an operator has asked for the rebalance. */
    public static boolean isRequestedRebalance(String reason) {
        return reason.startsWith("a rebalance was requested");
    }
}
