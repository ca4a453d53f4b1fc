package io.quorate.gossip.swim;

import io.quorate.topology.api.Stable;
import io.quorate.wal.membership.MembershipPreset;
import java.time.Duration;

/**
 * The timings of a member.
 *
 * @param period the time from one probe to the next, at least 10 ms
 * @param probeTimeout the wait for a direct answer before others are asked to probe; below the period
 * @param fanout how many members relay a probe, and how many get each round of gossip; 1 to 16
 * @param gossipInterval the time between rounds of gossip, which are sent only while there is news
 * @param suspicionPeriods the shortest suspicion lasts this many periods, times log10 of the live members if they are more than 10
 * @param exchangeInterval the time between exchanges of the whole table with a random member; it grows above 32 members
 * @param retention how long a member that is dead or has left stays in the table
 * @param lifeguard whether local health, confirmed suspicions and the buddy system are on; turn them off only to measure them
 */
@Stable
public record SwimSettings(
        Duration period,
        Duration probeTimeout,
        int fanout,
        Duration gossipInterval,
        int suspicionPeriods,
        Duration exchangeInterval,
        Duration retention,
        boolean lifeguard) {
    private static final Duration DAY = Duration.ofDays(1);

    public SwimSettings {
        within("period in ms", period.toMillis(), 10, DAY.toMillis());
        within("probeTimeout in ms", probeTimeout.toMillis(), 1, period.toMillis() - 1);
        within("fanout", fanout, 1, 16);
        within("gossipInterval in ms", gossipInterval.toMillis(), 1, period.toMillis());
        within("suspicionPeriods", suspicionPeriods, 1, 1000);
        within("exchangeInterval in ms", exchangeInterval.toMillis(), period.toMillis(), DAY.toMillis());
        within("retention in ms", retention.toMillis(), exchangeInterval.toMillis(), 365 * DAY.toMillis());
    }

    public static SwimSettings lan() {
        return new SwimSettings(
                Duration.ofSeconds(1),
                Duration.ofMillis(500),
                3,
                Duration.ofMillis(200),
                4,
                Duration.ofSeconds(30),
                DAY,
                true);
    }

    public static SwimSettings wan() {
        return new SwimSettings(
                Duration.ofSeconds(5),
                Duration.ofSeconds(3),
                4,
                Duration.ofMillis(500),
                6,
                Duration.ofSeconds(60),
                DAY,
                true);
    }

    public static SwimSettings of(MembershipPreset preset) {
        return preset == MembershipPreset.WAN ? wan() : lan();
    }

    public SwimSettings withoutLifeguard() {
        return new SwimSettings(
                period, probeTimeout, fanout, gossipInterval, suspicionPeriods, exchangeInterval, retention, false);
    }

    /** Returns how often a member checks its timers. */
    public long tickMillis() {
        return period.toMillis() / 10;
    }

    /** Returns how long a suspicion lasts at least, among so many live members. */
    public long minSuspicionMillis(int members) {
        return (long) (suspicionPeriods * Math.max(1, StrictMath.log10(members)) * period.toMillis());
    }

    private static void within(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be " + least + " to " + most);
        }
    }
}
