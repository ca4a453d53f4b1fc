package io.quorate.failover.arbiter.core;

/**
 * A heartbeat of the primary's leader, sent after a majority has confirmed it.
 *
 * @param lsn the primary's last entry
 * @param shipping false if the standby is being left behind on purpose, so that it must not promote itself
 */
public record PrimaryBeat(long lsn, boolean shipping) {
    public PrimaryBeat {
        if (lsn < 0) {
            throw new IllegalArgumentException("lsn < 0: " + lsn);
        }
    }
}
