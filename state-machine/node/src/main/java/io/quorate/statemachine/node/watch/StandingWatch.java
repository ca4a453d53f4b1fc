package io.quorate.statemachine.node.watch;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.LogStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this node is part of its cluster, or was removed while it was away, or runs on a copy of another process' data
 * directory. In each case no leader talks to it: a removed node is in no shard's configuration, and a copy is not where the others look
 * for it. So one that hears of no leader in any of its shards asks, by way of those whom it knows as members. A node without shards knows
 * nobody; it is told when it is removed, or when somebody adds it. Of one thread.
 */
public final class StandingWatch {
    private static final Logger log = LoggerFactory.getLogger(StandingWatch.class);

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final PeerId self;
    private final String address;
    private final String run;
    private final AdminConnector connector;
    private final LongSupplier nanoTime;
    private boolean knowsRemoval;
    /** Since it hears of no leader, or has asked; empty while it does hear of one. */
    private Optional<Long> nextQuestion = Optional.empty();

    /** @param run as in {@link io.quorate.statemachine.node.ops.LocalNode#run} */
    public StandingWatch(PeerId self, String address, String run, AdminConnector connector, LongSupplier nanoTime) {
        this.self = self;
        this.address = address;
        this.run = run;
        this.connector = connector;
        this.nanoTime = nanoTime;
    }

    /** Why this node must not serve; empty if it may, or nobody need be asked now, or nobody knows. */
    public Optional<String> look(ClusterId cluster, ShardHost host) {
        ClusterFacts facts = host.authority().facts();
        if (!facts.removed().contains(self) || facts.lost().contains(self)) {
            return askIfAlone(cluster, host, facts.lost());
        }
        // The first poll passes, so that the command that removed a running node can tell it so itself.
        boolean due = knowsRemoval && host.authority().isSettled();
        knowsRemoval = true;
        return due ? Optional.of(NodeRecord.textOfRemoved(self)) : Optional.empty();
    }

    /** Finds a copy, and a removal by nodes whose release spreads no facts. */
    private Optional<String> askIfAlone(ClusterId cluster, ShardHost host, Set<PeerId> lost) {
        Set<Peer> idle = host.served().idleMembers();
        Collection<ManagedShard> active = host.served().active();
        if (idle.isEmpty() && active.isEmpty()
                || idle.stream().anyMatch(peer -> !peer.id().equals(self))
                || active.stream().anyMatch(shard -> hearsOfALeader(shard.status()))) {
            nextQuestion = Optional.empty();
            return Optional.empty();
        }
        long now = nanoTime.getAsLong();
        long next = nextQuestion.orElse(
                now + host.periods().firstMembershipQuestion().toNanos());
        nextQuestion = Optional.of(next);
        if (next - now > 0) {
            return Optional.empty();
        }
        List<String> neighbours = neighbours(host.all());
        Optional<String> dismissal = neighbours.isEmpty() ? Optional.empty() : ask(cluster, neighbours, lost);
        nextQuestion = Optional.of(
                nanoTime.getAsLong() + host.periods().nextMembershipQuestion().toNanos());
        return dismissal;
    }

    private List<String> neighbours(Collection<ManagedShard> shards) {
        Set<String> neighbours = new TreeSet<>();
        for (ManagedShard shard : shards) {
            shard.descriptor().peers().forEach(peer -> neighbours.add(peer.address()));
            shard.status().peers().forEach(peer -> neighbours.add(peer.address()));
        }
        neighbours.remove(address);
        return List.copyOf(neighbours);
    }

    /** Its own lead of a shard that nobody else has says nothing. */
    private boolean hearsOfALeader(LogStatus status) {
        return status.leader().isPresent()
                && status.peers().size() > 1
                && status.peers().stream().map(Peer::id).anyMatch(self::equals);
    }

    private Optional<String> ask(ClusterId cluster, List<String> neighbours, Set<PeerId> lost) {
        try (ClusterCalls calls = connector.open(neighbours, PATIENCE, line -> log.debug("[{}] {}", self, line))) {
            calls.binding().bind(cluster); // a former neighbour's address may be that of another cluster by now
            calls.ignoreLost(lost);
            NodeOps.Standing standing = calls.onMetadata(NodeOps.STANDING, new NodeOps.Lookup(self));
            return standing.removed().or(() -> copied(calls, standing.address().orElse(address)));
        } catch (AdminException e) {
            log.info(
                    "[{}] hears of no leader, and nobody can tell whether it is part of the cluster: {}",
                    self,
                    e.getMessage());
            return Optional.empty();
        }
    }

    /** A node that moved to another address is alive at that one only; one that has two names for its address meets itself. */
    private Optional<String> copied(ClusterCalls calls, String registered) {
        if (registered.equals(address)) {
            return Optional.empty();
        }
        NodeOps.Hello there;
        try {
            there = calls.call(registered, NodeOps.HELLO, EMPTY);
        } catch (AdminException gone) {
            log.info("[{}] is known at {}, where nobody answers: {}", self, registered, gone.getMessage());
            return Optional.empty();
        }
        boolean two = there.peer().equals(self) && !there.run().orElse(run).equals(run);
        return two
                ? Optional.of("two processes are " + self + ", this one at " + address + " and one at " + registered
                        + ", where the cluster knows it: is the data directory a copy? This one serves nothing, since two would vote"
                        + " in one name. Start it with a name of its own and an empty data directory")
                : Optional.empty();
    }
}
