package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.Protection;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the status report what a restored shard lacks of its original. The lineage does that for standbys. Each step may be repeated.
 *
 * @param replacesOriginal false for a copy that is made for a test, of which only the restore's warnings tell
 */
record RestoredProtection(ClusterAdmin admin, SavedShard saved, BackupReport report, boolean replacesOriginal) {
    private Protection original() {
        return saved.protection().orElse(Protection.NONE);
    }

    /** The original's cluster has its own record of the losses, and knows which were acknowledged since. */
    void carryLosses(ClusterId origin) {
        for (PossibleLoss loss : original().losses()) {
            report.warn("shard " + saved.name() + " may have lost data before the backup: " + loss.message());
            if (replacesOriginal && !admin.cluster().equals(Optional.of(origin))) {
                ifSupported(
                        LossOps.RECORD,
                        new PossibleLoss(
                                loss.id(),
                                loss.shard(),
                                Optional.empty(),
                                Optional.empty(),
                                loss.message(),
                                loss.timeMillis()));
            }
        }
    }

    /** Declares the voters for which the cluster had no node, or which the original lacked too. */
    void keepPlaces() {
        if (!replacesOriginal || saved.descriptor().consensus().isMultiMaster()) {
            return;
        }
        ReplicaStatus leader = admin.typed().leader(saved.name());
        int wanted = Math.max(
                original().voters(), DeclaredVoters.among(saved.descriptor().peers()));
        for (Vacancy place : places(saved.descriptor().peers(), leader.peers(), wanted)) {
            ifSupported(ShardOps.VACATE, new ShardOps.Vacate(saved.name().value(), leader.generation(), wanted, place));
        }
    }

    /** Each place has the name of an original voter, if there is one, because the operator gives it up by that name. */
    static List<Vacancy> places(List<Peer> before, List<Peer> members, int wanted) {
        Stream<Vacancy> named = before.stream()
                .filter(peer -> peer.role().votes())
                .sorted(Comparator.comparing(peer -> peer.role() != Role.WITNESS))
                .map(peer -> new Vacancy(peer.id().node(), peer.id().node(), peer.role()))
                .filter(place -> place.role() != Role.WITNESS
                        || members.stream().noneMatch(member -> member.role() == Role.WITNESS));
        Stream<Vacancy> unnamed = IntStream.rangeClosed(1, wanted)
                .mapToObj(number -> new NodeId("missing-" + number))
                .map(node -> new Vacancy(node, node, Role.VOTER));
        return Stream.concat(named, unnamed)
                .filter(place ->
                        members.stream().noneMatch(member -> member.id().node().equals(place.left())))
                .limit(Math.max(0, wanted - DeclaredVoters.among(members)))
                .toList();
    }

    void reportArchives() {
        if (replacesOriginal && !saved.standby() && !original().archives().isEmpty()) {
            String places = String.join(", ", original().archives());
            new ProtectionLapses.EndedArchive(saved.name().value(), places, true).send(NodeModules.calls(admin));
        }
    }

    /** A metadata leader of release 0.3 keeps neither losses nor places. */
    private <Q> void ifSupported(AdminOperation<Q, AdminOperation.Empty> operation, Q request) {
        try {
            NodeModules.calls(admin).onMetadata(operation, request);
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
        }
    }
}
