package io.quorate.failover.recovery;

import io.quorate.failover.operations.handover.RecoveredHalves;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.failover.recovery.plan.ShardRemains;
import io.quorate.statemachine.cluster.admin.VersionRaise;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.recovery.CombinedLog;
import io.quorate.wal.recovery.SurvivingReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out the plan of one census. Every step may have been done before, by a run that was interrupted. Blocking. */
final class RecoveryRun {
    private final String id = UUID.randomUUID().toString();
    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Survivors census;
    private final RecoveryPlan plan;
    private final Consumer<String> progress;
    private final Map<ShardId, RecoveryResult.Rebuilt> rebuilt = new HashMap<>();
    private final Map<ShardId, String> failures = new HashMap<>();
    private Optional<CombinedLog> combined = Optional.empty();

    RecoveryRun(ClusterAdmin admin, Survivors census, RecoveryPlan plan, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.census = census;
        this.plan = plan;
        this.progress = progress;
    }

    /** Has the only rebuilt shard apply this log, instead of merging the logs of its open replicas. */
    RecoveryRun combining(CombinedLog log) {
        combined = Optional.of(log);
        return this;
    }

    void resumeMetadata() {
        ShardDescriptor next = plan.shards().get(0).shard();
        if (census.inventoryOf(next.peers().get(0).id()).intent().sourceOf(next).isPresent()) {
            rebuild(next);
        }
    }

    RecoveryResult run() {
        RecoveryIntent intent = new RecoveryIntent(
                census.all(),
                plan.shards(Treatment.REBUILD).stream()
                        .map(ShardRecovery::shard)
                        .toList(),
                Survivors.losesMetadata(plan));
        Function<PeerId, RecoveryProtocol.Declaration> declaration =
                peer -> new RecoveryProtocol.Declaration(id, plan.lost(), intent, List.of(), Optional.of(peer));
        for (PeerId survivor : plan.survivors()) {
            progress.accept(
                    (plan.named().isEmpty() ? "storing the plan on " : "fencing the lost nodes on ") + survivor.node());
            call(survivor, RecoveryProtocol.DECLARE, declaration.apply(survivor));
        }
        calls.addContacts(census.all().stream().map(Peer::address).toList());
        calls.ignoreLost(plan.lost());
        plan.shards(Treatment.BLOCKED)
                .forEach(shard -> failures.put(shard.name(), shard.warnings().get(0)));
        each(Treatment.REBUILD, this::rebuild);
        progress.accept("recording the shards in the metadata");
        calls.onMetadata(RecoveryProtocol.ADOPT, adoption());
        each(Treatment.NONE, this::announceRoster);
        each(Treatment.REBUILD, this::readmit);
        each(Treatment.DROP_LOST, this::dropLost);
        each(Treatment.REBUILD, this::reopenSplits);
        if (!plan.named().isEmpty()) {
            progress.accept("removing the lost nodes from the cluster");
        }
        List<Peer> located = plan.lost().stream().map(census::locate).toList();
        calls.onMetadata(
                RecoveryProtocol.REMOVE,
                new RecoveryProtocol.Declaration(id, plan.lost(), intent, located, Optional.empty()));
        if (!intent.shards().isEmpty()) {
            excludeEarlierBuilds();
        }
        if (failures.isEmpty()) {
            plan.survivors()
                    .forEach(survivor -> call(
                            survivor,
                            RecoveryProtocol.FINISH,
                            declaration.apply(survivor),
                            AdminProtocol.MOST_TIMEOUT));
        }
        return new RecoveryResult(plan, rebuilt, failures);
    }

    private void each(Treatment treatment, Consumer<ShardDescriptor> step) {
        for (ShardRecovery shard : plan.shards(treatment)) {
            try {
                if (!failures.containsKey(shard.name())) {
                    step.accept(shard.shard());
                }
            } catch (AdminException e) {
                if (shard.name().equals(ShardId.METADATA)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                failures.put(shard.name(), e.getMessage());
            }
        }
    }

    private void rebuild(ShardDescriptor next) {
        PeerId source = next.peers().get(0).id();
        RecoveryProtocol.Step begin = new RecoveryProtocol.Step(id, next, Optional.empty(), Optional.of(source));
        if (next.shard().equals(ShardId.METADATA) && Survivors.losesMetadata(plan)) {
            progress.accept("shard " + next.shard() + ": starting generation " + next.generation() + " empty");
            call(source, RecoveryProtocol.BEGIN, begin, AdminProtocol.MOST_TIMEOUT);
            return;
        }
        List<PeerId> logs = census.remainsOf(next.shard()).current().stream()
                .filter(SurvivingReplica::open)
                .map(SurvivingReplica::peer)
                .toList();
        List<String> others = logs.stream()
                .filter(peer -> !peer.equals(source))
                .map(census::addressOf)
                .toList();
        awaitNoOldLeader(next);
        progress.accept("shard " + next.shard() + ": merging the surviving logs on " + source.node());
        RecoveryProtocol.Step seal =
                new RecoveryProtocol.Step(id, next, Optional.of(others), Optional.of(source), combined);
        RecoveryProtocol.Sealed sealed = call(source, RecoveryProtocol.SEAL, seal, AdminProtocol.MOST_TIMEOUT);
        // A source that has deleted its old replica keeps the state of an earlier run, and reads no log.
        List<PeerId> merged = logs.contains(source) && combined.isEmpty() ? logs : List.of();
        Optional<RecoveryResult.Rebuilt> result = sealed.lsn()
                .map(lsn -> new RecoveryResult.Rebuilt(
                        lsn, sealed.unused().orElse(0L), setChunksAside(seal, sealed, lsn, merged)));
        progress.accept("shard " + next.shard() + ": starting generation " + next.generation()
                + result.map(kept -> " after lsn " + kept.keptUpTo()).orElse(""));
        call(source, RecoveryProtocol.BEGIN, begin, AdminProtocol.MOST_TIMEOUT);
        result.ifPresent(kept -> rebuilt.put(next.shard(), kept));
        if (census.metadata().shards().stream()
                .anyMatch(
                        record -> record.split() && record.descriptor().shard().equals(next.shard()))) {
            admin.typed().demoteShard(next.shard()); // Its log may have lost the entry that ended it.
        }
    }

    private int setChunksAside(
            RecoveryProtocol.Step seal, RecoveryProtocol.Sealed sealed, Lsn lsn, List<PeerId> merged) {
        int files = 0;
        for (PeerId peer : plan.survivors()) {
            RecoveryProtocol.Step step = new RecoveryProtocol.Step(id, seal.next(), seal.others(), Optional.of(peer));
            RecoveryProtocol.SetAside request = new RecoveryProtocol.SetAside(
                    step, sealed.index().orElseThrow(), lsn.value(), merged.contains(peer), sealed.chain());
            files += call(peer, RecoveryProtocol.SET_ASIDE, request).files();
        }
        return files;
    }

    /** A leader without a majority soon steps down. Until then the logs may move, and commands would find that leader. */
    private void awaitNoOldLeader(ShardDescriptor next) {
        for (SurvivingReplica replica : superseded(next)) {
            calls.eventually(calls.deadline(), "the old leader of " + next.shard(), () -> {
                Optional<ReplicaStatus> status = calls.replicaOn(next.shard(), census.addressOf(replica.peer()));
                if (status.filter(its -> its.leads()
                                && its.generation().value() < next.generation().value())
                        .isPresent()) {
                    throw new AdminException(
                            AdminError.BEHIND,
                            replica.peer().node() + " still leads shard " + next.shard() + ", so it has a majority");
                }
                return status;
            });
        }
    }

    private List<SurvivingReplica> superseded(ShardDescriptor next) {
        return census.remainsOf(next.shard()).replicas().stream()
                .filter(replica -> replica.shard().generation().compareTo(next.generation()) < 0)
                .toList();
    }

    /** Metadata that kept its majority is right about all that the loss did not touch, unless an earlier recovery missed a survivor. */
    private RecoveryProtocol.Adoption adoption() {
        boolean metadataRebuilt = plan.shards().get(0).treatment() == Treatment.REBUILD;
        boolean mayLack = !plan.shards().get(0).shard().generation().equals(Generation.FIRST);
        Set<NodeId> recorded =
                census.metadata().nodes().stream().map(NodeRecord::node).collect(Collectors.toSet());
        List<Peer> nodes = census.registered().stream()
                .filter(node -> metadataRebuilt
                        || mayLack && !recorded.contains(node.id().node()))
                .toList();
        List<ShardRecovery> shards = plan.shards().stream()
                .filter(shard -> metadataRebuilt
                        || shard.treatment() != Treatment.NONE
                        || mayLack && census.remainsOf(shard.name()).recorded().isEmpty())
                .filter(shard -> shard.treatment() == Treatment.REBUILD
                        || metadataRebuilt
                                && Set.of(Treatment.NO_SURVIVOR, Treatment.DAMAGED)
                                        .contains(shard.treatment())
                                && !isRecorded(shard.shard())
                        || !census.remainsOf(shard.name()).current().isEmpty())
                .toList();
        List<SkipRecord> skips = nodes.stream()
                .flatMap(node -> census.inventoryOf(node.id()).knowledge().skips().stream())
                .toList();
        return new RecoveryProtocol.Adoption(
                nodes, skips, shards.stream().map(this::asServed).toList(), Optional.empty());
    }

    private boolean isRecorded(ShardDescriptor shard) {
        return census.metadata().shards().stream()
                .anyMatch(record -> record.descriptor().groupId().equals(shard.groupId()));
    }

    private RecoveryProtocol.Served asServed(ShardRecovery shard) {
        if (shard.treatment() == Treatment.REBUILD && !failures.containsKey(shard.name())) {
            return new RecoveryProtocol.Served(
                    shard.shard().withPeers(shard.shard().peers().subList(0, 1)),
                    Optional.empty(),
                    Optional.of(placesOfLostVoters(shard.shard())));
        }
        ShardRemains remains = census.remainsOf(shard.name());
        return new RecoveryProtocol.Served(
                remains.found(),
                remains.bestInformed()
                        .map(replica ->
                                census.inventoryOf(replica.peer()).rosters().get(shard.name())));
    }

    /** After an interrupted run, only the metadata may still know the members of the earlier generation. */
    private DeclaredVoters placesOfLostVoters(ShardDescriptor next) {
        Optional<ShardRecord> recorded = census.metadata().shards().stream()
                .filter(record -> record.descriptor().chunkGroupId().equals(next.chunkGroupId()))
                .findAny();
        List<Peer> members = Stream.concat(
                        Stream.of(census.remainsOf(next.shard()).found()),
                        recorded.stream().map(ShardRecord::descriptor))
                .filter(shard -> shard.generation().compareTo(next.generation()) < 0)
                .findFirst()
                .map(ShardDescriptor::peers)
                .orElse(List.of());
        return recorded.map(ShardRecord::declared)
                .orElse(DeclaredVoters.NONE)
                .without(members, member -> plan.lost().contains(member.id()));
    }

    /** Gives the replicas of a gossip shard the roster that outranks all of the lost metadata. Removing a lost member does that too. */
    private void announceRoster(ShardDescriptor shard) {
        if (!shard.consensus().isMultiMaster()
                || census.remainsOf(shard.shard()).bestInformed().isEmpty()) {
            return;
        }
        MemberOps.Change read = new MemberOps.Change(
                shard.shard(), shard.generation().value(), MemberOps.Edit.NONE, Optional.empty(), false);
        ReplicaRoster roster = calls.onMetadata(MemberOps.CHANGE_ROSTER, read).roster();
        for (Peer member : roster.peers()) {
            if (plan.survivors().contains(member.id())
                    && census.inventoryOf(member.id()).rosters().containsKey(shard.shard())) {
                call(member.id(), MemberOps.PUT_ROSTER, MemberOps.Announce.to(member.id(), shard, roster, 0));
            }
        }
    }

    /** The other survivors join empty and are sent the state, so no two replicas can differ. */
    private void readmit(ShardDescriptor next) {
        dropLost(next);
        for (Peer peer : next.peers().subList(1, next.peers().size())) {
            progress.accept(
                    "shard " + next.shard() + ": copying it to " + peer.id().node());
            awaitSetAside(next, peer);
            admin.addPeer(next.shard(), peer.address(), peer.role());
        }
    }

    /** A survivor sets its old replica aside when it joins. That reads the whole state, which may outlast the timeout of an addition. */
    private void awaitSetAside(ShardDescriptor next, Peer peer) {
        if (!next.shard().equals(ShardId.METADATA)
                && superseded(next).stream()
                        .anyMatch(replica -> replica.open() && replica.peer().equals(peer.id()))) {
            ShardDescriptor served = calls.awaitLeader(next.shard(), calls.deadline())
                    .descriptor()
                    .orElseThrow();
            ShardOps.Open join = ShardOps.Open.of(served.forJoining(peer), false);
            calls.eventually(
                    calls.deadline(),
                    "node " + peer.id().node(),
                    () -> call(peer.id(), ShardOps.OPEN, join, AdminProtocol.MOST_TIMEOUT));
        }
    }

    private void reopenSplits(ShardDescriptor rebuilt) {
        if (rebuilt.standby()) {
            census.metadata().shards().stream()
                    .filter(ShardRecord::split)
                    .forEach(split -> RecoveredHalves.reopenSplit(
                            admin, split.descriptor().shard(), rebuilt.shard()));
        }
    }

    private void dropLost(ShardDescriptor shard) {
        for (Peer member : admin.members(shard.shard()).peers()) {
            if (plan.lost().contains(member.id())) {
                progress.accept(
                        "shard " + shard.shard() + ": removing " + member.id().node());
                NodeModules.removeLost(admin, shard.shard(), member.id().node());
            }
        }
    }

    /** As the metadata's leader, a build without recovery would collect the chunks of recovered shards. */
    private void excludeEarlierBuilds() {
        if (admin.typed().leader(ShardId.METADATA).versions().orElseThrow().featureLevel() < VersionSupport.ENGINES) {
            progress.accept("raising the cluster's feature level");
            new VersionRaise(calls).raiseClusterAutomatically(highestLevelOfShards());
        }
    }

    private int highestLevelOfShards() {
        return admin.typed().status().stream()
                .flatMap(node -> node.shards().stream())
                .flatMap(replica -> replica.versions().stream())
                .mapToInt(LogVersions::featureLevel)
                .max()
                .orElse(1);
    }

    private <Q, R> R call(PeerId survivor, AdminOperation<Q, R> operation, Q arguments) {
        return call(survivor, operation, arguments, ClusterCalls.remaining(calls.deadline()));
    }

    private <Q, R> R call(PeerId survivor, AdminOperation<Q, R> operation, Q arguments, Duration timeout) {
        return calls.call(new Peer(survivor, census.addressOf(survivor), Role.VOTER), operation, arguments, timeout);
    }
}
