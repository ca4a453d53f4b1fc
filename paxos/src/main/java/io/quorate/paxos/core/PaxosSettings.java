package io.quorate.paxos.core;

import io.quorate.topology.parity.StripeCodec;

/**
 * The limits and timeouts of a replica. All members must use the same {@code dataShares}; the others may differ.
 *
 * @param electionTimeoutMillis how long another node may be silent
 * @param paceMillis the time from which ticks, retries and other waits are derived, such as a leader's wait for a lost majority
 * @param stallTimeoutMillis how long a leader waits for its disk or for a commit before it steps down, and a candidate for its promises
 * @param maxOpenSlots how many slots may be proposed but not committed
 * @param windowBytes bounds each of: open slots, chosen slots kept in memory, and deliveries that are not applied; one entry may exceed it
 * @param messageBytes bounds the {@linkplain Entry#weight weight} of the entries in a message or a load, unless there is only one
 * @param dataShares K, the number of shares that restore a coded payload; 0 turns coding off
 * @param codingThresholdBytes shorter payloads are never coded
 * @param sendDelayMillis for how long after its last entries a follower outside the fastest majority gets none, except at a tick
 */
public record PaxosSettings(
        long electionTimeoutMillis,
        long paceMillis,
        long stallTimeoutMillis,
        int maxOpenSlots,
        int windowBytes,
        int messageBytes,
        int dataShares,
        int codingThresholdBytes,
        long sendDelayMillis) {
    public PaxosSettings {
        atLeast("electionTimeoutMillis", electionTimeoutMillis, Math.max(10, paceMillis));
        atLeast("paceMillis", paceMillis, 10);
        atLeast("stallTimeoutMillis", stallTimeoutMillis, electionTimeoutMillis);
        atLeast("maxOpenSlots", maxOpenSlots, 1);
        atLeast("windowBytes", windowBytes, 1);
        atLeast("messageBytes", messageBytes, 1);
        atLeast("codingThresholdBytes", codingThresholdBytes, 1);
        atLeast("sendDelayMillis", sendDelayMillis, 0);
        if (dataShares != 0) {
            atLeast("dataShares", dataShares, 2);
        }
    }

    /** Returns the defaults for an election timeout that is also the pace, without coding or delayed sending. */
    public static PaxosSettings of(long electionTimeoutMillis) {
        return of(electionTimeoutMillis, electionTimeoutMillis);
    }

    /** Returns the defaults for an election timeout and a pace, without coding or delayed sending. */
    public static PaxosSettings of(long electionTimeoutMillis, long paceMillis) {
        long stall = Math.max(Math.max(5_000, electionTimeoutMillis), 10 * paceMillis);
        return new PaxosSettings(electionTimeoutMillis, paceMillis, stall, 256, 32 << 20, 1 << 20, 0, 64 << 10, 0);
    }

    /** Returns these settings with coding. */
    public PaxosSettings withCoding(int shares, int thresholdBytes) {
        return new PaxosSettings(
                electionTimeoutMillis,
                paceMillis,
                stallTimeoutMillis,
                maxOpenSlots,
                windowBytes,
                messageBytes,
                shares,
                thresholdBytes,
                sendDelayMillis);
    }

    /** Returns true if a group with this many voters codes its large payloads. Otherwise it uses full copies. */
    public boolean codesWith(int voters) {
        return dataShares > 0
                && dataShares < voters
                && dataShares <= voters / 2 + 1
                && voters <= StripeCodec.MAX_CHUNKS;
    }

    /** @throws IllegalArgumentException if coding is on and impossible with this many voters */
    public void checkCoding(int voters) {
        if (dataShares > 0 && !codesWith(voters)) {
            throw new IllegalArgumentException("coding with " + dataShares + " data shares needs "
                    + Math.max(3, 2L * dataShares - 2) + " to " + StripeCodec.MAX_CHUNKS
                    + " voters, so that a majority can restore an entry, but the shard has " + voters);
        }
    }

    /** Returns how often to tick {@link PeerLiveness} and every replica that is not idle. */
    public long tickMillis() {
        return paceMillis / 10;
    }

    /** Returns how long a replica waits for an answer before it asks again. */
    long retryMillis() {
        return paceMillis / 3;
    }

    /** Returns how long a follower's questions to its leader may stay unanswered. */
    long unansweredMillis() {
        return Math.max(electionTimeoutMillis, 2 * paceMillis);
    }

    private static void atLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be at least " + least);
        }
    }
}
