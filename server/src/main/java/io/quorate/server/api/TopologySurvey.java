package io.quorate.server.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.execute.FailoverJson;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.concurrent.DaemonThreads;
import io.quorate.statemachine.node.ops.BriefStatus;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gathers the topology with one call to each node, in parallel, and shares it briefly among all viewers. It needs no leader, and does
 * nothing while there are no viewers. Thread-safe.
 */
final class TopologySurvey implements AutoCloseable {
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration PLANNER_INTERVAL = Duration.ofSeconds(2);
    private static final int HISTORY_LIMIT = 50;
    /** Answers may name further nodes: this node names its peers, one of them has the metadata, and that names all. */
    private static final int DISCOVERY_ROUNDS = 3;

    private final ModuleContext node;
    private final ClusterCalls calls;
    /** At most one thread for each node, and one for the planner. */
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("http-survey"));

    private final AtomicBoolean invalid = new AtomicBoolean(true);
    private volatile Set<String> discovered = Set.of();

    // Guarded by this.
    private final Map<String, RepeatedCall<JsonNode>> polls = new HashMap<>();
    private final RepeatedCall<PlannerReport> planner = new RepeatedCall<>(threads, System::nanoTime);
    private JsonNode metadata = MissingNode.getInstance();
    private List<FailoverDecision> history = List.of();
    private Optional<TopologyView> shared = Optional.empty();
    private long sharedAtNanos;

    private record PlannerReport(FailoverStatus status, List<FailoverDecision> history) {}

    TopologySurvey(ModuleContext node) {
        this.node = node;
        this.calls = new ClusterCalls(
                List.of(node.address()), node.settings().tls(), ClusterCalls.STEP, ClusterCalls.STEP, progress -> {});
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
                NodeReports reports = askNodes();
                Optional<PlannerReport> report = reports.metadataLeader()
                        .flatMap(leader -> askPlanner(leader.path("address").asText(), changed));
                history = report.map(PlannerReport::history).orElse(history);
                shared = Optional.of(new TopologyAssembly(reports)
                        .assemble(node.cluster(), report.map(PlannerReport::status), history));
            } catch (RejectedExecutionException closed) {
                throw ClusterGateway.notServing();
            }
            sharedAtNanos = System.nanoTime();
        }
        return shared.get();
    }

    private NodeReports askNodes() {
        Map<String, RepeatedCall.Reply<JsonNode>> replies = new HashMap<>();
        Set<String> unasked = addresses();
        NodeReports reports;
        int rounds = 0;
        do {
            ask(unasked, replies);
            reports = new NodeReports(node.self().node(), replies, metadata);
            discovered = Set.copyOf(reports.addresses().values());
            unasked = new HashSet<>(discovered);
            unasked.removeAll(replies.keySet());
            rounds++;
        } while (!unasked.isEmpty() && rounds < DISCOVERY_ROUNDS);
        polls.keySet().retainAll(replies.keySet());
        return reports;
    }

    private void ask(Set<String> addresses, Map<String, RepeatedCall.Reply<JsonNode>> replies) {
        ObjectNode arguments = ClusterCalls.none();
        arguments
                .putObject(BriefStatus.ARGUMENT)
                .put("generation", metadata.path("generation").asLong())
                .put("lsn", metadata.path("lsn").asLong());
        for (String address : addresses) {
            polls.computeIfAbsent(address, unknown -> new RepeatedCall<>(threads, System::nanoTime))
                    .start(Duration.ZERO, () -> calls.call(address, "status", arguments, ClusterCalls.STEP));
        }
        for (String address : addresses) {
            RepeatedCall.Reply<JsonNode> reply = polls.get(address).await();
            replies.put(address, reply);
            metadata = reply.value()
                    .map(status -> status.path("metadata"))
                    .filter(copy -> BriefStatus.isNewer(copy, metadata))
                    .orElse(metadata);
        }
    }

    private Optional<PlannerReport> askPlanner(String address, boolean changed) {
        ObjectNode arguments = ClusterCalls.none().put("limit", HISTORY_LIMIT);
        planner.start(
                changed ? Duration.ZERO : PLANNER_INTERVAL,
                () -> new PlannerReport(
                        FailoverJson.readStatus(
                                calls.call(address, FailoverModule.STATUS, arguments, ClusterCalls.STEP)),
                        FailoverJson.readHistory(
                                calls.call(address, FailoverModule.HISTORY, arguments, ClusterCalls.STEP))));
        return planner.await().value();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        calls.close();
    }
}
