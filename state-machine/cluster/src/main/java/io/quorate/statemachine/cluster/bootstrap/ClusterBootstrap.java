package io.quorate.statemachine.cluster.bootstrap;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.admin.KeyClaims;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part in forming a cluster. It works on a thread of its own, which ends once the cluster is known to exist. Thread-safe.
 *
 * <ol>
 *   <li>Each initial peer greets all others. If they have its lists and know of no cluster, it records the id that their disks give.
 *   <li>When all have recorded that id, the first peer does what {@code quorate init} does.
 *   <li>Every peer then creates the routes and shards, which is idempotent, until the metadata says that the bootstrap is complete.
 * </ol>
 */
public final class ClusterBootstrap implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ClusterBootstrap.class);
    private static final long RETRY_MILLIS = 250;

    /** An older cluster greets the address of a silent node a few times in this period, and so claims it before it forms another. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BootstrapPlan plan;
    private final NodeDirectory directory;
    private final Set<String> contacts = new TreeSet<>();
    private final AdminConnector connector;
    private final AdminClient nodes;
    private final NodeId name;
    private final ScheduledExecutorService worker;

    private volatile Optional<BootstrapFile> recorded = Optional.empty();
    private volatile long startedNanos;
    private volatile String progress = "the initial peers have not answered yet";
    private volatile Optional<String> problem = Optional.empty();

    /** @param seeds further nodes that must confirm that no cluster exists */
    public ClusterBootstrap(
            BootstrapPlan plan,
            NodeDirectory directory,
            List<String> seeds,
            AdminConnector connector,
            ThreadOwner threads) {
        this.plan = plan;
        this.directory = directory;
        this.connector = connector;
        this.nodes = connector.shared();
        this.name = directory.identity().node();
        this.worker = threads.timer(name + "-bootstrap", Stop.INTERRUPT);
        contacts.addAll(plan.peers());
        contacts.addAll(seeds);
    }

    /** Reads what an earlier process recorded. Call it before the node answers anyone. */
    public void load(List<String> applications) throws IOException {
        recorded = BootstrapFile.read(directory.path());
        if (isPending()) {
            plan.requireApplications(applications);
        }
    }

    public void start() {
        startedNanos = System.nanoTime();
        PeriodicWork.start(worker, "[" + name + "] the bootstrap", this::attempt, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns what the node tells its peers. */
    public NodeOps.Bootstrap state() {
        Optional<BootstrapFile> file = recorded;
        return new NodeOps.Bootstrap(
                plan,
                file.filter(it -> !it.exists()).map(BootstrapFile::cluster),
                file.filter(BootstrapFile::exists).map(BootstrapFile::cluster));
    }

    /** Returns false once the bootstrap is complete, or the node has found or joined a cluster that was formed without it. */
    public boolean isPending() {
        Optional<ClusterId> joined = directory.identity().cluster();
        return joined.isPresent()
                ? joined.equals(state().forming())
                : state().existing().isEmpty();
    }

    /** Says what the node is waiting for. */
    public String progress() {
        return state().existing()
                .map(cluster -> "cluster " + cluster + " exists already, so this node forms no other. Add it with"
                        + " 'quorate peers add', or with 'quorate nodes replace' if it has lost its disk")
                .orElse(progress);
    }

    /** Records that an older cluster exists, and ends the work. Returns the cluster that this node had agreed to form, if any. */
    public synchronized Optional<ClusterId> abandonFor(ClusterId older) throws IOException {
        Optional<ClusterId> forming = state().forming();
        record(new BootstrapFile(older, true));
        close();
        return forming;
    }

    /** Returns an obstacle that needs an operator. */
    public Optional<String> problem() {
        return problem.filter(why -> isPending());
    }

    private void attempt() {
        try {
            if (isPending() && !directory.isRemoved()) {
                advance();
            } else {
                if (directory.identity().cluster().isEmpty()) {
                    log.warn("[{}] {}", name, progress());
                } else {
                    log.info("[{}] the cluster is formed; the bootstrap lists have no further effect", name);
                }
                close();
            }
        } catch (AdminException e) {
            report(e.getMessage(), !Attempts.mayPass(e));
        } catch (IOException e) {
            report(NodeProblems.describe(e), true);
        }
    }

    private void report(String reason, boolean needsOperator) {
        if (!reason.equals(progress) && !worker.isShutdown()) {
            if (needsOperator) {
                log.error("[{}] cannot form the cluster: {}", name, reason);
            } else {
                log.info("[{}] the cluster is not formed yet: {}", name, reason);
            }
        }
        progress = reason;
        problem = needsOperator ? Optional.of("cannot form the cluster: " + reason) : Optional.empty();
    }

    private void advance() throws IOException {
        Optional<ClusterId> joined = directory.identity().cluster();
        if (joined.isPresent() && (!isPending() || complete(joined.get()))) {
            return;
        }
        PeerAnswers answers = greet();
        Optional<ClusterId> other = answers.clusterOtherThan(state().forming());
        if (joined.isEmpty() && other.isPresent()) {
            answers.difference().ifPresent(why -> log.warn("[{}] {}", name, why));
            record(new BootstrapFile(other.get(), true));
            return;
        }
        requireSameLists(answers);
        List<Peer> peers = answers.peers();
        int position = peers.stream()
                .map(Peer::id)
                .toList()
                .indexOf(directory.identity().peer());
        if (position < 0) {
            report(
                    "this node is none of the initial peers " + plan.peers() + ", so it waits for 'quorate peers add'",
                    false);
            return;
        }
        if (recorded.isEmpty() && System.nanoTime() - startedNanos < GRACE.toNanos()) {
            return;
        }
        ClusterId cluster = ClusterFounding.idOf(peers);
        if (answers.clusterOtherThan(Optional.of(cluster)).isPresent()) {
            throw new AdminException(
                    AdminError.FOUNDED,
                    "an initial peer has changed or lost its disk during the bootstrap. If the cluster"
                            + " holds no data yet, stop all nodes and empty their data directories");
        }
        record(new BootstrapFile(cluster, false));
        List<String> missing = answers.notForming(cluster);
        report(
                missing.isEmpty()
                        ? "the node at " + plan.peers().get(0) + " is creating the metadata shard"
                        : "the peers at " + missing + " have not agreed yet",
                false);
        if (missing.isEmpty() && position == 0) {
            try (ClusterCalls calls = connect(cluster)) {
                new ClusterFounding(calls, plan.peers(), log::debug).found(peers.size());
            }
        }
    }

    private static void requireSameLists(PeerAnswers answers) {
        answers.difference().ifPresent(why -> {
            throw new AdminException(AdminError.REFUSED, why);
        });
    }

    private PeerAnswers greet() {
        Map<String, NodeOps.Hello> answers = new TreeMap<>();
        List<AdminException> failures = new ArrayList<>();
        for (String address : contacts) {
            try {
                answers.put(address, nodes.call(address, NodeOps.HELLO, AdminOperation.EMPTY, ClusterCalls.STEP));
            } catch (AdminException e) {
                failures.add(e);
            }
        }
        return new PeerAnswers(plan, answers, failures);
    }

    /** Does the last step. Returns false if the metadata cannot be read, or lacks an initial peer. */
    private boolean complete(ClusterId cluster) throws IOException {
        try (ClusterCalls calls = connect(cluster)) {
            Optional<NodeOps.Formed> formed = readProgress(calls)
                    .filter(it -> it.complete() || it.nodes() >= plan.peers().size());
            if (formed.isEmpty()) {
                return false;
            }
            if (!formed.get().complete()) {
                requireSameLists(greet());
                if (problem.isEmpty()) {
                    report("the initial shards are being created", false);
                }
                // The routes come first, so that their listeners hear a shard's first entry.
                plan.routes().forEach(route -> create(calls, route));
                plan.shards().forEach(shard -> create(calls, shard));
                new KeyClaims(calls, log::debug)
                        .beginAll(plan.routes().stream()
                                .map(BootstrapPlan.InitialRoute::route)
                                .toList());
                calls.onMetadata(NodeOps.MARK_FORMED, AdminOperation.EMPTY);
            }
        }
        record(new BootstrapFile(cluster, true));
        return true;
    }

    private Optional<NodeOps.Formed> readProgress(ClusterCalls calls) {
        try {
            String leader = calls.locateLeader(MetadataShard.ID, List.of()).address();
            return Optional.of(calls.call(leader, NodeOps.FORMED, AdminOperation.EMPTY));
        } catch (AdminException e) {
            log.debug("[{}] the metadata cannot be read yet: {}", name, e.getMessage());
            return Optional.empty();
        }
    }

    private void create(ClusterCalls calls, BootstrapPlan.InitialShard shard) {
        try {
            new ShardCreation(calls, log::debug)
                    .create(ShardOps.Create.ofInitial(shard, plan.peers().size()));
        } catch (AdminException e) {
            if (e.kind() != AdminError.EXISTS) {
                throw e;
            }
            log.warn("[{}] {}", name, e.getMessage()); // The operator's change takes precedence.
        }
    }

    private void create(ClusterCalls calls, BootstrapPlan.InitialRoute route) {
        try {
            calls.onMetadata(
                    ShardOps.CHANGE_ROUTE,
                    new ShardOps.Reroute(
                            route.name().value(), false, Optional.empty(), Optional.of(route.route()), List.of()));
        } catch (AdminException e) {
            if (e.kind() != AdminError.CHANGED && e.kind() != AdminError.EXISTS && e.kind() != AdminError.REFUSED) {
                throw e;
            }
            log.warn("[{}] {}", name, e.getMessage()); // The operator's change takes precedence.
        }
    }

    private ClusterCalls connect(ClusterId cluster) {
        ClusterCalls calls = connector.open(List.copyOf(contacts), TIMEOUT, log::debug);
        calls.binding().bind(cluster);
        calls.followProgress();
        calls.sendAs(directory.identity().peer());
        calls.fenceChanges(this::requireOpen);
        return calls;
    }

    private synchronized void record(BootstrapFile file) throws IOException {
        requireOpen();
        if (!recorded.equals(Optional.of(file))) {
            file.write(directory.path());
            recorded = Optional.of(file);
        }
    }

    private void requireOpen() {
        if (worker.isShutdown()) {
            throw new AdminException(AdminError.INTERRUPTED, "the node was closed");
        }
    }

    /** Stops the work. Nothing is written to the data directory afterwards. */
    @Override
    public synchronized void close() {

        worker.shutdownNow();
    }
}
