package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a replica keeps on disk besides its votes.
 *
 * @param promised the replica accepts no lower ballot
 * @param forgotten the replica has deleted votes of configurations up to this number, and takes no part in their phase 1; 0 for none
 * @param committed the votes up to this slot are for the chosen values; the replica may have known more
 * @param history the prefix at the {@linkplain #base base}, and then at each slot up to {@code committed} where more than the index changes
 * @param incoming the prefix of a checkpoint that may have been installed since this record was written
 */
public record AcceptorState(
        Ballot promised, long forgotten, long committed, List<Prefix> history, Optional<Prefix> incoming)
        implements DurableRecord {
    public AcceptorState {
        history = List.copyOf(history);
        if (history.isEmpty() || history.get(history.size() - 1).index() > committed) {
            throw new IllegalArgumentException("the history is empty or goes beyond the committed slot " + committed);
        }
        for (int i = 1; i < history.size(); i++) {
            if (history.get(i).index() <= history.get(i - 1).index()) {
                throw new IllegalArgumentException("the history is out of order at position " + i);
            }
        }
    }

    /** Returns the first state of a member of a new, empty group. */
    public static AcceptorState bootstrap(List<Peer> members) {
        return bootstrap(members, 0, -1);
    }

    /** Returns the first state of a member of a group that begins after a checkpoint, which all members have. */
    public static AcceptorState bootstrap(List<Peer> members, long epoch, long index) {
        Prefix start = new Prefix(index, epoch, new Ballot(1, 0, 0), false, new MemberSet(1, members));
        return new AcceptorState(Ballot.ZERO, 0, index, List.of(start), Optional.empty());
    }

    /** Returns the first state of a replica that waits to be added, and has never been in the group. */
    public static AcceptorState join() {
        Prefix start = new Prefix(-1, 0, Ballot.ZERO, false, MemberSet.NONE);
        return new AcceptorState(Ballot.ZERO, 0, -1, List.of(start), Optional.empty());
    }

    /** Returns what must outlive the deletion of this replica. If the same peer joins again, this is its first state. */
    public AcceptorState tombstone() {
        return new AcceptorState(promised, promised.configuration(), -1, join().history(), Optional.empty());
    }

    /** Returns the slot up to which a checkpoint replaces the log; -1 for none. */
    public long base() {
        return history.get(0).index();
    }
}
