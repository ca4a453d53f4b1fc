package io.quorate.statemachine.shard.standby;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.shard.write.VersionAgreement;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Appends the entry that promotes a standby. From feature level 10 on, it has this node's clock for the {@link Numbering}. Thread-safe. */
record StampedPromotion(ShardContext shard, ShardAppends appends) {
    /** Promotes a log that may lack entries of its predecessor. */
    CompletableFuture<AppendOutcome> promote(boolean restored, boolean besides, Duration timeout) {
        if (hasLevel() || !shard.leads()) {
            return append(restored, besides, timeout);
        }
        // A new leader knows the feature level only once it has applied the log.
        return appends.awaitCurrent(timeout)
                .thenCompose(known -> known
                        ? append(restored, besides, timeout)
                        : CompletableFuture.completedFuture(ShardAppends.NOT_CURRENT));
    }

    private CompletableFuture<AppendOutcome> append(boolean restored, boolean besides, Duration timeout) {
        if (hasLevel()) {
            return appends.appendInternal(renumbering(besides), timeout);
        }
        if (!appends.isCurrent()) {
            return CompletableFuture.completedFuture(appends.refusal().orElse(ShardAppends.NOT_CURRENT));
        }
        LogRecord plain = LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(group(), besides));
        if (!restored || !shard.state().facts().standing().standby()) {
            return appends.appendInternal(plain, timeout);
        }
        return appendRaising(renumbering(besides), plain, timeout);
    }

    /** Promotes a half of a split whose log may lack entries of its predecessor. */
    CompletableFuture<AppendOutcome> inheritIncomplete(Inheritance inheritance, Duration timeout) {
        LogRecord stamped = inheritance.stamped(now(true)).promotion(group());
        LogRecord plain = LogRecord.sessionless(EntryKind.PROMOTE, FollowedLog.promotion(group(), false));
        return hasLevel() ? appends.appendInternal(stamped, timeout) : appendRaising(stamped, plain, timeout);
    }

    /** Like a new shard, one that begins with an older copy gets the level if all its members have it. The stamp raises it. */
    private CompletableFuture<AppendOutcome> appendRaising(LogRecord stamped, LogRecord plain, Duration timeout) {
        LogVersions raised = new LogVersions(
                VersionSupport.OWNERSHIP, shard.state().facts().versions().applyVersion());
        return new VersionAgreement(shard)
                .survey()
                .thenCompose(survey ->
                        appends.appendInternal(survey.objections(raised).isEmpty() ? stamped : plain, timeout));
    }

    /** Returns the record for a log that has all entries of its predecessor. Its revisions continue. */
    LogRecord inheriting(Inheritance inheritance) {
        return (hasLevel() ? inheritance.stamped(now(false)) : inheritance).promotion(group());
    }

    private LogRecord renumbering(boolean besides) {
        return Inheritance.NOTHING.stamped(now(true)).promotion(group(), besides);
    }

    private boolean hasLevel() {
        return shard.state().facts().versions().featureLevel() >= VersionSupport.OWNERSHIP;
    }

    private Numbering.Stamp now(boolean renumbers) {
        return Numbering.Stamp.at(shard.node().wallClock().instant(), renumbers);
    }

    private UUID group() {
        return shard.descriptor().groupId();
    }
}
