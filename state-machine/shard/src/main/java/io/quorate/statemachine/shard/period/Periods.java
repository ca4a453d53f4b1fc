package io.quorate.statemachine.shard.period;

import java.time.Duration;

/**
 * The periods of a node's background work that take seconds or more. Users get {@link #REAL}. Tests that would only wait them out take
 * {@link #SHORT}, which divides them all by one number, and so keeps their ratios.
 *
 * <p>Three kinds of time are not here. Timeouts of real work, such as elections, calls and a disk that stands still, would expire on a busy
 * machine if they were shorter. Times on which two nodes must agree, such as an arbiter's lease, belong to their protocol. A command's own
 * waits end with its {@code --timeout}.
 *
 * @param divisor by which each period is shortened
 */
public record Periods(int divisor) {
    public static final Periods REAL = new Periods(1);
    public static final Periods SHORT = new Periods(4);

    public Periods {
        if (divisor < 1) {
            throw new IllegalArgumentException("divisor " + divisor + " is below 1");
        }
    }

    /** Returns the tick of the exchange of addresses. A node that is down is tried again after at most eight ticks. */
    public Duration addressTick() {
        return seconds(1);
    }

    /** Returns how long a recovery waits after a survivor's restart, so that every node which knows the survivor has called it. */
    public Duration recoverySettling() {
        return addressTick().multipliedBy(10);
    }

    /** Returns how long a node hears of no leader before it asks whether it is still a member. Most elections take less. */
    public Duration firstMembershipQuestion() {
        return seconds(5);
    }

    /** Returns the pause before such a node asks again. */
    public Duration nextMembershipQuestion() {
        return seconds(30);
    }

    /** Returns the pause after a failure to deliver a note to the metadata, and between two readings of its notes. */
    public Duration reportRetry() {
        return seconds(10);
    }

    /** Returns the time between two checks for renewed and expiring certificates. */
    public Duration certificateCheck() {
        return seconds(5);
    }

    /** Returns the longest time for which a copy of a running node's files passes for the original after a crash. */
    public Duration copyLifetime() {
        return seconds(60);
    }

    /** Returns the pause before the replicas' states are compared after an opening, and while they differ. */
    public Duration urgentComparison() {
        return seconds(60);
    }

    /** Returns the pause between two comparisons of a shard that has changed. */
    public Duration comparison() {
        return seconds(600);
    }

    /** Returns the pause between two comparisons of a shard that has not changed. */
    public Duration idleComparison() {
        return Duration.ofDays(1).dividedBy(divisor);
    }

    /** Returns the time between two checks for chunks that are missing, or due for a scrub or a rebuild. */
    public Duration stripeCheck() {
        return seconds(5);
    }

    /** Returns the time in which continual rebalancing begins at most one move. */
    public Duration rebalance() {
        return seconds(15);
    }

    /** Returns the least pause between two checks of the place of scheduled backups. */
    public Duration backupCheck() {
        return seconds(15);
    }

    /** Returns how long that place may leave a call unanswered before a finding says that it hangs. */
    public Duration backupHang() {
        return seconds(30);
    }

    private Duration seconds(long real) {
        return Duration.ofSeconds(real).dividedBy(divisor);
    }
}
