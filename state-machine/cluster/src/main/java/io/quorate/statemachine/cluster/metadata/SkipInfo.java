package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.Peer;
import io.quorate.wal.log.Lsn;
import java.util.List;

/** An entry that all replicas skip. Not for users to implement. */
public interface SkipInfo {
    Lsn lsn();

    /** Returns the members that were given up. */
    List<Peer> lostPeers();
}
