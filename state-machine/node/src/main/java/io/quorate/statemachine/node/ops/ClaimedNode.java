package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.bootstrap.ClaimFile;
import io.quorate.statemachine.cluster.bootstrap.ClusterBootstrap;
import io.quorate.statemachine.cluster.bootstrap.NodeClaim;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.ClusterId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the claims of older clusters, and stops this node if it has bootstrapped a second one. Thread-safe; calls block. */
public final class ClaimedNode {
    private static final Logger log = LoggerFactory.getLogger(ClaimedNode.class);

    /** How long a claim is reported. Claimants repeat theirs every 10 s. */
    private static final Duration REPORTED = Duration.ofSeconds(25);

    private record Rival(ClusterId cluster, long heardNanos) {}

    private final LocalNode node;
    private final NodeDirectory directory;
    private final Optional<ClusterBootstrap> bootstrap;
    private final Consumer<NodeClaim> forward;
    private volatile Optional<ClaimFile> claim;
    private volatile Optional<Rival> rival = Optional.empty();

    /** The cluster that this node had agreed to form when it was claimed. Guarded by this. */
    private Optional<ClusterId> abandoned = Optional.empty();

    /**
     * @param claim what an earlier process has left unfinished
     * @param forward tells the other initial peers, which the claimant may not reach
     */
    public ClaimedNode(
            LocalNode node,
            NodeDirectory directory,
            Optional<ClusterBootstrap> bootstrap,
            Optional<ClaimFile> claim,
            Consumer<NodeClaim> forward) {
        this.node = node;
        this.directory = directory;
        this.bootstrap = bootstrap;
        this.claim = claim;
        this.forward = forward;
    }

    public void addTo(NodeOperations operations) {
        operations.serve(NodeClaim.CLAIM, request -> {
            answer(request);
            return MembersOperations.hello(node);
        });
        operations.status().report(this::findings);
        operations.status().report(this::awaitsItsCluster);
    }

    private synchronized void answer(NodeClaim request) {
        Optional<NodeClaim.Formed> formed = node.host()
                .map(ShardHost::addresses)
                .map(book -> new NodeClaim.Formed(
                        book.sinceMillis(node.identity().peer()), book.peers().size()));
        // A formed node that cannot start does not know which cluster is the older one.
        if (claim.isPresent()
                || formed.isEmpty()
                        && bootstrap.filter(ClusterBootstrap::isPending).isEmpty()) {
            return;
        }
        NodeClaim.Verdict verdict = request.judge(MembersOperations.hello(node), formed);
        if (verdict == NodeClaim.Verdict.REPORT) {
            rival = Optional.of(new Rival(request.claimant(), System.nanoTime()));
        } else if (verdict == NodeClaim.Verdict.STOP) {
            try {
                yieldTo(request.claimant());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            forward.accept(request);
        }
    }

    private void yieldTo(ClusterId claimant) throws IOException {
        ClusterBootstrap forming = bootstrap.orElseThrow();
        if (node.identity().cluster().isEmpty()) {
            abandoned = forming.abandonFor(claimant);
            log.warn("[{}] {}", node.identity().node(), forming.progress());
        } else {
            ClaimFile stopping = new ClaimFile(claimant, false);
            claim = Optional.of(stopping);
            forming.close();
            stopping.write(directory.path());
        }
    }

    /** Makes the node part of a cluster, unless it has given that one up for an older one. */
    public synchronized void join(ClusterId cluster) {
        if (abandoned.equals(Optional.of(cluster))) {
            throw new AdminException(AdminError.FOUNDED, bootstrap.orElseThrow().progress());
        }
        directory.join(cluster);
    }

    /** Returns why the node must serve nothing, from the moment of a claim. */
    public Optional<String> notice() {
        return claim.map(it -> "node " + node.identity().node() + " belongs to the older cluster " + it.claimant()
                + ", and has bootstrapped a second one on an empty disk. It has stopped, and keeps that one's writes for"
                + " 'quorate salvage'. Restart it, and run 'quorate repair' in the older cluster");
    }

    /** Sets the replicas of a claimed node aside, and returns true if that is done. After a failure, the next call continues. */
    public boolean stop(ShardHost host) {
        Optional<ClaimFile> stopping = claim.filter(it -> !it.stopped());
        if (stopping.isPresent()) {
            ClusterId claimant = stopping.get().claimant();
            try {
                host.setAsideAll("its node bootstrapped a second cluster beside cluster " + claimant
                        + ", which has none of its writes");
                new ClaimFile(claimant, true).write(directory.path());
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            claim = Optional.of(new ClaimFile(claimant, true));
        }
        return claim.filter(ClaimFile::stopped).isPresent();
    }

    /** A command that reaches only this node would otherwise advise creating a second cluster. */
    private List<ClusterFinding> awaitsItsCluster() {
        String name = node.identity().node().value();
        return bootstrap
                .filter(its -> node.identity().cluster().isEmpty()
                        && its.state().existing().isPresent())
                .map(
                        its -> new ClusterFinding(
                                ClusterFinding.Code.NO_CLUSTER,
                                name,
                                "",
                                name + ": " + its.progress(),
                                List.of(
                                        NextAction.inspect(
                                                "Create no cluster, because one exists. Ask one of its nodes for the status, and follow the message."))))
                .stream()
                .toList();
    }

    private List<ClusterFinding> findings() {
        String name = node.identity().node().value();
        return rival
                .filter(it -> System.nanoTime() - it.heardNanos() < REPORTED.toNanos())
                .map(it -> new ClusterFinding(
                        ClusterFinding.Code.TWO_SIDES,
                        name,
                        "",
                        "cluster " + it.cluster() + " also has a node " + name + " at " + node.address()
                                + ", and both clusters serve",
                        List.of(
                                NextAction.WAIT,
                                NextAction.inspect("Stop the outdated cluster, and keep its data directories."))))
                .stream()
                .toList();
    }
}
