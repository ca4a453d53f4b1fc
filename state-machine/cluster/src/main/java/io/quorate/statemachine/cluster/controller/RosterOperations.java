package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the replicas of gossip shards, on the metadata shard's leader, so that their changes have one order. Blocking. */
public final class RosterOperations {
    private RosterOperations() {}

    /**
     * Adds a peer, removes the replica on a node, or only reads. Answers with the
     * roster; a change that was made already is a no-op.
     */
    public static MemberOps.Roster change(MetadataShard metadata, MemberOps.Change request) {
        String shard = request.shard().value();
        Document<ShardRecord> document = metadata.document(ShardRecord.key(shard), ShardRecord.class);
        ShardRecord record = document.value()
                .filter(found -> found.descriptor().consensus().isMultiMaster())
                .filter(found -> found.descriptor().generation().value() == request.generation())
                .orElseThrow(
                        () -> new AdminException(AdminError.UNKNOWN_SHARD, "no such gossip shard '" + shard + "'"));
        if (record.state() != ShardRecord.State.ACTIVE) {
            AdminError error =
                    record.state() == ShardRecord.State.CREATING ? AdminError.BEHIND : AdminError.UNKNOWN_SHARD;
            throw new AdminException(error, "shard '" + shard + "' is " + record.state());
        }
        Document<MemberOps.Roster> stored =
                metadata.document(RosterJson.key(record.descriptor()), MemberOps.Roster.class);
        ReplicaRoster before = stored.value()
                .map(MemberOps.Roster::roster)
                .orElseGet(() -> ReplicaRoster.founding(record.descriptor().peers()));
        ReplicaRoster after = changed(shard, before, request.edit());
        MemberOps.Roster written = after.equals(before)
                ? stored.value().orElse(new MemberOps.Roster(after, Optional.empty()))
                : new MemberOps.Roster(after, request.edit().replaces());
        if (!after.equals(before)) {
            if (ExpectedMembers.check(request.expected(), record.descriptor())
                    .filter(expected -> !expected.equals(before.joined().keySet()))
                    .isPresent()) {
                throw new AdminException(
                        AdminError.MEMBERS_CHANGED,
                        "the members of shard " + shard + " were changed by another caller; they are "
                                + before.peers());
            }
            List<Peer> joining = new ArrayList<>(after.peers());
            joining.removeAll(before.peers());
            List<MetadataShard.Change> changes = new ArrayList<>(new NodeRegistry(metadata).joining(joining));
            changes.add(stored.to(written));
            changes.add(document.to(record.withMembers(after.peers())));
            for (PossibleLoss loss :
                    losses(record.descriptor(), before, after, request.mayLoseWrites(), System.currentTimeMillis())) {
                changes.add(metadata.document(LossOps.PREFIX + loss.id()).to(loss));
            }
            metadata.replaceAll(changes);
        }
        return written;
    }

    /** Returns what a change may lose. A caller that does not say is believed, unless the node of a replica that leaves has a new disk. */
    static List<PossibleLoss> losses(
            ShardDescriptor shard,
            ReplicaRoster before,
            ReplicaRoster after,
            Optional<Boolean> mayLoseWrites,
            long nowMillis) {
        List<PossibleLoss> losses = new ArrayList<>();
        before.joined().forEach((peer, joined) -> {
            boolean wiped = after.on(peer.id().node())
                    .filter(next -> !next.id().equals(peer.id()))
                    .isPresent();
            if (!joined.equals(after.joined().get(peer)) && mayLoseWrites.orElse(wiped)) {
                losses.add(LossOps.ofReplica(shard, peer.id(), joined, nowMillis));
            }
        });
        return losses;
    }

    private static ReplicaRoster changed(String shard, ReplicaRoster roster, MemberOps.Edit edit) {
        if (edit.add().isPresent()) {
            Peer peer = edit.add().get();
            Optional<Peer> present = roster.on(peer.id().node());
            boolean wiped =
                    present.filter(earlier -> !earlier.id().equals(peer.id())).isPresent();
            // A repair names the version, so that a repeated call does not give the same peer yet another origin.
            boolean refilled = present.isPresent() && edit.version().equals(Optional.of(roster.version()));
            if ((wiped || refilled)
                    && roster.joined().size() > 1
                    && edit.replaces().equals(Optional.of(peer.id().node()))) {
                return roster.without(present.get()).with(peer);
            }
            if (present.isPresent() && !present.get().equals(peer)) {
                throw new AdminException(
                        AdminError.REFUSED,
                        "shard " + shard + " has " + present.get().id() + " at "
                                + present.get().address() + " on that node; first run 'quorate peers remove " + shard
                                + " " + peer.id().node() + "'");
            }
            return present.isPresent() ? roster : roster.with(peer);
        }
        Optional<Peer> leaving = edit.remove().flatMap(roster::on);
        if (leaving.isPresent() && edit.version().orElse(roster.version()) != roster.version()) {
            throw new AdminException(
                    AdminError.MEMBERS_CHANGED, "the replicas of shard " + shard + " changed during the handover");
        }
        if (leaving.isPresent() && roster.joined().size() == 1) {
            throw new AdminException(
                    AdminError.REFUSED, "that is the last replica of shard " + shard + "; use 'quorate shards remove'");
        }
        return leaving.map(roster::without).orElse(roster);
    }
}
