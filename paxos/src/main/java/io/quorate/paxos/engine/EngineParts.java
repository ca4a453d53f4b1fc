package io.quorate.paxos.engine;

import io.quorate.paxos.storage.AcceptorLog;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.transfer.CheckpointReceiver;
import io.quorate.wal.transfer.CheckpointSender;
import java.util.Set;

/**
 * What the groups of one node share.
 *
 * @param ticking the tasks that the timer runs at each tick; an idle group has none
 */
record EngineParts(
        EngineContext node,
        EngineThreads threads,
        PeerNetwork network,
        AcceptorLog log,
        CheckpointSender checkpoints,
        Set<Runnable> ticking,
        CheckpointReceiver incoming,
        HeldMemory memory) {
    private static final int MANY_GROUPS = 16;

    /** Returns true if so many groups have work that it is better done in batches than at once. */
    boolean hasManyActiveGroups() {
        return ticking.size() > MANY_GROUPS;
    }

    PeerId self() {
        return node.self();
    }
}
