package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.VersionSupport;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Makes a cluster of nodes. Two metadata shards of one cluster would be two clusters that take each other's messages for their own, so
 * the cluster id is a function of the peers that found the metadata shard ({@link #idOf}): a cluster has one set of founders, for ever.
 * Other nodes, or the same with other disks, found another cluster or none; that needs no look at nodes that may be away. Blocking.
 */
public final class ClusterFounding {
    private final ClusterCalls calls;
    private final List<String> seeds;
    private final Consumer<String> progress;

    public ClusterFounding(ClusterCalls calls, List<String> seeds, Consumer<String> progress) {
        this.calls = calls;
        this.seeds = seeds;
        this.progress = progress;
    }

    /** The cluster whose metadata shard is founded by these peers, in whatever order. */
    public static ClusterId idOf(List<Peer> founders) {
        String name =
                founders.stream().map(peer -> peer.id().toString()).sorted().collect(Collectors.joining(" "));
        return new ClusterId(UUID.nameUUIDFromBytes(("quorate " + name).getBytes(StandardCharsets.UTF_8)));
    }

    /** Bootstraps the cluster, which needs every seed, or confirms that it exists, which needs only the metadata leader. */
    public ClusterId found(int voters) {
        long deadline = calls.deadline();
        List<String> first = seeds.subList(0, Math.min(voters, seeds.size()));
        Map<String, NodeStatus> nodes = new TreeMap<>();
        return calls.eventually(deadline, "the nodes at " + seeds, () -> survey(first, nodes))
                .map(cluster -> complete(cluster, nodes, deadline))
                .orElseGet(() -> bootstrap(voters, nodes, deadline));
    }

    /** Fills in the statuses by seed. Returns the cluster if it exists as asked; otherwise fails unless every seed answers. */
    private Optional<ExistingCluster> survey(List<String> first, Map<String, NodeStatus> nodes) {
        nodes.clear();
        Map<String, AdminException> silent = new LinkedHashMap<>();
        for (String seed : seeds) {
            try {
                nodes.put(seed, calls.call(seed, StatusRequest.STATUS, StatusRequest.ALL));
            } catch (AdminException e) {
                if (!Attempts.isSilence(e)) {
                    throw e;
                }
                silent.put(seed, e);
            }
        }
        checkNames(nodes);
        Map<String, Peer> answering = new TreeMap<>();
        nodes.forEach((seed, node) -> answering.put(seed, peerOf(node)));
        Optional<ExistingCluster> existing = mayExist(first, nodes)
                ? Optional.of(ExistingCluster.read(calls)).filter(cluster -> cluster.matches(first, answering))
                : Optional.empty();
        silent.forEach((seed, failure) -> {
            if (existing.filter(cluster ->
                            first.contains(seed) || cluster.nodeAt(seed).isPresent())
                    .isEmpty()) {
                throw failure;
            }
        });
        silent.values().forEach(failure -> progress.accept(failure.getMessage()));
        return existing;
    }

    /** Returns whether to wait for a metadata leader. A bootstrap that was interrupted may get none until it is continued. */
    private static boolean mayExist(List<String> first, Map<String, NodeStatus> nodes) {
        Set<String> clusters = membersByCluster(nodes).keySet();
        List<NodeStatus> answering =
                first.stream().filter(nodes::containsKey).map(nodes::get).toList();
        if (clusters.isEmpty()
                || !answering.stream().allMatch(node -> node.cluster().isPresent())) {
            return false;
        }
        List<Peer> peers = answering.stream().map(ClusterFounding::peerOf).toList();
        return peers.size() < first.size()
                || isAtWork(nodes, peers)
                || !clusters.contains(idOf(peers).toString()) && hostsMetadata(nodes);
    }

    private static boolean hostsMetadata(Map<String, NodeStatus> nodes) {
        return nodes.values().stream()
                .anyMatch(node -> node.replica(MetadataShard.ID).isPresent());
    }

    /** Adds the seeds that the cluster does not have yet. */
    private ClusterId complete(ExistingCluster cluster, Map<String, NodeStatus> nodes, long deadline) {
        progress.accept("the cluster exists already");
        nodes.forEach((seed, node) -> {
            if (!cluster.has(peerOf(node).id())) {
                join(seed, cluster.id(), deadline);
                calls.register(peerOf(node), node.featureLevels().orElseThrow(), calls.afterProgress(deadline));
            }
        });
        return cluster.id();
    }

    private void join(String seed, ClusterId cluster, long deadline) {

        calls.eventually(
                calls.afterProgress(deadline),
                "node at " + seed,
                () -> calls.call(seed, NodeOps.JOIN, new NodeOps.Join(cluster)));
    }

    private ClusterId bootstrap(int voters, Map<String, NodeStatus> nodes, long deadline) {
        List<Peer> peers = seeds.stream().map(seed -> peerOf(nodes.get(seed))).toList();
        List<Peer> founders = peers.subList(0, Math.min(voters, peers.size()));
        ClusterId cluster = idOf(founders);
        checkClusters(nodes, cluster, founders);
        calls.binding().bind(cluster);
        seeds.forEach(seed -> join(seed, cluster, deadline));
        ShardDescriptor metadata =
                new ShardDescriptor(cluster, MetadataShard.ID, Generation.FIRST, MetadataShard.APPLICATION, founders);
        open(metadata, !isAtWork(nodes, founders), deadline);
        calls.onMetadata(ShardOps.SEED, metadata, calls.afterProgress(deadline));
        raiseIfNew(nodes.values(), calls.afterProgress(deadline));
        // The founders come last, because the status knows of an unfinished bootstrap by a founder that is not
        // registered.
        for (int count = 0; count < peers.size(); count++) {
            int i = (founders.size() + count) % peers.size();
            calls.register(
                    peers.get(i), nodes.get(seeds.get(i)).featureLevels().orElseThrow(), calls.afterProgress(deadline));
        }
        return cluster;
    }

    /**
     * Starts a new cluster at the newest feature level that all its nodes have. A cluster with a registered node is not new: its
     * operator decides when to raise it, because there is no way back.
     */
    private void raiseIfNew(Collection<NodeStatus> nodes, long deadline) {
        int level = nodes.stream()
                .mapToInt(node -> node.featureLevels().orElseThrow().newest())
                .min()
                .orElse(0);
        if (level < VersionSupport.ENGINES || !calls.nodes(deadline).isEmpty()) {
            return;
        }
        VersionRaise versions = new VersionRaise(calls);
        Attempts.settled(
                deadline,
                "the members of the metadata shard",
                () -> versions.survey(MetadataShard.ID),
                survey -> survey.silent().isEmpty());
        LogOps.Raise raise = new LogOps.Raise(MetadataShard.ID, Optional.of(level), Optional.empty(), Optional.empty());
        calls.onMetadata(LogOps.RAISE, raise, calls.afterProgress(deadline));
    }

    private void open(ShardDescriptor metadata, boolean found, long deadline) {
        for (Peer peer : metadata.peers()) {
            progress.accept("metadata shard on " + peer.id().node());
            calls.eventually(
                    calls.afterProgress(deadline),
                    "metadata shard on " + peer.address(),
                    () -> calls.call(peer.address(), ShardOps.OPEN, ShardOps.Open.of(metadata, found)));
        }
        if (found) {
            beginElection(metadata);
        }
    }

    /** Saves the wait for an election timeout. The node does nothing if there has been an election. */
    private void beginElection(ShardDescriptor metadata) {
        try {
            calls.call(metadata.peers().get(0).address(), ShardOps.LEAD, metadata);
        } catch (AdminException e) {
            progress.accept("waiting for an election: " + e.getMessage());
        }
    }

    private static Peer peerOf(NodeStatus node) {
        return new Peer(node.peer(), node.address(), Role.VOTER);
    }

    private static void checkNames(Map<String, NodeStatus> nodes) {
        Map<String, String> names = new TreeMap<>();
        nodes.forEach((seed, node) -> {
            String other = names.put(node.node().value(), seed);
            if (other != null) {
                throw new AdminException(
                        "DUPLICATE_NODE",
                        "the nodes at " + other + " and " + seed
                                + " have the same name; names must be unique in a cluster");
            }
        });
    }

    private static Map<String, Set<String>> membersByCluster(Map<String, NodeStatus> nodes) {
        Map<String, Set<String>> members = new TreeMap<>();
        nodes.values().forEach(node -> {
            String cluster = node.cluster().map(ClusterId::toString).orElse(null);
            if (cluster != null) {
                members.computeIfAbsent(cluster, unseen -> new TreeSet<>())
                        .add(node.peer().toString());
            }
        });
        if (members.size() > 1) {
            throw new AdminException("WRONG_CLUSTER", "these nodes are parts of different clusters: " + members);
        }
        return members;
    }

    /** @throws AdminException if a node is part of another cluster than the one that is to be founded; nothing was changed then */
    private static void checkClusters(Map<String, NodeStatus> nodes, ClusterId wanted, List<Peer> founders) {
        Map<String, Set<String>> members = membersByCluster(nodes);
        if (!members.isEmpty() && !members.containsKey(wanted.toString())) {
            List<PeerId> ids = founders.stream().map(Peer::id).toList();
            throw new AdminException(
                    "FOUNDED",
                    members.values().iterator().next() + " are part of cluster "
                            + members.keySet().iterator().next() + ", whose initial members are not " + ids
                            + ": its metadata shard exists, or is about to, elsewhere. To repeat an 'init', name the same"
                            + " nodes first, with the same number of voters. Nodes that are new, or have lost their disk,"
                            + " become part of that cluster by 'quorate peers add' or 'quorate nodes replace'");
        }
    }

    /**
     * True if a majority has founded the metadata shard already: then its members may be others by now, and whoever comes late joins. As
     * {@link io.quorate.statemachine.cluster.controller.ShardReconciler} does it.
     */
    private static boolean isAtWork(Map<String, NodeStatus> nodes, List<Peer> founders) {
        Set<PeerId> first = founders.stream().map(Peer::id).collect(Collectors.toSet());
        return nodes.values().stream()
                .flatMap(node -> node.replica(MetadataShard.ID).stream())
                .anyMatch(replica -> {
                    Set<PeerId> now = replica.peers().stream().map(Peer::id).collect(Collectors.toSet());
                    return replica.leads() || !now.isEmpty() && !now.equals(first);
                });
    }
}
