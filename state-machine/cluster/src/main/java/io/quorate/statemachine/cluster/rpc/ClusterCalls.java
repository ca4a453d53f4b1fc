package io.quorate.statemachine.cluster.rpc;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.client.core.SeedPoll;
import io.quorate.statemachine.client.wire.OldestRelease;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.LocalPort;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReplicaProblem;
import io.quorate.wal.log.VersionRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds nodes and leaders, calls them, and tries again what fails for a reason that passes. Any seed that answers will do; nodes that
 * it does not name are looked up in the cluster's metadata. Blocking.
 */
public final class ClusterCalls implements AutoCloseable {
    public static final Duration STEP = Duration.ofSeconds(5);

    private static final Duration SLOW_STEP = Duration.ofSeconds(15);

    /** Name of the error where no node answers at all, and it is not tried any longer. */
    private static final String NO_NODE = "NO_NODE";

    private final AdminClient client;
    private final AdminBinding binding = new AdminBinding();
    private final NewestGenerations newest = new NewestGenerations();
    private final List<String> seeds;
    private final Duration patience;
    private final Duration reach;

    /** Until when somebody must have answered. Guarded by this. */
    private long reachedBy;

    /** Whether no node has answered the latest search. */
    private volatile boolean unanswered;

    private final Consumer<String> progress;
    private final ThreadOwner threads;
    /** Asks for statuses: one thread a node, since a node that has not answered yet is not asked again. */
    private final ExecutorService asking;

    private final SharedQuestions<NodeStatus> questions = new SharedQuestions<>();
    /** Nodes that answered before: asked together with the seeds. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();
    /** All that nodes have named. They are asked only if none of the others answers, because many may have been removed. */
    private final KnownAddresses named = new KnownAddresses();
    /** What is wrong with nodes is told once, however often they are tried. */
    private final Set<String> told = ConcurrentHashMap.newKeySet();

    private final Set<PeerId> lost = ConcurrentHashMap.newKeySet();

    private volatile boolean changed;
    private volatile boolean followsProgress;
    private volatile Runnable fence = () -> {};

    /** @param reach for how long it is tried again where no node at all answers */
    public ClusterCalls(
            List<String> seeds, Optional<TlsFiles> tls, Duration patience, Duration reach, Consumer<String> progress) {
        this(new AdminClient(tls), seeds, patience, reach, progress);
    }

    /** The same over a given client, which this instance closes. */
    public ClusterCalls(
            AdminClient client, List<String> seeds, Duration patience, Duration reach, Consumer<String> progress) {
        this.client = client;
        this.seeds = seeds;
        this.patience = patience;
        this.reach = reach;
        this.reachedBy = System.nanoTime() + reach.toNanos();
        this.progress = progress;
        this.threads = client.threads().child();
        this.asking = threads.cachedPool("ask-status", Stop.INTERRUPT);
    }

    /** Returns the owner of a workflow's threads, which stops when this instance is closed. */
    public ThreadOwner threads() {
        return threads;
    }

    public List<String> seeds() {
        return seeds;
    }

    private <T> CompletableFuture<T> askAsync(Supplier<T> call) {
        try {
            return CompletableFuture.supplyAsync(call, asking);
        } catch (RejectedExecutionException e) {
            throw new AdminException("INTERRUPTED", "the admin client or its node was closed", e);
        }
    }

    /** Sets a check that runs just before each call that changes something, and prevents the call by throwing. */
    public void fenceChanges(Runnable check) {
        fence = check;
    }

    public <Q, R> R call(String address, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        return send(address, operation, AdminJson.write(request), timeout);
    }

    /** Makes a call that is answered within {@link #STEP}. */
    public <Q, R> R call(String address, AdminOperation<Q, R> operation, Q request) {
        return call(address, operation, request, STEP);
    }

    public <Q, R> R call(Peer peer, AdminOperation<Q, R> operation, Q request) {
        return call(peer, operation, request, STEP);
    }

    /** Calls an operation that changes nothing, and answers with bytes instead of JSON. */
    public <Q> Bytes fetch(String address, AdminOperation<Q, Bytes> operation, Q request) {
        return client.fetch(address, operation.name(), binding.addressed(AdminJson.write(request)), patience);
    }

    /** Returns the port at an address, if these calls are made by the node that has it. */
    public Optional<LocalPort> localPort(String address) {
        return client.localPort(address);
    }

    <R> R send(String address, AdminOperation<?, R> operation, ObjectNode arguments, Duration timeout) {
        boolean change = operation.effect() == AdminOperation.Effect.CHANGE
                && !arguments.path("dryRun").asBoolean(false);
        if (change) {
            fence.run();
        }
        try {
            JsonNode answer = client.call(address, operation.name(), binding.addressed(arguments), timeout);
            changed = changed || change;
            if (AdminProtocol.FOR_ANY_CLUSTER.contains(operation.name())) {
                binding.checked(address, AdminBinding.clusterIn(answer), answer);
            }
            return supported(address, AdminJson.read(answer, operation.reply()));
        } catch (AdminException e) {
            changed = changed || change && e.kind().mayHaveChanged();
            throw e;
        }
    }

    /** Returns a reply, unless it is the greeting or status of a node that {@link OldestRelease} refuses. */
    private static <R> R supported(String address, R reply) {
        Optional<VersionRange> levels = Optional.empty();
        if (reply instanceof NodeOps.Hello hello) {
            levels = Optional.of(hello.featureLevels());
        } else if (reply instanceof NodeStatus status) {
            levels = status.featureLevels();
        }
        Optional<String> refusal = levels.flatMap(its -> OldestRelease.refusalOfNode(address, its));
        if (refusal.isPresent()) {
            throw new AdminException(AdminError.UNSUPPORTED, refusal.get());
        }
        return reply;
    }

    /** Calls a member's node. If another node has its address, the call fails as {@code UNREACHABLE}. */
    public <Q, R> R call(Peer peer, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        return send(peer.address(), operation, AdminRecipient.name(peer.id().node(), request), timeout);
    }

    /** The same for a member that no walk has just found. */
    public <Q, R> R callChecked(Peer peer, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        greet(peer.address(), timeout);
        return call(peer, operation, request, timeout);
    }

    /** Calls a node that no walk has just found. It is greeted first, which checks its cluster and its release. */
    public <Q, R> R callChecked(String address, AdminOperation<Q, R> operation, Q request, Duration timeout) {
        greet(address, timeout);
        return call(address, operation, request, timeout);
    }

    void greet(String address, Duration timeout) {
        if (binding.cluster().isEmpty()) {
            cluster();
        }
        call(address, NodeOps.HELLO, EMPTY, timeout);
    }

    /** As {@link AdminClient#sendAs}. */
    public void sendAs(PeerId self) {
        client.sendAs(self);
    }

    /** Begins all later searches at these addresses as well as at the seeds. */
    public void addContacts(Collection<String> addresses) {
        known.addAll(addresses);
    }

    /** Never again takes one of these peers for a leader, or for a member that can speak for a gossip shard. */
    public void ignoreLost(Set<PeerId> peers) {
        lost.addAll(peers);
    }

    public AdminBinding binding() {
        return binding;
    }

    /** Whether something was changed so far, or may have been. */
    public boolean mayHaveChanged() {
        return changed;
    }

    private NodeWalk walk() {
        return walk(StatusRequest.ALL);
    }

    /** For one shard: with hundreds of them, what a node says of all is long. */
    private NodeWalk walk(ShardId shard) {
        return walk(StatusRequest.of(shard));
    }

    private NodeWalk walk(StatusRequest wanted) {
        return walk(wanted, patience.compareTo(STEP) < 0 ? patience : STEP);
    }

    /** To the walk, a node of another cluster is one that does not answer. */
    private NodeWalk walk(StatusRequest wanted, Duration step) {
        Map<String, CompletableFuture<NodeStatus>> asked = binding.poll(seeds, seed -> askStatus(seed, wanted, step));
        // The first seed to answer may be the one that has missed a newer generation.
        CompletableFuture.allOf(asked.entrySet().stream()
                        .map(seed -> seed.getValue()
                                .thenAccept(status ->
                                        newest.note(binding.checked(seed.getKey(), status.cluster(), status))))
                        .toArray(CompletableFuture<?>[]::new))
                .exceptionally(silent -> null)
                .completeOnTimeout(null, SeedPoll.GENERATION_GRACE_NANOS, TimeUnit.NANOSECONDS)
                .join();
        return new NodeWalk(
                named,
                address -> (asked.containsKey(address) ? asked.get(address) : askStatus(address, wanted, step))
                        .thenApply(status -> {
                            NodeStatus own = binding.checked(address, status.cluster(), status);
                            unanswered = false;
                            return newest.note(own);
                        }));
    }

    private CompletableFuture<NodeStatus> askStatus(String address, StatusRequest wanted, Duration step) {
        return questions.ask(
                address + wanted.shard(),
                address,
                step,
                timeout -> askAsync(
                        () -> supported(address, client.call(address, StatusRequest.STATUS, wanted, timeout))));
    }

    private List<String> starts() {
        List<String> starts = new ArrayList<>(seeds);
        starts.addAll(known);
        return starts;
    }

    /** Asks every node that can be found. */
    public Census everybody() {
        return census(walk(), STEP);
    }

    /**
     * Asks every node, and asks again with longer timeouts if a node took the call but did not answer it in time.
     *
     * @param worthWaiting finds further reasons for that in the first result
     */
    public Census everybodyPatiently(Predicate<Census> worthWaiting) {
        NodeWalk walk = walk();
        Census first = census(walk, STEP);
        boolean slow = walk.silent().values().stream()
                .anyMatch(failure -> failure.kind() == AdminError.NO_ANSWER && AdminClient.isTimeout(failure));
        Duration left = patience.minus(STEP);
        if (left.compareTo(STEP) <= 0 || !slow && !worthWaiting.test(first)) {
            return first;
        }
        progress.accept("the nodes answer slowly; asking them again");
        // Without any answer there is nothing to report, so the caller's whole timeout is used.
        Duration step = left.compareTo(SLOW_STEP) < 0 || first.answers().isEmpty() ? left : SLOW_STEP;
        return census(walk(StatusRequest.ALL, step), step);
    }

    private Census census(NodeWalk walk, Duration step) {
        walk.find(starts(), (address, status) -> Optional.empty());
        walk.requirePermission();
        Optional<List<NodeRecord>> nodes =
                listed(walk, "nodes", NodeOps.LIST, EMPTY, step).map(NodeOps.Nodes::nodes);
        walk.find(addresses(nodes), (address, status) -> Optional.empty());
        Optional<List<ShardRecord>> shards = nodes.flatMap(readable ->
                listed(walk, "shards", ShardOps.LIST, ShardOps.Find.ALL, step).map(ShardOps.Shards::shards));
        List<Census.Silent> silent = new ArrayList<>();
        walk.silent()
                .forEach((address, failure) -> silent.add(new Census.Silent(
                        address,
                        failure.getMessage(),
                        failure.error().equals(PermissionDeniedException.ERROR),
                        binding.foreignAt(address).filter(its -> failure.error().equals(AdminBinding.WRONG_CLUSTER)),
                        AdminClient.isTimeout(failure),
                        AdminClient.isStarting(failure))));
        return new Census(walk.statuses(), silent, nodes, shards);
    }

    /** Addresses of all nodes of the cluster's metadata; empty if that cannot be read. */
    private List<String> registered(NodeWalk walk) {
        return addresses(listed(walk, "nodes", NodeOps.LIST, EMPTY, STEP).map(NodeOps.Nodes::nodes));
    }

    private static List<String> addresses(Optional<List<NodeRecord>> nodes) {
        return nodes.orElse(List.of()).stream().map(NodeRecord::address).toList();
    }

    /** A list of the cluster's metadata, by one question to the leader if the walk has met it; empty if it cannot be read. */
    private <Q, R> Optional<R> listed(NodeWalk walk, String what, AdminOperation<Q, R> list, Q request, Duration step) {
        Optional<ReplicaStatus> metadata = walk.find(List.of(), leaderOf(MetadataShard.ID));
        if (metadata.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(call(metadata.get().address(), list, request, step));
        } catch (AdminException unavailable) {
            tell("the cluster's list of " + what + " cannot be read: " + unavailable.getMessage());
            return Optional.empty();
        }
    }

    private void tell(String trouble) {
        if (told.add(trouble)) {
            progress.accept(trouble);
        }
    }

    private BiFunction<String, NodeStatus, Optional<ReplicaStatus>> leaderOf(ShardId shard) {
        return (address, status) -> newest.replica(status, shard)
                .filter(replica -> !lost.contains(status.peer()) && replica.knowsMembers())
                .map(replica -> replica.at(address));
    }

    /**
     * A shard's status on its leader, with the {@code address} of that.
     *
     * @param more addresses to begin with besides the seeds
     * @throws AdminException {@code UNKNOWN_SHARD} if the cluster's metadata has no such shard, {@code NO_CLUSTER} if the seeds are
     *     parts of none, {@code NO_LEADER} or {@code UNREACHABLE} if it cannot be found now
     */
    public ReplicaStatus locateLeader(ShardId shard, Collection<String> more) {
        ReplicaStatus found = findLeaderOrMaster(shard, more);
        if (found.isMultiMaster()) {
            throw AdminProtocol.needsLeader(shard);
        }
        return found;
    }

    /** Waits for a leader, even one that is still applying its log, or for any member of a gossip shard. */
    public ReplicaStatus awaitLeaderOrMaster(ShardId shard, long deadline) {
        return eventually(deadline, "leader of shard " + shard, () -> findLeaderOrMaster(shard, List.of()));
    }

    /** As {@link #awaitLeaderOrMaster}, but waits until the leader is {@link #ready}. */
    public ReplicaStatus awaitReadyLeader(ShardId shard, long deadline) {
        return eventually(deadline, "leader of shard " + shard, () -> ready(findLeaderOrMaster(shard, List.of())));
    }

    /** @throws AdminException {@code NO_LEADER} while what the leader reports of its state may be outdated, unless it has halted */
    public static ReplicaStatus ready(ReplicaStatus leader) {
        if (leader.catchingUp() && ReplicaFitness.of(leader).logs()) {
            throw new AdminException(
                    "NO_LEADER",
                    "node " + leader.node() + " was elected to lead shard " + leader.shard()
                            + ", but is still applying its log");
        }
        return leader;
    }

    private ReplicaStatus findLeaderOrMaster(ShardId shard, Collection<String> more) {
        NodeWalk walk = walk(shard);
        List<String> starts = starts();
        starts.addAll(more);
        Optional<ReplicaStatus> leader = walk.find(starts, leaderOf(shard));
        if (leader.isEmpty()) {
            requireCluster(walk);
            leader = walk.find(registered(walk), leaderOf(shard));
        }
        known.addAll(walk.statuses().keySet());
        if (leader.isPresent()) {
            return leader.get();
        }
        if (!shard.equals(MetadataShard.ID)) {
            record(walk, shard);
        }
        throw noLeader(shard, walk);
    }

    private AdminException noLeader(ShardId shard, NodeWalk walk) {
        Set<String> asked = new TreeSet<>(walk.statuses().keySet());
        asked.addAll(walk.silent().keySet());
        StringBuilder silent = new StringBuilder();
        walk.silent().values().forEach(failure -> {
            tell(failure.getMessage());
            silent.append(silent.isEmpty() ? ": " : "; ").append(failure.getMessage());
        });
        NodeProblems.of(walk.statuses().values(), shard).forEach(problem -> {
            // Every replica is closed while it opens, so that is worth mentioning only after a call has failed.
            if (problem.kind() != ReplicaProblem.Kind.CLOSED) {
                tell(problem.text());
            }
            silent.append(silent.isEmpty() ? ": " : "; ").append(problem.text());
        });
        return new AdminException(
                "NO_LEADER",
                "shard " + shard + " has no leader that can be reached, asked " + asked + silent
                        + advice(walk.silent().values()));
    }

    /** A node that did not answer in time may be only slow, so that is no reason to think of a recovery. */
    private static String advice(Collection<AdminException> failures) {
        if (failures.isEmpty()) {
            return "";
        }
        return failures.stream().anyMatch(AdminClient::isTimeout)
                ? "; 'quorate status' shows whether these nodes are down, or only slow"
                : "; if a majority is permanently lost, see 'quorate recover --help'";
    }

    /** What the nodes that can be found say is wrong with a shard. */
    public List<String> problems(ShardId shard) {
        NodeWalk walk = walk(shard);
        walk.find(starts(), (address, status) -> Optional.empty());
        walk.find(registered(walk), (address, status) -> Optional.empty());
        return NodeProblems.of(walk.statuses().values(), shard).stream()
                .map(ReplicaProblem::text)
                .toList();
    }

    /** Refuses where it is certain, or all that can be said, that the seeds are parts of no cluster. */
    private void requireCluster(NodeWalk walk) {
        walk.requirePermission();
        if (walk.statuses().values().stream()
                .anyMatch(status -> status.cluster().isPresent())) {
            return;
        }
        List<AdminException> silent = List.copyOf(walk.silent().values());
        String why = silent.stream().map(AdminException::getMessage).collect(Collectors.joining("; "));
        if (walk.statuses().isEmpty()) {
            if (silent.stream().allMatch(e -> e.error().equals(AdminBinding.WRONG_CLUSTER))) {
                throw new AdminException(AdminBinding.WRONG_CLUSTER, why);
            }
            boolean hopeless = silent.stream().allMatch(e -> e.error().equals(AdminClient.WRONG_SETTINGS));
            if (!hopeless) { // tried again: let a person who waits know why
                silent.forEach(failure -> tell(failure.getMessage()));
            }
            throw new AdminException(
                    hopeless ? AdminClient.WRONG_SETTINGS : givesUp() ? NO_NODE : AdminClient.UNREACHABLE, why);
        }
        throw new AdminException(
                silent.isEmpty() ? "NO_CLUSTER" : "NOT_INITIALIZED",
                "not initialised: the nodes at " + walk.statuses().keySet()
                        + " are part of no cluster yet; make one of them with 'quorate init'"
                        + (silent.isEmpty() ? "" : ". Others do not answer: " + why));
    }

    /** Notes that no node has answered a search. Returns true if that has happened repeatedly, and no shard has ever been found. */
    private synchronized boolean givesUp() {
        long now = System.nanoTime();
        boolean repeated = unanswered;
        if (!repeated) { // An instance may be first used long after it was made.
            reachedBy = Math.max(reachedBy, now + reach.minus(STEP).toNanos());
        }
        boolean over = repeated && known.isEmpty() && now - reachedBy >= 0;
        unanswered = !over;
        return over;
    }

    /** Id of the cluster, by the word of any node. */
    public String cluster() {
        NodeWalk walk = walk();
        Optional<String> cluster =
                walk.find(starts(), (address, status) -> status.cluster().map(ClusterId::toString));
        if (cluster.isEmpty()) {
            requireCluster(walk);
        }
        return cluster.orElseThrow();
    }

    /** What the metadata knows of a shard. */
    private ShardRecord record(NodeWalk walk, ShardId shard) {
        ReplicaStatus metadata =
                walk.find(List.of(), leaderOf(MetadataShard.ID)).orElseThrow(() -> noLeader(shard, walk));
        List<String> names = new ArrayList<>();
        ShardOps.Find wanted = new ShardOps.Find(Optional.of(shard.value()));
        for (ShardRecord record :
                call(metadata.address(), ShardOps.LIST, wanted, STEP).shards()) {
            String name = record.descriptor().shard().value();
            if (name.equals(shard.value())) {
                return record;
            }
            if (!name.equals(MetadataShard.ID.value())) {
                names.add(name);
            }
        }
        throw new AdminException(
                "UNKNOWN_SHARD",
                "no shard '" + shard + "' in the cluster; "
                        + (names.isEmpty()
                                ? "there is none yet, 'quorate shards create' makes one"
                                : "there are: " + String.join(", ", names)));
    }

    /** Descriptor of a shard with its present members: by the first member that answers, else by the metadata. */
    public ShardDescriptor find(ShardId shard) {
        return eventually(deadline(), "shard " + shard, () -> descriptor(shard));
    }

    private ShardDescriptor descriptor(ShardId shard) {
        NodeWalk walk = walk(shard);
        Optional<ReplicaStatus> replica = walk.find(starts(), (address, status) -> newest.replica(status, shard));
        if (replica.isEmpty()) {
            requireCluster(walk);
            return record(walk, shard).descriptor();
        }
        ShardDescriptor descriptor = replica.get().descriptor().orElseThrow();
        List<Peer> peers = replica.get().peers();
        return peers.isEmpty() ? descriptor : descriptor.withPeers(peers);
    }

    /** The same, beginning with its members, too. */
    public ReplicaStatus locateLeader(ShardDescriptor shard) {
        return locateLeader(
                shard.shard(), shard.peers().stream().map(Peer::address).toList());
    }

    /** Repeats {@link #locateLeader} on the reachable nodes until it finds a leader that is {@link #ready}. */
    public ReplicaStatus awaitLeader(ShardId shard, long deadline) {
        return eventually(deadline, "leader of shard " + shard, () -> ready(locateLeader(shard, List.of())));
    }

    public void register(Peer peer, VersionRange levels, long deadline) {
        progress.accept("node " + peer.id().node() + " at " + peer.address());
        onMetadata(NodeOps.REGISTER, new NodeOps.Register(peer.id(), peer.address(), levels), deadline);
    }

    /** A shard's status on one node; empty if it is not served there, or nobody answers. */
    public Optional<ReplicaStatus> replicaOn(ShardId shard, String address) {
        try {
            return call(address, StatusRequest.STATUS, StatusRequest.of(shard), STEP)
                    .replica(shard);
        } catch (AdminException unreachable) {
            return Optional.empty();
        }
    }

    /** The same on a member's node; also empty if another node has its address. */
    public Optional<ReplicaStatus> replicaOn(ShardId shard, Peer peer) {
        try {
            return call(peer, StatusRequest.STATUS, StatusRequest.of(shard), STEP)
                    .replica(shard);
        } catch (AdminException unreachable) {
            return Optional.empty();
        }
    }

    /** Runs a task beside the caller, until it ends, is cancelled or this instance is closed. */
    public Future<?> inBackground(Runnable task) {
        return asking.submit(task);
    }

    /** Makes a call that may take long, and does something else once a second until it is answered. */
    public <T> T watched(Supplier<T> call, Runnable eachSecond) {
        CompletableFuture<T> answer = askAsync(call);
        while (true) {
            try {
                return answer.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException notYet) {
                eachSecond.run();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof AdminException refused
                        ? refused
                        : new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AdminException(
                        "INTERRUPTED", "interrupted while it waited; what was asked for may still happen");
            }
        }
    }

    /** Calls an operation on a shard's leader, and again on the next one if it moved. */
    public <Q, R> R onLeader(ShardId shard, AdminOperation<Q, R> operation, Q request, long deadline) {
        return eventually(deadline, "'" + operation + "' on the leader of " + shard, () -> {
            ReplicaStatus leader = locateLeader(shard, List.of());
            return call(leader.address(), operation, request, remaining(deadline));
        });
    }

    public <Q extends ShardRequest, R> R onLeader(AdminOperation<Q, R> operation, Q request) {
        return onLeader(request.shard(), operation, request, deadline());
    }

    public <Q, R> R onMetadata(AdminOperation<Q, R> operation, Q request) {
        return onMetadata(operation, request, deadline());
    }

    public <Q, R> R onMetadata(AdminOperation<Q, R> operation, Q request, long deadline) {
        return onLeader(MetadataShard.ID, operation, request, deadline);
    }

    public List<NodeRecord> nodes(long deadline) {
        return onMetadata(NodeOps.LIST, EMPTY, deadline).nodes();
    }

    public List<ShardRecord> shards(long deadline) {
        return onMetadata(ShardOps.LIST, ShardOps.Find.ALL, deadline).shards();
    }

    /** How long a node may be asked to wait by one call: who has more patience calls again. */
    public static Duration ofOneCall(Duration patience) {
        return patience.compareTo(AdminProtocol.MOST_TIMEOUT) < 0 ? patience : AdminProtocol.MOST_TIMEOUT;
    }

    /** As {@link Attempts#eventually}. */
    public <T> T eventually(long deadline, String what, Supplier<T> attempt) {
        return Attempts.eventually(deadline, what, attempt);
    }

    public long deadline() {
        return System.nanoTime() + patience.toNanos();
    }

    public Duration timeout() {
        return patience;
    }

    public boolean followsProgress() {
        return followsProgress;
    }

    /** From now on, the timeout counts from a workflow's last progress instead of from its start. */
    public void followProgress() {
        followsProgress = true;
    }

    /** Returns the deadline that holds now that a workflow has made progress. */
    public long afterProgress(long deadline) {
        return followsProgress ? deadline() : deadline;
    }

    /** Calls an operation whose duration grows with a replica's state; {@link #followProgress} lets it outlast the deadline. */
    public <Q, R> R callLong(Peer peer, AdminOperation<Q, R> operation, Q arguments, long deadline) {
        LongCall<Q, R> call = new LongCall<>(this, peer, operation, progress);
        return followsProgress ? call.whileNodeAnswers(arguments) : call.within(remaining(deadline), arguments);
    }

    public static Duration remaining(long deadline) {
        return Attempts.remaining(deadline);
    }

    @Override
    public void close() {
        client.close();
        threads.stop();
    }
}
