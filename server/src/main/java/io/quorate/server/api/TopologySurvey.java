package io.quorate.server.api;

import io.quorate.failover.execute.FailoverJson;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Gathers the topology with one call to each node, in parallel, and shares it briefly among all viewers. It needs no leader, and does
 * nothing while there are no viewers. Thread-safe.
 */
final class TopologySurvey implements AutoCloseable {
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration PLANNER_INTERVAL = Duration.ofSeconds(2);
    private static final int HISTORY_LIMIT = 50;
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(20);
    /** Answers may name further nodes: this node names its peers, one of them has the metadata, and that names all. */
    private static final int DISCOVERY_ROUNDS = 3;

    private final ModuleContext node;
    private final ClusterCalls calls;
    /** At most one thread for each node, one for the planner, and one for {@link #recent}. */
    private final Executor threads;

    private final AtomicBoolean invalid = new AtomicBoolean(true);
    private volatile Set<String> discovered = Set.of();
    private final AtomicReference<Optional<ClusterStatus>> scraped = new AtomicReference<>(Optional.empty());

    /** Guarded by {@link #scraped}. */
    private CompletableFuture<Void> scrape = CompletableFuture.completedFuture(null);

    // Guarded by this.
    private final Map<String, RepeatedCall<NodeStatus>> polls = new HashMap<>();
    private final RepeatedCall<PlannerReport> planner;
    private Optional<MetadataCopy> metadata = Optional.empty();

    private List<FailoverDecision> history = List.of();
    private List<OperationStatus> operations = List.of();
    private Optional<TopologyView> shared = Optional.empty();
    private long sharedAtNanos;

    private record PlannerReport(
            FailoverStatus status, List<FailoverDecision> history, List<OperationStatus> operations) {}

    TopologySurvey(ModuleContext node) {
        this.node = node;
        this.calls = node.connector().open(List.of(node.address()), ClusterCalls.STEP, progress -> {});
        this.threads = calls.threads().virtualThreads("http-survey");
        this.planner = new RepeatedCall<>(threads, System::nanoTime);
        calls.binding().bind(node.cluster());
    }

    /** Returns the addresses of the known nodes without blocking, this node's first. */
    Set<String> addresses() {
        Set<String> addresses = new LinkedHashSet<>(List.of(node.address()));
        node.membership().stream()
                .flatMap(service -> service.view().members().stream())
                .map(MemberStatus::member)
                .filter(member -> member.state() == MemberState.ALIVE)
                .forEach(member -> addresses.add(member.address()));
        addresses.addAll(discovered);
        return addresses;
    }

    void invalidate() {
        invalid.set(true);
    }

    synchronized TopologyView current() {
        boolean changed = invalid.getAndSet(false);
        if (changed || shared.isEmpty() || System.nanoTime() - sharedAtNanos > SHARED_NANOS) {
            try {
                Map<String, NodeStatus> answers = new HashMap<>();
                ClusterStatus status = askNodes(answers);
                Optional<String> leader =
                        status.metadataLeader().map(replica -> replica.node().value());
                Optional<PlannerReport> report = status.nodes().stream()
                        .filter(known -> leader.equals(Optional.of(known.name())))
                        .findFirst()
                        .flatMap(known -> askPlanner(known.address(), changed));
                Optional<FailoverStatus> failover = report.map(PlannerReport::status);
                Optional<FailoverPolicy> policy = metadata.map(copy ->
                                copy.policy().map(FailoverJson::readPolicy).orElse(FailoverPolicy.DEFAULT))
                        .or(() -> failover.map(FailoverStatus::policy));
                history = report.map(PlannerReport::history).orElse(history);
                operations = report.map(PlannerReport::operations).orElse(operations);
                shared = Optional.of(new TopologyAssembly(
                                status,
                                policy,
                                answers,
                                shared.map(TopologyView::standbys).orElse(List.of()),
                                metadata.map(MetadataCopy::routes))
                        .assemble(node.cluster(), node.self().node(), failover, history, operations));
            } catch (RejectedExecutionException closed) {
                throw ClusterGateway.notServing();
            }
            sharedAtNanos = System.nanoTime();
        }
        return shared.get();
    }

    private synchronized ClusterStatus askNodes(Map<String, NodeStatus> answers) {
        List<Census.Silent> silent = new ArrayList<>();
        Set<String> asked = new HashSet<>();
        Set<String> unasked = addresses();
        ClusterStatus status;
        int rounds = 0;
        do {
            ask(unasked, answers, silent);
            asked.addAll(unasked);
            status = ClusterStatus.ofCopiedLists(new Census(
                    answers,
                    silent,
                    metadata.map(MetadataCopy::presentNodes),
                    metadata.map(MetadataCopy::presentShards)));
            // An address that nothing names any more is not asked again.
            discovered = status.nodes().stream()
                    .filter(known -> !known.name().equals(known.address()))
                    .map(ClusterStatus.Node::address)
                    .collect(Collectors.toSet());
            unasked = new HashSet<>(discovered);
            unasked.removeAll(asked);
            rounds++;
        } while (!unasked.isEmpty() && rounds < DISCOVERY_ROUNDS);
        polls.keySet().retainAll(asked);
        return status;
    }

    private void ask(Set<String> addresses, Map<String, NodeStatus> answers, List<Census.Silent> silent) {
        StatusRequest request = new StatusRequest(Optional.empty(), Optional.of(revision(metadata)));
        Slowdown slowdown = node.shards().executors().threads().cpu().slowdown();
        for (String address : addresses) {
            Duration timeout = Duration.ofNanos(
                    Math.max(ClusterCalls.STEP.toNanos(), silentNanos(address.equals(node.address()), slowdown)));
            polls.computeIfAbsent(address, unknown -> new RepeatedCall<>(threads, System::nanoTime))
                    .start(Duration.ZERO, () -> calls.call(address, StatusRequest.STATUS, request, timeout));
        }
        for (String address : addresses) {
            RepeatedCall.Reply<NodeStatus> reply =
                    polls.get(address).await(silentNanos(address.equals(node.address()), slowdown));
            if (reply.value().isPresent()) {
                answers.put(address, reply.value().get());
            } else {
                silent.add(new Census.Silent(
                        address, reply.failure(), false, Optional.empty(), reply.timedOut(), reply.starting()));
            }
            metadata = reply.value()
                    .flatMap(NodeStatus::metadata)
                    .filter(copy -> copy.revision().isAfter(revision(metadata)))
                    .or(() -> metadata);
        }
    }

    /** Returns how long a node may take to answer. This node evidently runs, and while it is short of CPU, it hears all others late. */
    static long silentNanos(boolean own, Slowdown slowdown) {
        long longest = LONGEST_SILENCE.toNanos();
        return own ? longest : Math.min(longest, Timeout.PEER_REPLY.of(RepeatedCall.SILENT_NANOS, slowdown));
    }

    private static MetadataCopy.Revision revision(Optional<MetadataCopy> copy) {
        return copy.map(MetadataCopy::revision).orElse(MetadataCopy.Revision.NONE);
    }

    /** Returns the status for a scrape or a probe, which a silent node must not hold up: if the survey is slow, the previous one. */
    CompletableFuture<Optional<ClusterStatus>> recent() {
        CompletableFuture<Void> survey;
        synchronized (scraped) {
            if (scrape.isDone()) {
                scrape = CompletableFuture.supplyAsync(() -> askNodes(new HashMap<>()), threads)
                        .handle((status, failure) -> Optional.ofNullable(status))
                        .thenAccept(scraped::set);
            }
            survey = scrape.copy();
        }
        return survey.completeOnTimeout(null, RepeatedCall.WAIT_NANOS, TimeUnit.NANOSECONDS)
                .thenApply(ended -> scraped.get());
    }

    private Optional<PlannerReport> askPlanner(String address, boolean changed) {
        PolicyCalls.Query query = new PolicyCalls.Query(false, HISTORY_LIMIT);
        planner.start(
                changed ? Duration.ZERO : PLANNER_INTERVAL,
                () -> new PlannerReport(
                        calls.call(address, FailoverModule.STATUS, query, ClusterCalls.STEP)
                                .value(),
                        calls.call(address, FailoverModule.HISTORY, query, ClusterCalls.STEP)
                                .value(),
                        calls.call(address, OperationOps.LIST, AdminOperation.EMPTY)
                                .operations()));
        return planner.await().value();
    }

    @Override
    public void close() {

        calls.close();
    }
}
