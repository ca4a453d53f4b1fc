package io.quorate.paxos.core;

import java.util.List;

/** A slot that is in memory. */
final class CachedSlot {
    /** The heap that a cached or delivered slot takes beyond the weight of its entry. */
    static final int OBJECT_BYTES = 160;

    /** The newest vote. On the leader that coded the value, this is a full copy although the record is a share. */
    Vote vote;

    /** The sequence number of the newest record; 0 if it was recovered. */
    long sequence;

    /** True if the newest record is a whole entry. */
    boolean wholeOnDisk;

    /** On a leader: the weight of all that it placed before this slot. */
    long offset;

    /** On a leader: the shares by seat while the slot is open and coded; otherwise empty. */
    List<Entry.Share> shares = List.of();

    /** On a leader: true if some acceptor may have only a share. */
    boolean coded;
}
