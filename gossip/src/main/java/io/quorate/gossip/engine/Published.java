package io.quorate.gossip.engine;

import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.PeerProgress;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.WriteRefusal;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.wal.engine.MultiMasterGroup.Progress;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What other threads see of a replica.
 *
 * @param unstable the applied writes that not all replicas are known to have applied
 * @param unshipped the own writes that no other replica has confirmed
 * @param silentMillis the longest time since another replica was heard from
 * @param awaited the number of removed replicas whose writes may be outstanding
 */
record Published(
        Progress progress,
        VersionVector applied,
        long unstable,
        long unshipped,
        long silentMillis,
        long awaited,
        ReplicaSet replicas,
        ReplicaFile file) {
    static Published of(
            GossipReplica core, ReplicaFile file, VersionVector applied, long receivedBytes, Optional<String> problem) {

        long silentMillis = 0;
        for (PeerProgress peer : core.peers()) {

            silentMillis = Math.max(silentMillis, peer.silentMillis());
        }
        Optional<WriteRefusal> refusal = core.refusal();
        Optional<String> removed = refusal.filter(WriteRefusal.REMOVED::equals).map(WriteRefusal::explanation);
        List<Peer> peers = refusal.equals(Optional.of(WriteRefusal.JOINING)) ? List.of() : peers(core, file);
        long known = known(core).count();
        Progress progress = new Progress(peers, applied.count(), known, receivedBytes, problem.or(() -> removed));
        long unstable = applied.count() - core.stable().join(core.settled()).count();
        return new Published(
                progress,
                applied,
                unstable,
                unshipped(core, file.self()),
                silentMillis,
                core.awaited().deadlines().dots().size(),
                core.replicas(),
                file);
    }

    private static long unshipped(GossipReplica core, Origin self) {
        List<PeerProgress> peers = core.peers();
        long unshipped = 0;
        for (Dot own : core.durable().dots()) {
            if (own.origin().peer().equals(self.peer())) {
                long taken = own.origin().equals(core.writer()) ? core.lastProposed() : own.sequence();
                long shipped = peers.stream()
                        .mapToLong(peer -> peer.durable().get(own.origin()))
                        .max()
                        .orElse(taken);
                unshipped += Math.max(0, taken - shipped);
            }
        }
        return unshipped;
    }

    ReplicaRoster roster() {
        return new ReplicaRoster(
                replicas.version(),
                replicas.replicas().stream()
                        .filter(file.addresses()::containsKey)
                        .collect(Collectors.toMap(
                                replica -> new Peer(
                                        replica.peer(), file.addresses().get(replica), Role.VOTER),
                                Origin::joined)));
    }

    /** Returns the writes that some replica is known to have on disk. */
    static VersionVector known(GossipReplica core) {
        VersionVector known = core.durable();
        for (PeerProgress peer : core.peers()) {
            known = known.join(peer.durable());
        }
        return known;
    }

    /** Leaves out a new replica whose address is not known yet. */
    private static List<Peer> peers(GossipReplica core, ReplicaFile file) {
        List<Peer> peers = new ArrayList<>();
        for (Origin replica : core.replicas().replicas()) {
            String address = file.addresses().get(replica);
            if (address != null) {
                peers.add(new Peer(replica.peer(), address, Role.VOTER));
            }
        }
        return peers;
    }
}
