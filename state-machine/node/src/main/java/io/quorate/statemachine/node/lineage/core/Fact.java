package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * One thing about a side that its log does not tell a successor. For each side and kind, and for each group or name that a kind has, the
 * newest fact counts. {@link FactCodec} has the stored form.
 */
public sealed interface Fact {
    /** A random value that only the sides of the family are told. A note that has it is believed under any name. */
    record Secret(UUID value) implements Fact {}

    /** The number of a primary's voters. */
    record Voters(long count) implements Fact {}

    /** Whether a primary has striped files. */
    record StripedFiles(boolean present) implements Fact {}

    /** The possible losses that no operator has acknowledged, with the message of one. */
    record OpenLosses(long count, String example) implements Fact {}

    /** After its promotion, the side has recorded the files and losses of the primary of this link as possible losses. */
    record LossesReported(long linkStamp) implements Fact {}

    /** This group was recovered as a standby, so its first timeline is a promotion and no recovery. */
    record RecoveredStandby(UUID group) implements Fact {}

    /** The side had left the family by this link, but has since shipped the log or restored it in place of another side. */
    record Returned(long linkStamp) implements Fact {}

    /** In this generation, the side's log descends from the independent copy that has this many timelines and ends with this group. */
    record Descent(long generation, long timelines, UUID group) implements Fact {}

    /** An operator has given up the named standby, as it was attached up to this stamp, or the named shard of a foreign cluster. */
    record GivenUp(String name, long stamp) implements Fact {}

    /**
     * The side's promotion record with this many timelines stands for the split of this group.
     *
     * @param promotedIn the timeline of the real promotion that the record includes, or 0. It is empty if release 0.5 recorded the split,
     *     whose halves are never fenced
     */
    record Split(UUID group, long timelines, OptionalInt promotedIn) implements Fact {}

    /**
     * A standby of the side's own cluster has taken its place, in this group and timeline.
     *
     * @param fenceable false if release 0.5 recorded it
     */
    record Replaced(UUID group, long timeline, boolean fenceable) implements Fact {}

    /** The promotion that began this timeline made a successor for all keys, although another shard of its cluster was promoted there too. */
    record Whole(UUID group, long timeline) implements Fact {
        static Whole of(LogHistory promoted) {
            return new Whole(Timelines.lastGroupOf(promoted), promoted.life());
        }
    }

    /** A split made the promotion that began this timeline, so that promotion fences no other side. */
    record Half(UUID group, long timeline) implements Fact {
        static Half of(LogHistory promoted) {
            return new Half(Timelines.lastGroupOf(promoted), promoted.life());
        }
    }

    /** Whether the side has a slot for this shard of its own cluster. */
    record LocalStandby(ShardId shard, boolean attached) implements Fact {}

    /** The digests of the guard that this group has now, and of the one that it began with. A digest is 0 without an arbiter. */
    record Guard(UUID group, long digest, long firstDigest) implements Fact {}

    /**
     * The recovery that began this group has lost the primary's arbiter.
     *
     * @param lasting whether it is reported until an operator ends it; release 0.5 ended it together with the standby
     */
    record ArbiterLost(UUID group, boolean setAgain, boolean lasting) implements Fact {}

    /** An operator has decided that this group continues without the arbiter that it lost. */
    record ArbiterRemoved(UUID group) implements Fact {}

    /** The period and place of the cluster's backup schedule. The period is 0 without one. */
    record BackupPeriod(long everyMillis, String place) implements Fact {}

    /** The number of backups that the cluster's schedule keeps. */
    record BackupsKept(long count) implements Fact {}

    /** The cluster has taken over the backup schedule that the promotion with this stamp left behind. */
    record ScheduleReported(long promotionStamp) implements Fact {}
}
