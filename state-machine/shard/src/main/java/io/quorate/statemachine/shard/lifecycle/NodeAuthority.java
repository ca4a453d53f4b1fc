package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.LocalReplica;
import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.shard.ServingGate;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.address.FactExchange;
import io.quorate.statemachine.shard.address.FactStore;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Applies the {@link Ruling} to this node's replicas, on all engines. A host that advertises no address has no facts, so its replicas
 * always serve. Thread-safe; the public methods do not block.
 */
public final class NodeAuthority {
    /** How long silent nodes delay a start. The replicas wait longer for them. */
    private static final long START_SECONDS = 1;

    private final HostResources host;
    private final ShardLives lives;
    private final RecoveryFile recovery;
    private final Supplier<Optional<AddressExchange>> addressExchange;
    private final PeerId self;
    private final FactStore store;
    private final FactExchange exchange;
    private final StaleReplicas stale;
    private volatile Function<ManagedShard, Optional<String>> restriction = replica -> Optional.empty();

    NodeAuthority(
            HostResources host,
            ShardLives lives,
            RecoveryFile recovery,
            Supplier<Optional<AddressExchange>> addressExchange,
            Consumer<MultiMasterReplica> onHandedOver) {
        this.host = host;
        this.lives = lives;
        this.recovery = recovery;
        this.addressExchange = addressExchange;
        this.self = host.self();
        this.store = new FactStore(host.settings().dataDirectory());
        this.exchange =
                new FactExchange(self, store, host.transportOf(FactExchange.PROTOCOL), System::nanoTime, this::wake);
        this.stale = new StaleReplicas(host, lives, this, onHandedOver);
    }

    /** Reads the stored facts and asks the known nodes, before this one listens. */
    CompletableFuture<Void> open(Set<String> contacts) throws IOException {
        store.load();
        Set<PeerId> lost = recovery.lost();
        store.add(ClusterFacts.ofLost(lost));
        host.transportOf(FactExchange.PROTOCOL).serve(exchange);
        return exchange.survey(contacts).completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS);
    }

    FactExchange exchange() {
        return exchange;
    }

    /** Spreads and stores the facts, and begins to retire the replicas that they rule out. */
    void round(Set<String> contacts) {
        exchange.spread(contacts);
        store.flush();
        stale.check();
    }

    private void wake() {
        addressExchange.get().ifPresent(AddressExchange::wake);
    }

    public ClusterFacts facts() {
        return store.facts();
    }

    /** Takes facts that were decided on this node, or read from its replica of the metadata. */
    public void learn(ClusterFacts more) {
        if (addressExchange.get().isPresent() && store.add(more)) {
            wake();
        }
    }

    /** Notes that a generation has begun here. A former member that joins again counts as a member before the metadata says so. */
    void opened(ShardDescriptor shard) {
        ClusterFacts known = facts();
        long version = known.of(shard.shard())
                .filter(fact -> fact.generation().equals(shard.generation())
                        && fact.hasLeft(self)
                        && !shard.consensus().isMultiMaster())
                .map(ShardFact::version)
                .orElse(-1L);
        ShardFact fact = ShardFact.of(
                shard.generation(), ShardFact.Stage.ACTIVE, version, version < 0 ? Map.of() : Map.of(self, 0L));
        learn(ClusterFacts.decided(known.era(), Map.of(shard.shard(), fact), Set.of()));
    }

    /** Sets a replica aside if it has formed a second group, so that its log is neither deleted nor continued. */
    void setAsideIfRival(ShardId shard) throws IOException {
        Optional<ManagedShard> rival =
                lives.served().replica(shard).filter(replica -> rule(replica) == Ruling.WAIT_AS_RIVAL);
        if (rival.isPresent()) {
            lives.setAside(rival.get().descriptor(), "it formed a second group after its removal from the shard");
        }
    }

    public Ruling rule(ManagedShard replica) {
        return Ruling.of(viewOf(replica), facts());
    }

    private LocalReplica viewOf(ManagedShard replica) {
        Set<PeerId> voters = new HashSet<>();
        boolean hasLeader = false;
        Optional<ShardFact.Tenure> origin = Optional.empty();
        if (replica instanceof ShardReplica ordered) {
            hasLeader = ordered.group().leader().isPresent();
            ordered.group().peers().stream().filter(peer -> peer.role().votes()).forEach(peer -> voters.add(peer.id()));
        } else if (replica instanceof MultiMasterReplica gossip) {
            origin = gossip.group()
                    .roster()
                    .map(roster -> new ShardFact.Tenure(
                            roster.on(self.node())
                                    .filter(peer -> peer.id().equals(self))
                                    .map(roster.joined()::get)
                                    .orElse(-1L),
                            roster.version()));
        }
        ShardDescriptor shard = replica.descriptor();
        return new LocalReplica(self, shard.shard(), shard.generation(), voters, hasLeader, origin, isRecovering());
    }

    /** Returns true if this node has the plan of a recovery that has not finished. */
    public boolean isRecovering() {
        return !recovery.plan().isEmpty();
    }

    /** Returns a replica's gate. Once the replica runs and may serve, it is judged again only when the facts change. */
    ServingGate gateOf(ManagedShard replica) {
        AtomicReference<ClusterFacts> cleared = new AtomicReference<>();
        return () -> {
            if (!exchange.isInformed()) {
                return Optional.of("node " + self.node()
                        + " has just started or resumed, and is asking the others what it has missed");
            }
            ClusterFacts known = facts();
            if (cleared.get() != known) {
                LocalReplica view = viewOf(replica);
                Ruling ruling = Ruling.of(view, known);
                if (ruling != Ruling.SERVE) {
                    return Optional.of(ruling.describe(replica.descriptor(), self.node()));
                }
                if (view.hasLeader() || view.origin().isPresent()) {
                    cleared.set(known);
                }
            }
            return restriction.apply(replica);
        };
    }

    /** Adds a reason for which a replica must not serve. It is asked before every read and write, so it must be quick. */
    public synchronized void restrict(Function<ManagedShard, Optional<String>> refusal) {
        Function<ManagedShard, Optional<String>> earlier = restriction;
        restriction = replica -> {
            Optional<String> first = earlier.apply(replica);
            return first.isPresent() ? first : refusal.apply(replica);
        };
    }

    /** Returns a number that rises when the node starts, and when it resumes after a suspension. */
    public long awakenings() {
        return exchange.surveys();
    }

    /** Returns a shard's present members, as far as this node knows them and their addresses. Their roles are not known. */
    public ReplicaRoster membersOf(ShardId shard) {
        Optional<ShardFact> fact = facts().of(shard);
        Map<Peer, Long> members = new HashMap<>();
        fact.map(ShardFact::current).orElse(Map.of()).forEach((peer, joined) -> {
            String address = host.addresses().addressOf(peer, "");
            if (!address.isEmpty()) {
                members.put(new Peer(peer, address, Role.VOTER), joined);
            }
        });
        return new ReplicaRoster(fact.map(ShardFact::version).orElse(-1L), members);
    }

    /** Returns true if no replica here is still to be set aside or to hand its writes over. */
    public boolean isSettled() {
        return lives.served().replicas().stream().map(this::rule).noneMatch(StaleReplicas::mustGo);
    }

    /** Returns what keeps the cluster from being healthy, in words for an operator. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (ManagedShard replica : lives.served().replicas()) {
            Ruling ruling = rule(replica);
            if (StaleReplicas.mustGo(ruling) || ruling == Ruling.WAIT_AS_RIVAL || ruling == Ruling.WAIT_FOR_RECOVERY) {
                problems.add(ruling.describe(replica.descriptor(), self.node())
                        + stale.failureOf(replica).map(why -> ": " + why).orElse(""));
            }
        }
        if (isRecovering()) {
            problems.add(
                    "a recovery has not finished on " + self.node()
                            + "; unless it is running, repeat 'quorate recover' with the same lost nodes, or 'quorate salvage rebuild'");
        }
        exchange.rivals()
                .forEach(
                        peer -> problems.add(
                                self.node() + " and " + peer.node()
                                        + " have each been recovered without the other, and both serve; stop one side, and keep its data directories"));
        return problems;
    }

    /** Waits for a replica that is being set aside, and stores the facts. */
    void close() {
        stale.close();
        store.flush();
    }
}
