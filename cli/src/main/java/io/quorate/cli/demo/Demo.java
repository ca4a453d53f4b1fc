package io.quorate.cli.demo;

import io.quorate.cli.local.LogCheck;
import io.quorate.cli.local.LogFeed;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.TrialJvm;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.TaskThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the demonstration: founds a cluster of three processes, feeds it, kills the leader with -9 in the middle and starts it again,
 * adds a fourth peer, removes one, and compares. Every step happens while entries are being fed. It ends by itself, whatever hangs.
 */
public final class Demo extends LimitedRun<DemoReport> {
    private static final Logger log = LoggerFactory.getLogger(Demo.class);
    static final ShardId SHARD = new ShardId("demo");
    private static final int NODES = 4;
    /** For nodes that live for less than a minute: what the second compiler makes of their code would come too late, and cost more. */
    static final List<String> JVM_ARGS = TrialJvm.options(System.getenv());

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final List<Bytes> entries;
    private final Consensus consensus;

    private volatile Map<Integer, Lsn> acknowledged = Map.of();

    /** @param entries what to feed, at least one */
    public Demo(List<Bytes> entries, Consensus consensus, DemoProgress progress) {
        super(NODES, progress);
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("nothing to feed: the input is empty");
        }
        this.entries = List.copyOf(entries);
        this.consensus = consensus;
    }

    @Override
    DemoReport steps(NodeProcesses cluster, ClusterAdmin admin, Optional<String> kept)
            throws IOException, InterruptedException {
        progress.follow(() -> acknowledged.size() + " of " + entries.size() + " entries acknowledged");
        progress.step("starting three nodes at " + cluster.addresses(3));
        cluster.launchAll(NODES - 1);
        admin.init(3);
        admin.typed().createShard(SHARD, "log", List.of(), 3, consensus);
        cluster.launch(NODES);
        try (QuorateClient client = cluster.client(3, progress.timeout())) {
            return feed(cluster, admin, new LogFeed(client.shard(SHARD), entries), kept);
        }
    }

    private DemoReport feed(NodeProcesses cluster, ClusterAdmin admin, LogFeed feed, Optional<String> kept)
            throws IOException, InterruptedException {
        acknowledged = feed.acknowledged();
        int quarter = Math.max(1, entries.size() / 4);
        progress.step("feeding " + entries.size() + " entries");
        feed.feedTo(quarter);
        SlowMembers.await(admin, SHARD);
        String leader = admin.typed().leader(SHARD).node().value();
        int number = NodeProcesses.number(leader);
        progress.step("killing the leader, " + leader + ", with -9");
        CompletableFuture<Void> fed = beside(() -> feed.feedTo(Math.min(2 * quarter, entries.size())));
        feed.awaitAnswered(Math.min(quarter + Math.max(1, quarter / 4), entries.size()));
        cluster.kill(number);
        DemoReport.Killed killed = new DemoReport.Killed(
                leader,
                cluster.process(number).exitStatus().orElseThrow(),
                feed.acknowledged().size());
        await(fed);
        progress.step("starting " + leader + " again, adding n4");
        during(feed, 3 * quarter, () -> {
            cluster.restart(number);
            cluster.awaitListening(number);
            cluster.awaitListening(NODES);
            admin.addPeer(SHARD, cluster.address(NODES), true);
        });
        String removed = leader.equals("n1") ? "n2" : "n1";
        progress.step("removing " + removed);
        during(feed, entries.size(), () -> admin.removePeer(SHARD, new NodeId(removed)));
        progress.step("comparing");
        return compare(admin, feed, killed, removed, kept);
    }

    /** Feeds up to a position while a step is done beside it; ends when both are done. */
    private void during(LogFeed feed, int end, Step step) throws IOException, InterruptedException {
        CompletableFuture<Void> done = beside(step);
        feed.feedTo(Math.min(end, entries.size()));
        await(done);
    }

    private static CompletableFuture<Void> beside(Step step) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        step.run();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new CompletionException(e);
                    }
                },
                TaskThreads.AT_ONCE);
    }

    private static void await(CompletableFuture<Void> step) throws IOException, InterruptedException {
        try {
            step.get();
        } catch (ExecutionException e) {
            throw LimitedRun.cause(e);
        }
    }

    /** Reads what each voter of the shard holds. */
    static List<DemoReport.Voter> voters(ClusterAdmin admin, LogCheck check, DemoProgress progress) {

        List<DemoReport.Voter> voters = new ArrayList<>();
        for (Peer member : admin.typed().leader(SHARD).peers()) {
            if (member.role() == Role.VOTER) {
                String node = member.id().node().value();
                String address = member.address();
                LogCheck.Held held =
                        check.check(address, read -> progress.detail("read " + read + " entries of " + node));
                voters.add(new DemoReport.Voter(node, 0, "", held.entries(), held.found()));
            }
        }
        return DemoReport.atOneLsn(() -> withDigests(voters, digests(admin)));
    }

    private static List<DemoReport.Voter> withDigests(List<DemoReport.Voter> voters, Map<String, Digest> digests) {
        return voters.stream()
                .map(voter -> new DemoReport.Voter(
                        voter.node(),
                        digests.get(voter.node()).lsn().value(),
                        digests.get(voter.node()).sha256(),
                        voter.entries(),
                        voter.found()))
                .toList();
    }

    private DemoReport compare(
            ClusterAdmin admin, LogFeed feed, DemoReport.Killed killed, String removed, Optional<String> kept) {
        LogCheck check = new LogCheck(admin, SHARD, entries, feed.acknowledged());
        List<DemoReport.Voter> voters = voters(admin, check, progress);
        feed.failed().forEach((position, outcome) -> log.warn("entry {} ended as {}", position, outcome));
        return new DemoReport(
                feed.sent(),
                feed.acknowledged().size(),
                DemoReport.found(voters),
                feed.longestGapMillis(),
                killed,
                NodeProcesses.name(NODES),
                removed,
                DemoReport.equal(feed.sent(), feed.acknowledged().size(), voters),
                voters,
                kept.orElse(null));
    }

    /** By node. A replica that did not answer has an empty digest. */
    static Map<String, Digest> digests(ClusterAdmin admin) {
        Digest none = new Digest(Lsn.ZERO, 0, "", 0);
        Map<String, Digest> digests = new TreeMap<>();
        var results = admin.typed().digests(SHARD);
        results.forEach((node, result) -> digests.put(node, result.reply().orElse(none)));
        return digests;
    }
}
