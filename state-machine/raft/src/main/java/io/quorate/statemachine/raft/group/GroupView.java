package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupVoters;
import java.util.Optional;

/**
 * What those who ask the other voters need to know of this replica's own group. Every call looks anew; but for {@link #self},
 * {@link #leads} and {@link #leader} each throws {@link io.quorate.wal.engine.GroupClosedException} where the group is closed.
 */
public interface GroupView {
    PeerId self();

    boolean leads();

    /** Empty if it is not known. */
    Optional<Peer> leader();

    long term();

    long committedIndex();

    /** Term of the entry at an index; -1 if there is none, or no more. */
    long termAt(long index);

    GroupVoters members();

    /**
     * What this replica can say of an index: an entry of the term that is named lies on its disk if the flushed index has come so far.
     * While the log is being truncated nothing counts as flushed.
     */
    PeerCalls.LogState logState(long index);
}
