package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Replicas on a network without delay, whose faults a test sets by hand. Idle replicas get no ticks. */
final class ScriptedGroup {
    static final long TIMEOUT = 150;
    static final PaxosSettings PLAIN = new PaxosSettings(TIMEOUT, TIMEOUT, 10 * TIMEOUT, 8, 4096, 256, 0, 16, 0);

    record Envelope(PeerId from, PeerId to, Message message) {}

    final PaxosSettings settings;
    final RandomGenerator random = new SplittableRandom(1);
    final List<ScriptedNode> nodes = new ArrayList<>();
    long now = 1000;

    /** Selects messages that are lost without the nodes noticing. */
    Predicate<Envelope> loses = envelope -> false;

    private final Deque<Envelope> network = new ArrayDeque<>();
    private final Set<Set<PeerId>> cuts = new HashSet<>();
    private long lastRequest;

    /** Creates the nodes, which are down. */
    ScriptedGroup(int voters, PaxosSettings settings) {
        this.settings = settings;
        List<Peer> peers =
                IntStream.range(0, voters).mapToObj(i -> peer(i, Role.VOTER)).toList();
        peers.forEach(peer -> nodes.add(new ScriptedNode(this, peer, AcceptorState.bootstrap(peers))));
    }

    /** Returns a running group that node 0 leads. */
    static ScriptedGroup led(int voters, PaxosSettings settings) {
        ScriptedGroup group = new ScriptedGroup(voters, settings);
        group.nodes.forEach(group::start);
        group.node(0).replica.campaign(group.now);
        group.run(3 * TIMEOUT);
        assertThat(group.leader()).isSameAs(group.node(0));
        return group;
    }

    static ScriptedGroup led(int voters) {
        return led(voters, PLAIN);
    }

    static Peer peer(int number, Role role) {
        return new Peer(new PeerId(new NodeId("n" + number), new Incarnation(1)), "localhost:" + (7000 + number), role);
    }

    ScriptedNode node(int number) {
        return nodes.get(number);
    }

    ScriptedNode node(PeerId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    ScriptedNode leader() {
        List<ScriptedNode> leaders = nodes.stream().filter(ScriptedNode::leads).toList();
        assertThat(leaders).as("leaders").hasSize(1);
        return leaders.get(0);
    }

    /** Starts a node that waits to be added. */
    ScriptedNode join(Peer peer) {
        ScriptedNode node = new ScriptedNode(this, peer, AcceptorState.join());
        nodes.add(node);
        start(node);
        return node;
    }

    void start(ScriptedNode node) {
        node.open();
        nodes.stream().filter(other -> connects(node, other)).forEach(other -> tell(node, other, PeerEvent.REACHABLE));
    }

    void crash(ScriptedNode node) {
        node.losePower();
        nodes.forEach(other -> tell(node, other, PeerEvent.UNREACHABLE));
    }

    void cut(int one, int other) {
        cuts.add(Set.of(node(one).id(), node(other).id()));
        tell(node(one), node(other), PeerEvent.UNREACHABLE);
    }

    void mend(int one, int other) {
        cuts.remove(Set.of(node(one).id(), node(other).id()));
        tell(node(one), node(other), PeerEvent.REACHABLE);
    }

    private void tell(ScriptedNode one, ScriptedNode other, PeerEvent event) {
        if (one.replica != null) {
            one.replica.peerChanged(now, other.id(), event);
        }
        if (other.replica != null) {
            other.replica.peerChanged(now, one.id(), event);
        }
    }

    private boolean connects(ScriptedNode one, ScriptedNode other) {
        return one != other
                && one.replica != null
                && other.replica != null
                && !cuts.contains(Set.of(one.id(), other.id()));
    }

    void transmit(PeerId from, PeerId to, Message message) {
        network.add(new Envelope(from, to, message));
    }

    /** Delivers messages and completes writes until there are none, without letting time pass. */
    void settle() {
        int steps = 0;
        for (boolean busy = true; busy; ) {
            assertThat(++steps).as("steps without the passing of time").isLessThan(10_000);
            busy = false;
            for (ScriptedNode node : nodes) {
                busy |= node.work();
            }
            while (!network.isEmpty()) {
                Envelope envelope = network.remove();
                busy = true;
                if (connects(node(envelope.from()), node(envelope.to())) && !loses.test(envelope)) {
                    node(envelope.to()).replica.receive(now, envelope.from(), envelope.message());
                }
            }
        }
    }

    void run(long millis) {
        settle();
        for (long end = now + millis; now < end; ) {
            now += settings.tickMillis();
            nodes.stream()
                    .filter(node -> node.replica != null && !node.replica.isIdle())
                    .forEach(node -> node.replica.tick(now));
            settle();
        }
    }

    /** Runs long enough for any election and catch-up. */
    void runOut() {
        run(30 * TIMEOUT);
    }

    /** Proposes the values one after the other, and lets the followers learn of the last commit. */
    void commit(String... values) {
        for (String value : values) {
            leader().propose(value);
            settle();
        }
        run(2 * settings.tickMillis());
    }

    /** Asks a node for a change, and returns why it failed. */
    Optional<Action.Failure> change(ScriptedNode node, Change change) {
        long id = ++lastRequest;
        node.replica.change(now, id, change, 20 * TIMEOUT);
        runOut();
        return node.emitted(Action.Finished.class).stream()
                .filter(finished -> finished.id() == id)
                .findFirst()
                .orElseThrow()
                .failure();
    }

    Optional<Action.Failure> put(Peer peer) {
        return change(leader(), new Change.Put(peer, Optional.empty()));
    }

    Optional<Action.Failure> remove(ScriptedNode node) {
        return change(leader(), new Change.Remove(node.id(), Optional.empty()));
    }

    void forgetActions() {
        nodes.forEach(node -> node.actions.clear());
    }

    void assertRunningNodesHave(String... values) {
        nodes.stream()
                .filter(node -> node.replica != null)
                .forEach(
                        node -> assertThat(node.values).as(node.id().toString()).containsExactly(values));
    }
}
