package io.quorate.statemachine.cluster.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the replicas of gossip shards, on the metadata shard's leader, so that their changes have one order. Blocking. */
public final class RosterOperations {
    private RosterOperations() {}

    /**
     * {@code {shard, generation, add?, replaces?, remove?, expected?}}: adds a peer, removes the replica on a node, or only reads. Answers with the
     * roster; a change that was made already is a no-op.
     */
    public static JsonNode change(MetadataShard metadata, JsonNode arguments) {
        String shard = DescriptorJson.text(arguments, "shard");
        Optional<ObjectNode> document = metadata.get(ShardRecord.key(shard));
        ShardRecord record = document.map(ShardRecord::read)
                .filter(found -> found.descriptor().consensus().isMultiMaster())
                .filter(found -> found.descriptor().generation().value()
                        == arguments.path("generation").asLong())
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no such gossip shard '" + shard + "'"));
        if (record.state() != ShardRecord.State.ACTIVE) {
            String error = record.state() == ShardRecord.State.CREATING ? "BEHIND" : "UNKNOWN_SHARD";
            throw new AdminException(error, "shard '" + shard + "' is " + record.state());
        }
        String key = RosterJson.key(record.descriptor());
        Optional<ObjectNode> stored = metadata.get(key);
        ReplicaRoster before = stored.map(RosterJson::read)
                .orElseGet(() -> ReplicaRoster.founding(record.descriptor().peers()));
        ReplicaRoster after = changed(shard, before, arguments);
        ObjectNode written = stored.filter(found -> after.equals(before)).orElseGet(() -> RosterJson.write(after));
        if (!after.equals(before)) {
            replaced(arguments).ifPresent(node -> written.put(RosterJson.REPLACES, node.value()));
            if (ExpectedMembers.read(arguments, record.descriptor())
                    .filter(expected -> !expected.equals(before.joined().keySet()))
                    .isPresent()) {
                throw new AdminException(
                        AdminProtocol.MEMBERS_CHANGED,
                        "the members of shard " + shard + " were changed by another caller; they are "
                                + before.peers());
            }
            List<Peer> joining = new ArrayList<>(after.peers());
            joining.removeAll(before.peers());
            List<MetadataShard.Change> changes = new ArrayList<>(new NodeRegistry(metadata).joining(joining));
            changes.add(new MetadataShard.Change(key, stored, Optional.of(written)));
            changes.add(new MetadataShard.Change(
                    record.key(),
                    document,
                    Optional.of(record.withMembers(after.peers()).write())));
            metadata.replaceAll(changes);
        }
        return written;
    }

    private static Optional<NodeId> replaced(JsonNode arguments) {
        return Optional.ofNullable(arguments.path(RosterJson.REPLACES).textValue())
                .map(node -> DescriptorJson.parse(() -> new NodeId(node)));
    }

    private static ReplicaRoster changed(String shard, ReplicaRoster roster, JsonNode arguments) {
        if (arguments.has("add")) {
            Peer peer = DescriptorJson.readPeer(arguments.path("add"));
            Optional<Peer> present = roster.on(peer.id().node());
            boolean wiped =
                    present.filter(earlier -> !earlier.id().equals(peer.id())).isPresent();
            if (wiped
                    && roster.joined().size() > 1
                    && replaced(arguments).equals(Optional.of(peer.id().node()))) {
                return roster.without(present.get()).with(peer);
            }
            if (present.isPresent() && !present.get().equals(peer)) {
                throw new AdminException(
                        "REFUSED",
                        "shard " + shard + " has " + present.get().id() + " at "
                                + present.get().address() + " on that node; first run 'quorate peers remove " + shard
                                + " " + peer.id().node() + "'");
            }
            return present.isPresent() ? roster : roster.with(peer);
        }
        Optional<Peer> leaving = Optional.ofNullable(arguments.path("remove").textValue())
                .flatMap(node -> roster.on(DescriptorJson.parse(() -> new NodeId(node))));
        if (leaving.isPresent() && arguments.path("version").asLong(roster.version()) != roster.version()) {
            throw new AdminException(
                    AdminProtocol.MEMBERS_CHANGED, "the replicas of shard " + shard + " changed during the handover");
        }
        if (leaving.isPresent() && roster.joined().size() == 1) {
            throw new AdminException(
                    "REFUSED", "that is the last replica of shard " + shard + "; use 'quorate shards remove'");
        }
        return leaving.map(roster::without).orElse(roster);
    }
}
