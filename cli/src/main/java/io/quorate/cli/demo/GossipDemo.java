package io.quorate.cli.demo;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.local.ReplicaReads;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.KeyState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Demonstrates a multi-master shard on five processes. All are written to at once; one is cut off and takes writes alone; another loses
 * its disk and is replaced; and in the end all must hold every acknowledged write. Used once.
 */
public final class GossipDemo extends LimitedRun<GossipDemo.Report> {

    private static final ShardId SHARD = Demo.SHARD;
    private static final int NODES = 5;
    private static final int WIPED = 4;
    private static final int CUT_OFF = 5;
    private static final int WRITES_PER_ROUND = 200;
    private static final long POLL_NANOS = 200_000_000;
    private static final Bytes COUNTER = Bytes.utf8("counter");
    private static final Bytes CONTESTED = Bytes.utf8("contested");

    private final Set<Bytes> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> taken = new ConcurrentHashMap<>();
    private final AtomicLong increments = new AtomicLong();

    private int rounds;

    /**
     * What the demonstration found.
     *
     * @param acknowledged puts of distinct keys that were acknowledged
     * @param increments acknowledged increments of one counter
     * @param equal true if every replica holds exactly these, and all have one digest
     * @param directory where the nodes' logs and data are, if they were kept
     */
    public record Report(
            int acknowledged,
            long increments,
            String cutOff,
            String wiped,
            boolean equal,
            List<Replica> replicas,
            String directory) {
        public Report {
            replicas = List.copyOf(replicas);
        }

        /** Returns the report for people. */
        public String text() {
            StringBuilder text = new StringBuilder(String.format(
                    Locale.ROOT,
                    "acknowledged   %d puts, %d increments%ncut off        %s    wiped %s%n",
                    acknowledged,
                    increments,
                    cutOff,
                    wiped));
            replicas.forEach(replica -> text.append(String.format(
                    Locale.ROOT,
                    "%-14s took %d puts, holds %d, counter %d, sha256 %s%n",
                    replica.node(),
                    replica.took(),
                    replica.found(),
                    replica.counter(),
                    replica.digest())));
            return text.append(equal ? "all equal" : "NOT EQUAL: a bug; --keep leaves the nodes' logs")
                    .toString();
        }
    }

    /**
     * One replica at the end.
     *
     * @param took puts that this node acknowledged
     * @param found acknowledged puts that it holds
     */
    public record Replica(String node, int took, int found, long counter, String digest) {}

    /** @param progress receives a line for each step */
    public GossipDemo(DemoProgress progress) {
        super(NODES, progress);
    }

    @Override
    Report steps(NodeProcesses nodes, ClusterAdmin admin, Optional<String> kept)
            throws IOException, InterruptedException {
        progress.follow(() -> acknowledged.size() + " puts acknowledged");
        progress.step("starting five nodes at " + nodes.addresses(NODES));
        nodes.found(admin, 3, NODES);
        admin.typed().createShard(SHARD, "kv", List.of(), NODES, Consensus.GOSSIP);
        progress.step("writing to all five at once");
        write(nodes, 1, NODES, progress.timeout());
        cutOff(nodes, progress.timeout());

        progress.step("killing n4 with -9, deleting its disk, and adding it again");
        nodes.kill(WIPED);
        DurableFiles.deleteTree(nodes.dataDirectory(WIPED));
        nodes.restart(WIPED);
        admin.removePeer(SHARD, new NodeId(NodeProcesses.name(WIPED)));
        nodes.awaitListening(WIPED);
        admin.addPeer(SHARD, nodes.address(WIPED), true);
        progress.step("writing to all five at once");
        write(nodes, 1, NODES, progress.timeout());
        progress.step("waiting for the replicas to converge");
        return compare(nodes, admin, kept);
    }

    /** The two sides of the partition take turns, so that neither can reach the other while it is written to. */
    private void cutOff(NodeProcesses nodes, Duration timeout) throws IOException, InterruptedException {
        progress.step("killing n5 with -9, and writing to the other four");
        nodes.kill(CUT_OFF);
        write(nodes, 1, CUT_OFF - 1, timeout);
        progress.step("freezing those four, and starting n5, which takes writes although it reaches no other node");
        IntStream.range(1, CUT_OFF).forEach(node -> nodes.process(node).pause());
        nodes.restart(CUT_OFF);
        nodes.awaitListening(CUT_OFF);
        write(nodes, CUT_OFF, CUT_OFF, timeout);
        IntStream.range(1, CUT_OFF).forEach(node -> nodes.process(node).resume());
    }

    private void write(NodeProcesses nodes, int first, int last, Duration timeout)
            throws IOException, InterruptedException {
        int round = ++rounds;
        List<Callable<Void>> writers = new ArrayList<>();
        IntStream.rangeClosed(first, last)
                .forEach(node -> writers.add(() -> {
                    try (QuorateClient client = QuorateClient.create(
                            ClientConfig.of(nodes.address(node)).withTimeout(timeout))) {
                        write(client.shard(SHARD), node, round);
                    }
                    return null;
                }));
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("demo-writer"));
        try {
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw LimitedRun.cause(e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void write(ShardClient shard, int node, int round) {
        // With concern ONE, a write could be lost with the disk that is about to be deleted.
        WriteConcern concern = node == WIPED ? WriteConcern.MAJORITY : WriteConcern.ONE;
        KvClient kv = KvClient.of(shard).withConcern(concern);
        IntStream.range(0, WRITES_PER_ROUND)
                .mapToObj(i -> Bytes.utf8("key/" + round + "/" + node + "/" + i))
                .map(key -> kv.putAsync(key, key).thenAccept(written -> {
                    acknowledged.add(key);
                    taken.merge(written.receipt().orElseThrow().replica().value(), 1, Integer::sum);
                }))
                .toList()
                .forEach(CompletableFuture::join);
        kv.put(CONTESTED, Bytes.utf8(round + "/" + node));
        MultiMasterClient.of(shard).withConcern(concern).increment(COUNTER, 1);
        increments.incrementAndGet();
    }

    private Report compare(NodeProcesses nodes, ClusterAdmin admin, Optional<String> kept) throws InterruptedException {
        Map<String, Digest> digests = Demo.digests(admin);
        while (digests.size() < NODES
                || digests.values().stream().map(Digest::sha256).distinct().count() > 1) {
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            digests = Demo.digests(admin);
        }
        List<Replica> replicas = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            String name = NodeProcesses.name(node);
            List<KeyState> states = ReplicaReads.all(admin, SHARD, nodes.address(node));
            long found = states.stream()
                    .filter(state ->
                            acknowledged.contains(state.key()) && state.value().equals(Optional.of(state.key())))
                    .count();
            long counter = states.stream()
                    .mapToLong(state -> state.counter().orElse(0))
                    .sum();
            replicas.add(new Replica(
                    name,
                    taken.getOrDefault(name, 0),
                    (int) found,
                    counter,
                    digests.get(name).sha256()));
        }
        boolean equal = replicas.stream()
                .allMatch(replica -> replica.found() == acknowledged.size()
                        && replica.counter() == increments.get()
                        && !replica.digest().isEmpty());
        return new Report(
                acknowledged.size(),
                increments.get(),
                NodeProcesses.name(CUT_OFF),
                NodeProcesses.name(WIPED),
                equal,
                replicas,
                kept.orElse(null));
    }
}
