package io.quorate.wal.engine;

import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MembershipPreset;
import io.quorate.wal.membership.MembershipService;

/** A membership protocol. A node runs the first one that {@link java.util.ServiceLoader} finds, if there is one. */
public interface MembershipProvider {
    /** Returns the name of the protocol's streams, which no engine may have. */
    String name();

    /** Starts a member without seeds. Does not wait for the network. The member takes a child of {@code threads}. */
    MembershipService start(
            ClusterId cluster,
            PeerId self,
            String address,
            MembershipPreset preset,
            PeerTransport transport,
            ThreadOwner threads);
}
