package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.cluster.controller.RouteOperations;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.BuildInfo;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.ReportedFinding;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.cluster.status.TransferStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.stripe.StripeKeeper;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.health.HaltedEntry;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gathers a node's status. Thread-safe; calls block. */
final class StatusOperation {
    private static final Logger log = LoggerFactory.getLogger(StatusOperation.class);

    // The parts of the node that know these set them when they start.
    volatile Supplier<List<NodeStatus.Lapse>> lapses = List::of;
    volatile Supplier<List<SetAsideReplica>> setAside = List::of;
    volatile Supplier<Optional<NodeUsage>> usage = Optional::empty;
    private volatile Optional<Supplier<NodeStatus.Monitor>> monitor = Optional.empty();

    private final List<Supplier<List<ClusterFinding>>> sources = new CopyOnWriteArrayList<>();
    private final LocalNode node;
    private final OpenFailures unopened;
    private final AccessControl access;

    StatusOperation(LocalNode node, OpenFailures unopened, AccessControl access) {
        this.node = node;
        this.unopened = unopened;
        this.access = access;
    }

    /** Adds the health monitor's view, and returns what removes it. */
    Runnable include(Supplier<NodeStatus.Monitor> view) {
        monitor = Optional.of(view);
        return () -> monitor = Optional.empty();
    }

    /** Adds a source of findings, which every full status asks, and returns what removes it. */
    Runnable report(Supplier<List<ClusterFinding>> source) {
        sources.add(source);
        return () -> sources.remove(source);
    }

    private List<ReportedFinding> findings(List<ReplicaStatus> replicas) {
        Stream<ClusterFinding> room =
                node.host().flatMap(host -> RoomFindings.of(node.identity().node(), host)).stream();

        return Stream.concat(
                        sources.stream().flatMap(source -> source.get().stream()),
                        Stream.concat(room, LoadFindings.of(node, replicas)))
                .map(ClusterFinding::toReport)
                .toList();
    }

    NodeStatus answer(StatusRequest request) {
        Optional<ShardHost> host = node.host();
        Optional<ClusterFacts> facts = host.map(shards -> shards.authority().facts());
        boolean all = request.shard().isEmpty();
        List<ShardId> named = List.of(MetadataShard.ID, request.shard().orElse(MetadataShard.ID));
        List<ReplicaStatus> replicas = host.stream()
                .flatMap(served -> all
                        ? served.all().stream()
                        : named.stream().distinct().flatMap(shard -> served.find(shard).stream()))
                .map(shard -> replica(host.get(), shard, request.brief().isEmpty()))
                .toList();
        Map<String, String> failures = new TreeMap<>();
        unopened.current().forEach((shard, why) -> failures.put(shard.value(), why));
        Map<String, Generation> floors = new TreeMap<>();
        for (ShardId shard : named) {
            facts.filter(known -> known.of(shard).isPresent())
                    .ifPresent(known ->
                            floors.put(shard.value(), known.floorOf(shard).generation()));
        }
        NodeIdentity self = node.identity();
        return new NodeStatus(
                Optional.of(VersionSupport.FEATURE_LEVELS),
                node.dismissal(),
                node.startFailure(),
                self.node(),
                self.peer(),
                node.address(),
                node.run(),
                self.cluster(),
                replicas,
                failures,
                host.map(shards -> marked(shards.damaged().reasons())).orElse(Map.of()),
                host.map(shards -> others(shards, named, all)).orElse(List.of()),
                facts.map(ClusterFacts::era),
                floors,
                all && host.isPresent() ? host.get().authority().problems() : List.of(),
                all ? lapses.get() : List.of(),
                all ? setAside.get() : List.of(),
                access.rejection(),
                all ? monitor.map(Supplier::get) : Optional.empty(),
                request.brief().flatMap(this::metadataAfter),
                request.brief().flatMap(brief -> usage.get()),
                Optional.of(BuildInfo.CURRENT.release()),
                Optional.of(BuildInfo.CURRENT.commit()),
                all ? findings(replicas) : List.of());
    }

    /** The exception of a damaged store, or of an application's own state, may quote rows. */
    private static Map<String, String> marked(Map<String, String> reasons) {
        Map<String, String> marked = new TreeMap<>(reasons);
        marked.replaceAll((shard, why) -> StoredText.of(new ShardId(shard), why));
        return marked;
    }

    /** Names the members of the replicas that the reply leaves out, and of the named shards that this node does not serve. */
    private static List<String> others(ShardHost host, List<ShardId> named, boolean all) {
        Set<Peer> members = all
                ? Set.of()
                : host.served().members(shard -> shard.descriptor().peers());
        Set<String> addresses = new TreeSet<>();
        members.forEach(peer -> addresses.add(host.addresses().locate(peer).address()));
        for (ShardId shard : named) {
            if (!host.find(shard).map(host.authority()::rule).equals(Optional.of(Ruling.SERVE))) {
                host.authority().membersOf(shard).peers().forEach(peer -> addresses.add(peer.address()));
            }
        }
        return List.copyOf(addresses);
    }

    private static ReplicaStatus replica(ShardHost host, ManagedShard shard, boolean full) {
        ShardDescriptor descriptor = shard.descriptor();
        // This is read first, so that everything below is at least as new.
        OptionalLong ready =
                shard.ordering() == Ordering.TOTAL ? shard.shipping().fencing().readyEpoch() : OptionalLong.empty();
        LogStatus status = shard.status();
        Optional<Standing> standing = shard.ordering() == Ordering.TOTAL
                ? Optional.of(shard.shipping().standing())
                : Optional.empty();
        Optional<Standing> guarded = standing.filter(its -> its.guard().restriction() != ShardGuard.Restriction.NONE);
        Optional<Standing> details = standing.filter(its -> full);
        boolean briefLeader = !full && standing.isPresent() && status.leads();
        int parts = briefLeader
                ? shard.objects().published().stream()
                        .mapToInt(object -> object.seats().size())
                        .sum()
                : 0;
        return new ReplicaStatus(
                descriptor.shard(),
                descriptor.application(),
                descriptor.generation(),
                descriptor.consensus().engine(),
                full
                        ? Optional.of(descriptor.withPeers(host.addresses().locate(descriptor.peers())))
                        : Optional.empty(),
                status.self(),
                status.leader(),
                status.leads(),
                status.epoch(),
                status.applied().value(),
                status.appliedIndex(),
                status.committedIndex(),
                status.receivedBytes(),
                full ? Optional.of(status.versions()) : Optional.empty(),
                status.health(),
                full || status.leads() || status.leader().isEmpty() ? status.peers() : List.of(),
                full,
                full
                        ? shard.objects()
                                .tiering()
                                .map(policy -> policy.form().redundancy().toString())
                        : Optional.empty(),
                full && guarded.isPresent(),
                guarded.map(its -> !its.standby() && shard.shipping().fencing().isFenced()),
                standing.map(Standing::standby),
                details.map(Standing::copying),
                details.map(its -> its.history().life()),
                details.map(its -> its.history().encode()),
                details.flatMap(Standing::fork),
                host.authority().rule(shard) != Ruling.SERVE,
                !full && standing.isPresent() ? SlotOperations.list(shard) : List.of(),
                parts,
                parts > 0 ? StripeKeeper.missingParts(shard) : 0,
                "",
                status.problemKind().map(Enum::name).orElse(""),
                status.leads() && !ready.equals(OptionalLong.of(status.epoch())),
                full ? VersionOperations.needed(shard, status) : Optional.empty(),
                host.transfers()
                        .progressOf(descriptor.groupId())
                        .map(now -> new TransferStatus(
                                now.phase().name(),
                                now.receivedBytes(),
                                now.totalBytes(),
                                now.retries(),
                                now.stalled())),
                host.entries().halted(descriptor.groupId()).map(HaltedEntry::lsn),
                status.neededIndex());
    }

    Optional<MetadataCopy> metadataAfter(MetadataCopy.Revision known) {
        try {
            return node.host()
                    .flatMap(host -> host.find(MetadataShard.ID))
                    .map(MetadataShard::local)
                    .filter(local ->
                            new MetadataCopy.Revision(local.generation().value(), local.appliedLsn()).isAfter(known))
                    .map(local -> new MetadataCopy(
                            local.generation().value(),
                            local.appliedLsn(),
                            local.list(NodeRecord.PREFIX, NodeRecord.class),
                            local.list(ShardRecord.PREFIX, ShardRecord.class),
                            local.document(FailoverRecord.KEY).value().map(state -> state.get(FailoverRecord.POLICY)),
                            new MetadataCopy.Routes(RouteOperations.present(local))));
        } catch (AdminException e) {
            log.debug("the status lacks the metadata: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
