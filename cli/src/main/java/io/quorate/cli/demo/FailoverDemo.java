package io.quorate.cli.demo;

import io.quorate.cli.local.BackgroundFeed;
import io.quorate.cli.local.LogFeed;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.failover.FailoverAdmin;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Kills a shard's leader under load, and then only watches while the cluster replaces it with a spare. */
public final class FailoverDemo extends LimitedRun<FailoverDemo.Result> {

    private static final ShardId SHARD = Demo.SHARD;
    private static final int VOTERS = 3;
    private static final int SPARE = 4;
    private static final int BATCH = 50;
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(3);

    /**
     * What the demonstration found.
     *
     * @param restoredMillis from the kill until both shards had three live voters again
     * @param equal true if every entry was acknowledged, and three voters hold exactly those entries
     * @param directory where the nodes' logs and data are; null unless they were kept
     */
    public record Result(
            int sent,
            int acknowledged,
            long longestGapMillis,
            DemoReport.Killed killed,
            long restoredMillis,
            List<String> metadataVoters,
            List<DemoReport.Voter> voters,
            boolean equal,
            String directory) {}

    private final Consensus consensus;

    /** @param consensus an engine with a leader */
    public FailoverDemo(Consensus consensus, DemoProgress progress) {
        super(SPARE, progress);
        this.consensus = consensus;
    }

    @Override
    Result steps(NodeProcesses nodes, ClusterAdmin admin, Optional<String> kept)
            throws IOException, InterruptedException {
        progress.step("starting three voters and a spare");
        nodes.found(admin, VOTERS, SPARE);
        admin.typed().createShard(SHARD, "log", NodeProcesses.ids(1, VOTERS), VOTERS, consensus);
        try (QuorateClient client = nodes.client(VOTERS, progress.timeout());
                BackgroundFeed feed = new BackgroundFeed(client, SHARD, BATCH)) {
            progress.step(
                    "appending entries; a node is replaced " + REPLACE_AFTER.toSeconds() + " s after it has failed");
            feed.awaitMore(10 * BATCH);
            SlowMembers.await(admin, SHARD);
            FailoverAdmin.of(admin).enable(REPLACE_AFTER);
            return killAndWatch(nodes, admin, feed, kept);
        }
    }

    private Result killAndWatch(NodeProcesses nodes, ClusterAdmin admin, BackgroundFeed feed, Optional<String> kept)
            throws InterruptedException {
        NodeId leader = admin.typed().leader(SHARD).node();
        progress.step("killing the leader, " + leader + ", with -9");
        ChildProcess process = nodes.process(NodeProcesses.number(leader.value()));
        long killedAt = System.nanoTime();
        process.kill();
        DemoReport.Killed killed =
                new DemoReport.Killed(leader.value(), process.exitStatus().orElseThrow(), feed.acknowledged());
        while (!isRedundantWithout(admin, leader)) {
            feed.awaitMore(2 * BATCH);
        }
        long restoredMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedAt);
        feed.awaitMore(5 * BATCH);
        LogFeed fed = feed.stop();
        progress.step("comparing");
        List<DemoReport.Voter> voters = Demo.voters(admin, feed.check(admin), progress);
        return new Result(
                fed.sent(),
                feed.acknowledged(),
                fed.longestGapMillis(),
                killed,
                restoredMillis,
                votersOf(admin, MetadataShard.ID),
                voters,
                DemoReport.equal(fed.sent(), feed.acknowledged(), voters),
                kept.orElse(null));
    }

    private boolean isRedundantWithout(ClusterAdmin admin, NodeId dead) {
        List<String> metadata = votersOf(admin, MetadataShard.ID);
        List<String> data = votersOf(admin, SHARD);
        progress.step("voters of meta: " + String.join(" ", metadata) + "; of demo: " + String.join(" ", data));
        return Stream.of(metadata, data).allMatch(voters -> voters.size() == VOTERS && !voters.contains(dead.value()));
    }

    private static List<String> votersOf(ClusterAdmin admin, ShardId shard) {
        return admin.members(shard).roles().entrySet().stream()
                .filter(member -> member.getValue() == Role.VOTER)
                .map(member -> member.getKey().value())
                .toList();
    }
}
