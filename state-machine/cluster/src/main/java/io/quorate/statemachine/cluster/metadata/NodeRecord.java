package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A node in the metadata. Its document stays when it is removed, for the lives of its disk that are over.
 *
 * @param peer the node in the present life of its disk, or the last one
 * @param address where it listens, or did
 * @param zone what it shares with the nodes that may fail together with it, such as a rack; empty if nobody has said
 * @param chunks which chunks of striped objects it is given
 * @param state whether it is part of the cluster
 * @param joined how often it was made a member of a shard: who looked before that happened sees that the document changed
 * @param removed lives of its disk that were removed from the cluster: none of them comes back
 */
public record NodeRecord(
        PeerId peer, String address, String zone, ChunkUse chunks, State state, long joined, Set<PeerId> removed)
        implements NodeInfo {
    /** Life of a node in the metadata. */
    enum State {
        REGISTERED,
        REMOVED
    }

    public static final String PREFIX = "node/";

    /** Name of the error where somebody is meant who was removed from the cluster. */
    public static final String REMOVED_NODE = "REMOVED_NODE";

    public NodeRecord {
        Peer.checkAddress(address);
        removed = Set.copyOf(removed);
        if (joined < 0) {
            throw new IllegalArgumentException("joined < 0: " + joined);
        }
        if (removed.contains(peer) != (state == State.REMOVED)) {
            throw new IllegalArgumentException(peer + " is " + state + ", and these are removed: " + removed);
        }
    }

    /** A node that is new. */
    public static NodeRecord of(PeerId peer, String address) {
        return new NodeRecord(peer, address, "", ChunkUse.NORMAL, State.REGISTERED, 0, Set.of());
    }

    public static String key(NodeId node) {
        return PREFIX + node;
    }

    public NodeId node() {
        return peer.node();
    }

    public Peer as(Role role) {
        return new Peer(peer, address, role);
    }

    public boolean isRegistered() {
        return state == State.REGISTERED;
    }

    /**
     * The same node at another address, or after it came back with another disk.
     *
     * @throws AdminException if that life of its disk was removed
     */
    public NodeRecord registered(PeerId now, String nowAt) {
        checkNotRemoved(now);
        return new NodeRecord(now, nowAt, zone, chunks, State.REGISTERED, joined, removed);
    }

    /** The same, a member of one more shard. */
    public NodeRecord joins() {
        return new NodeRecord(peer, address, zone, chunks, state, joined + 1, removed);
    }

    public NodeRecord in(String otherZone) {
        return new NodeRecord(peer, address, otherZone, chunks, state, joined, removed);
    }

    public NodeRecord given(ChunkUse otherChunks) {
        return new NodeRecord(peer, address, zone, otherChunks, state, joined, removed);
    }

    /** Removes one incarnation of the node, which need not be the present one. */
    public NodeRecord remove(PeerId incarnation) {
        Set<PeerId> all = new TreeSet<>(removed);
        all.add(incarnation);
        return incarnation.equals(peer) ? remove() : new NodeRecord(peer, address, zone, chunks, state, joined, all);
    }

    public NodeRecord remove() {
        Set<PeerId> all = new TreeSet<>(removed);
        all.add(peer);
        return new NodeRecord(peer, address, "", ChunkUse.NORMAL, State.REMOVED, joined, all);
    }

    /** @throws AdminException {@code REMOVED_NODE} if this life of the node's disk was removed from the cluster */
    public void checkNotRemoved(PeerId life) {
        if (removed.contains(life)) {
            throw new AdminException(REMOVED_NODE, textOfRemoved(life));
        }
    }

    /** What a node that was removed is told, and whoever tries to add it. */
    public static String textOfRemoved(PeerId life) {
        return life
                + " was removed from the cluster with 'quorate nodes remove' or by automatic failover, and this incarnation cannot rejoin:"
                + " its chunks of striped files are rebuilt elsewhere. First save any writes that only it has ('quorate salvage list')."
                + " To bring the machine back, stop the node, empty its data directory, and start"
                + " it: it is a new peer then, which 'quorate peers add SHARD HOST:PORT' makes a member";
    }

    /** The JSON form. A document without a state is of a build that removed no nodes. */
    record Form(
            PeerId peer,
            String address,
            @IfSet String zone,
            Optional<ChunkUse> chunks,
            Optional<State> state,
            long joined,
            Set<PeerId> removed) {
        static Form of(NodeRecord it) {
            Optional<ChunkUse> chunks = Optional.of(it.chunks).filter(use -> use != ChunkUse.NORMAL);
            return new Form(
                    it.peer, it.address, it.zone, chunks, Optional.of(it.state), it.joined, new TreeSet<>(it.removed));
        }

        NodeRecord value() {
            ChunkUse use = chunks.orElse(ChunkUse.NORMAL);
            return new NodeRecord(peer, address, zone, use, state.orElse(State.REGISTERED), joined, removed);
        }
    }
}
