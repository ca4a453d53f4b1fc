package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.node.ops.LocalNode;
import io.quorate.statemachine.node.ops.LossRecorder;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.node.stripe.ChunkSurveys;
import io.quorate.statemachine.node.stripe.GrpcChunkNodes;
import io.quorate.statemachine.node.stripe.StripeKeeper;
import io.quorate.statemachine.node.watch.ChunkHosts;
import io.quorate.statemachine.node.watch.DutyRunner;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.stripe.store.GroupSweep;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's periodic work on striped objects, and its connections to the nodes that hold their chunks. */
final class NodeStripes implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeStripes.class);

    private final LocalNode node;
    private final GrpcChunkNodes chunkNodes;
    private final StripeKeeper keeper;
    private final ChunkSurveys surveys;

    NodeStripes(
            NodeConfig config,
            LocalNode node,
            AdminConnector connector,
            LossRecorder losses,
            Consumer<ScrubOps.Outcome> scrubs,
            ThreadOwner threads) {
        this.node = node;
        ChunkHosts hosts = new ChunkHosts(config.address(), connector, this::addressOf);
        this.chunkNodes = new GrpcChunkNodes(this::cluster, hosts, config.tls());
        this.keeper = new StripeKeeper(
                chunkNodes,
                () -> node.host().map(ShardHost::all).orElse(List.of()),
                () -> node.host().map(shards -> shards.served().active()).orElse(List.of()),
                this::sweep,
                losses::record,
                threads);
        keeper.reportScrubsTo(scrubs);
        this.surveys = new ChunkSurveys(chunkNodes, hosts::refresh, keeper::rebuildSoon, threads);
    }

    private ClusterId cluster() {
        return node.identity().cluster().orElseThrow();
    }

    private String addressOf(PeerId peer, String recorded) {
        return node.host()
                .map(shards -> shards.addresses().addressOf(peer, recorded))
                .orElse(recorded);
    }

    GrpcChunkNodes chunkNodes() {
        return chunkNodes;
    }

    NodeModule healthModule() {
        return new ChunkHealthModule(surveys);
    }

    void addTo(DutyRunner duties, Periods periods) {
        duties.add("stripes", periods.stripeCheck(), keeper::keep);
        duties.add("scrub", periods.stripeCheck(), keeper::check);
    }

    /** On the metadata shard's leader, removes the chunks of shards that no longer exist. */
    void sweep() {
        try {
            node.host()
                    .flatMap(shards -> shards.find(MetadataShard.ID))
                    .filter(shard -> shard.status().leads())
                    .map(MetadataShard::new)
                    .ifPresent(metadata -> GroupSweep.run(chunkNodes, metadata::groups)
                            .forEach(group -> log.info(
                                    "[{}] chunks of group {} are removed",
                                    node.identity().node(),
                                    group)));
        } catch (AdminException e) {
            log.info(
                    "[{}] cannot see now which chunks belong to no shard: {}",
                    node.identity().node(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        chunkNodes.close();
    }
}
