package io.quorate.paxos.core;

import io.quorate.topology.parity.StripeCodec;

/**
 * Names one share of an erasure code.
 *
 * @param index which share, from 0; the data shares come first
 * @param dataShares how many different shares restore the payload
 * @param totalShares data and parity shares together
 */
public record Cut(int index, int dataShares, int totalShares) {
    public Cut {
        if (dataShares < 2 || totalShares <= dataShares || totalShares > StripeCodec.MAX_CHUNKS) {
            throw new IllegalArgumentException("no code has " + dataShares + " data shares among " + totalShares);
        }
        if (index < 0 || index >= totalShares) {
            throw new IllegalArgumentException("there is no share " + index + " among " + totalShares);
        }
    }

    /** Returns the length of each share of a payload. */
    public int shareBytes(int payloadBytes) {
        return (int) (((long) payloadBytes + dataShares - 1) / dataShares);
    }
}
