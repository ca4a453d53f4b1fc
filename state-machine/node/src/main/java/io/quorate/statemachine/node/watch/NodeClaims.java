package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.bootstrap.NodeClaim;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipService;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Greets the addresses at which this cluster's nodes have stopped answering, and claims a node there that has lost its disk and bootstraps a
 * cluster. Each address has one call at a time, on a virtual thread. Thread-safe; never blocks.
 */
public final class NodeClaims {
    private static final Logger log = LoggerFactory.getLogger(NodeClaims.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The pause after an answer that needs no claim. A silent address is greeted at every poll. */
    private static final Duration AFTER_ANSWER = Duration.ofSeconds(1);

    private static final Duration AFTER_CLAIM = Duration.ofSeconds(10);

    private final Optional<BootstrapPlan> plan;
    private final AdminClient nodes;
    private final Executor threads;

    /** The last call to each address, which completes with the time of the next. Guarded by this. */
    private final Map<String, CompletableFuture<Long>> calls = new HashMap<>();

    private volatile boolean working;

    public NodeClaims(NodeId self, Optional<BootstrapPlan> plan, AdminConnector connector, ThreadOwner owner) {
        this.plan = plan;
        this.nodes = connector.shared();
        this.threads = owner.virtualThreads(self + "-claim");
    }

    /** Begins the calls that are due. */
    public synchronized void poll(ClusterId cluster, ShardHost host, Optional<MembershipService> membership) {
        AddressBook book = host.addresses();
        Set<String> suspects = new HashSet<>(host.silentAddresses());
        membership.stream()
                .flatMap(service -> service.view().members().stream())
                .map(MemberStatus::member)
                .filter(member -> member.state() != MemberState.ALIVE)
                .forEach(member -> suspects.add(book.addressOf(member.id(), member.address())));
        suspects.removeIf(address -> book.nodesAt(address).isEmpty());
        plan.ifPresent(lists -> book.removed().stream()
                .map(peer -> book.addressOf(peer, ""))
                .filter(address -> lists.peers().stream().anyMatch(address::equalsIgnoreCase)
                        && book.nodesAt(address).isEmpty())
                .forEach(suspects::add));
        calls.keySet().retainAll(suspects);
        boolean worked = working;
        working = host.find(ShardId.METADATA)
                .flatMap(replica -> replica.status().leader())
                .isPresent();
        if (working && !worked) { // The claims so far could only be reported.
            calls.values().removeIf(CompletableFuture::isDone);
        }
        for (String address : suspects) {
            CompletableFuture<Long> last = calls.get(address);
            if (last == null || last.isDone() && System.nanoTime() - last.join() >= 0) {
                calls.put(address, start(address, () -> claimOf(cluster, book)));
            }
        }
    }

    private NodeClaim claimOf(ClusterId cluster, AddressBook book) {
        Stream<NodeClaim.Known> present = book.peers().stream()
                .map(peer -> new NodeClaim.Known(peer.id(), peer.address(), false, book.sinceMillis(peer.id())));
        Stream<NodeClaim.Known> removed =
                book.removed().stream().map(peer -> new NodeClaim.Known(peer, book.addressOf(peer, ""), true, 0));
        return new NodeClaim(cluster, Stream.concat(present, removed).toList(), plan, working);
    }

    /** Passes a claim that this node has accepted on to the initial peers, once. */
    public synchronized void forward(NodeClaim claim) {
        plan.ifPresent(lists -> lists.peers().forEach(address -> start(address, () -> claim)));
    }

    private CompletableFuture<Long> start(String address, Supplier<NodeClaim> claim) {
        try {
            return CompletableFuture.supplyAsync(() -> call(address, claim).toNanos() + System.nanoTime(), threads);
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.completedFuture(System.nanoTime());
        }
    }

    /** Returns the pause before the next call. */
    private Duration call(String address, Supplier<NodeClaim> source) {
        try {
            NodeOps.Hello there = nodes.call(address, NodeOps.HELLO, AdminOperation.EMPTY, TIMEOUT);
            NodeClaim claim = source.get();
            if (claim.predecessorOf(there).isEmpty()) {
                return AFTER_ANSWER;
            }
            log.warn(
                    "node {} at {} has another data directory than cluster {} knows, and bootstraps a cluster of its own; claiming it",
                    there.node(),
                    address,
                    claim.claimant());
            nodes.call(address, NodeClaim.CLAIM, claim, TIMEOUT);
            return AFTER_CLAIM;
        } catch (AdminException e) {
            log.debug("the node at {} is not claimed: {}", address, e.getMessage());
            return Attempts.isSilence(e) ? Duration.ZERO : AFTER_CLAIM;
        } catch (RuntimeException | Error e) {
            log.debug("the node at {} cannot be greeted: {}", address, e.toString());
            return AFTER_CLAIM;
        }
    }
}
