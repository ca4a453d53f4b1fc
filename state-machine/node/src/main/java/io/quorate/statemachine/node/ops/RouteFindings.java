package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Severity;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the shards that a node leads and that take keys which their routes send elsewhere. Thread-safe; a call may block briefly. */
final class RouteFindings {
    private static final Logger log = LoggerFactory.getLogger(RouteFindings.class);
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final LocalNode node;
    private final AdminClient nodes;
    private final Function<MetadataCopy.Revision, Optional<MetadataCopy>> local;
    private final AtomicInteger nextMember = new AtomicInteger();
    private volatile Optional<MetadataCopy> known = Optional.empty();

    /** @param local returns this node's replica of the metadata if that is newer than a revision */
    RouteFindings(LocalNode node, AdminClient nodes, Function<MetadataCopy.Revision, Optional<MetadataCopy>> local) {
        this.node = node;
        this.nodes = nodes;
        this.local = local;
    }

    List<ClusterFinding> findings() {
        Optional<ShardHost> host = node.host();
        List<ManagedShard> led = host.stream()
                .flatMap(served -> served.all().stream())
                .filter(RouteFindings::couldClaim)
                .toList();
        if (led.isEmpty()) {
            return List.of();
        }
        Map<String, Route> routes = routes(host.orElseThrow());
        List<CompletableFuture<ClusterFinding>> found = led.stream()
                .flatMap(shard -> of(shard, routes).map(finding -> forLevelOf(shard, finding)).stream())
                .toList();
        return found.stream().map(CompletableFuture::join).toList();
    }

    private static boolean couldClaim(ManagedShard shard) {
        return shard.ordering() == Ordering.TOTAL
                && shard.hostedApplication().namesKeys()
                && shard.hostedApplication().leads()
                && shard.hostedApplication().instance().trimsSinceVersion().orElse(Integer.MAX_VALUE)
                        <= shard.status().versions().applyVersion();
    }

    private static Optional<ClusterFinding> of(ManagedShard replica, Map<String, Route> routes) {
        ShardId shard = replica.descriptor().shard();
        if (replica.shipping().ownedKeys().missingRule(shard, routes.values()).isEmpty()) {
            return Optional.empty();
        }
        List<String> names = routes.keySet().stream()
                .filter(name -> routes.get(name).shards().contains(shard))
                .toList();
        String message = "shard " + shard + " takes keys that route " + String.join(", ", names)
                + " sends to other shards, so a row that a command writes there cannot be found through the route";
        return Optional.of(new ClusterFinding(Code.KEYS_UNCLAIMED, "", shard.value(), message));
    }

    /**
     * Leaves out the steps that raise the level if the shard has it. The finding is a notice while a member lacks that level, because a
     * rolling upgrade waits for a healthy status after each node, and nothing can be done about the keys before its end.
     */
    private static CompletableFuture<ClusterFinding> forLevelOf(ManagedShard replica, ClusterFinding usual) {
        List<NextAction> steps = usual.actions();
        if (replica.status().versions().featureLevel() >= VersionSupport.CLAIMS) {
            return CompletableFuture.completedFuture(usual.withActions(List.of(steps.get(steps.size() - 1))));
        }
        ClusterFinding notice = new ClusterFinding(
                usual.code(), "", usual.shard(), usual.message(), steps, usual.name(), Severity.NOTICE);
        return replica.surveyVersions()
                .thenApply(
                        survey -> survey.silent().isEmpty() && survey.newest().featureLevel() >= VersionSupport.CLAIMS
                                ? usual
                                : notice)
                .exceptionally(failure -> notice)
                .completeOnTimeout(notice, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A node without a replica of the metadata asks one member of it, and otherwise goes by the routes that it has seen last. */
    private Map<String, Route> routes(ShardHost host) {
        MetadataCopy.Revision revision = known.map(MetadataCopy::revision).orElse(MetadataCopy.Revision.NONE);
        Optional<MetadataCopy> newer =
                host.find(MetadataShard.ID).isPresent() ? local.apply(revision) : fetch(host, revision);
        if (newer.isPresent()) {
            known = newer;
        }
        return known.map(copy -> copy.routes().byName()).orElse(Map.of());
    }

    private Optional<MetadataCopy> fetch(ShardHost host, MetadataCopy.Revision revision) {
        List<Peer> members = host.authority().membersOf(MetadataShard.ID).peers().stream()
                .filter(peer -> peer.role().holdsData())
                .toList();
        if (members.isEmpty()) {
            return Optional.empty();
        }
        Peer member = host.addresses().locate(members.get(Math.floorMod(nextMember.get(), members.size())));
        try {
            StatusRequest request = new StatusRequest(Optional.of(MetadataShard.ID), Optional.of(revision));
            return nodes.call(member.address(), StatusRequest.STATUS, request, TIMEOUT)
                    .metadata();
        } catch (AdminException e) {
            nextMember.incrementAndGet();
            log.debug("the routes cannot be read from {}: {}", member.address(), e.getMessage());
            return Optional.empty();
        }
    }
}
