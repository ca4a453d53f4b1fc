package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualNetwork;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes of one Paxos group, their network, and the checks that watch them. */
final class PaxosCluster {
    static final int ELECTION_MILLIS = 100;

    /** Allows for catching up with one entry per message. */
    private static final int SETTLE_MILLIS = 200 * ELECTION_MILLIS;

    /**
     * @param spares nodes that are not members at first
     * @param restored true if the group begins after a checkpoint, as a restored shard does
     * @param settings is asked once for each node
     */
    record Layout(int voters, int spares, boolean restored, int diskLatencyMillis, Supplier<PaxosSettings> settings) {}

    private final Simulator simulator;
    private final VirtualNetwork network;
    private final List<PaxosNode> nodes = new ArrayList<>();
    private final Map<NodeId, PaxosNode> byName = new HashMap<>();
    private final ChosenLog log;
    private final DiskChecks disks;
    private final ActionChecks actions;
    private final ClientHistory history;
    private BiConsumer<PaxosNode, Action> observer = (node, action) -> {};

    /** Starts all nodes. */
    PaxosCluster(Simulator simulator, Layout layout) {
        List<Peer> founders = IntStream.range(0, layout.voters())
                .mapToObj(host -> PaxosNode.peer(PaxosNode.idOf(host), Role.VOTER))
                .toList();
        Registers checkpoint = layout.restored() ? new Registers(41, 1, Map.of()) : Registers.EMPTY;
        AcceptorState first = AcceptorState.bootstrap(founders, layout.restored() ? 7 : 0, checkpoint.index());
        this.simulator = simulator;
        this.network = new VirtualNetwork(simulator, layout.voters() + layout.spares());
        this.log = new ChosenLog(simulator, first.history().get(0));
        this.disks = new DiskChecks(log);
        this.actions = new ActionChecks(simulator, log);
        this.history = new ClientHistory(simulator);
        for (int host = 0; host < layout.voters() + layout.spares(); host++) {
            PaxosSettings settings = layout.settings().get();
            PaxosNode node = new PaxosNode(this, host, settings, layout.diskLatencyMillis());
            simulator.trace(() -> node + " has " + settings);
            boolean founder = host < layout.voters();
            node.format(founder ? first : AcceptorState.join(), founder ? checkpoint : Registers.EMPTY, founder);
            nodes.add(node);
            byName.put(node.id().node(), node);
        }
        nodes.forEach(PaxosNode::start);
    }

    Simulator simulator() {
        return simulator;
    }

    VirtualNetwork network() {
        return network;
    }

    List<PaxosNode> nodes() {
        return nodes;
    }

    /** Returns the node that has or had this identity. */
    PaxosNode nodeOf(PeerId peer) {
        return byName.get(peer.node());
    }

    boolean isWiped(PeerId peer) {
        return !nodeOf(peer).id().equals(peer);
    }

    ChosenLog log() {
        return log;
    }

    DiskChecks disks() {
        return disks;
    }

    ActionChecks actions() {
        return actions;
    }

    ClientHistory history() {
        return history;
    }

    /** Shows every action to an observer, which may schedule events but must not call a replica. */
    void onAction(BiConsumer<PaxosNode, Action> newObserver) {
        observer = newObserver;
    }

    void observe(PaxosNode node, Action action) {
        observer.accept(node, action);
    }

    List<ReplicaShell> replicas() {
        List<ReplicaShell> open = new ArrayList<>();
        nodes.forEach(node -> node.shell().ifPresent(open::add));
        return open;
    }

    /** Returns the replicas that believe that they lead. */
    List<ReplicaShell> leaders() {
        List<ReplicaShell> leaders = replicas();
        leaders.removeIf(replica -> !replica.application().isReady());
        return leaders;
    }

    Optional<ReplicaShell> anyLeader() {
        List<ReplicaShell> leaders = leaders();
        return leaders.isEmpty() ? Optional.empty() : Optional.of(simulator.pick(leaders));
    }

    void write(ReplicaShell replica) {
        ClientHistory.Request request = history.newWrite();
        replica.later(0, () -> replica.application().write(request));
    }

    void read(ReplicaShell replica) {
        ClientHistory.Request request = history.newRead();
        replica.later(0, () -> replica.application().read(request));
    }

    /** Runs until the condition holds, and fails with the state of all replicas if that takes longer than the limit. */
    void await(String what, long limitMillis, BooleanSupplier condition, Runnable retry) {
        long end = simulator.now() + limitMillis;
        while (!condition.getAsBoolean()) {
            PaxosRule.PROGRESS.check(
                    simulator.now() < end,
                    () -> "waited " + limitMillis + " ms for " + what + "; chosen up to " + log.last() + "; voters "
                            + ChosenLog.votersOf(log.inForce()) + " of configuration "
                            + log.inForce().number()
                            + replicas().stream()
                                    .map(replica -> "\n    " + replica.describe())
                                    .collect(Collectors.joining()));
            retry.run();
            simulator.runFor(ELECTION_MILLIS / 5);
        }
    }

    /** Retries until a write is acknowledged, and then until a read is. */
    void awaitService(long limitMillis) {
        long writes = simulator.countOf(Milestone.WRITE);
        await(
                "a write",
                limitMillis,
                () -> simulator.countOf(Milestone.WRITE) > writes,
                () -> anyLeader().ifPresent(this::write));
        long reads = simulator.countOf(Milestone.READ);
        await(
                "a read",
                limitMillis,
                () -> simulator.countOf(Milestone.READ) > reads,
                () -> anyLeader().ifPresent(this::read));
    }

    /** Checks all that must hold once the faults have ended: progress, equal state and a linearizable history. */
    void settle() {
        awaitService(SETTLE_MILLIS);
        await("all members to catch up and be idle", SETTLE_MILLIS, this::isSettled, this::offerCheckpoints);
        List<Registers> states = members().stream()
                .map(node -> node.shell().orElseThrow().application().state())
                .toList();
        PaxosRule.EQUAL_STATE.check(states.stream().distinct().count() == 1, () -> "the members have " + states);
        disks.checkWholeLog();
        history.check(actions);
    }

    private List<PaxosNode> members() {
        return log.inForce().members().stream()
                .map(Peer::id)
                .filter(id -> !isWiped(id))
                .map(this::nodeOf)
                .toList();
    }

    private boolean isSettled() {
        return replicas().stream().noneMatch(ReplicaShell::hasOpenRequests)
                && members().stream()
                        .allMatch(node -> node.shell()
                                .filter(replica -> replica.core().isIdle()
                                        && !replica.application().isHalted()
                                        && replica.application().state().index() == log.last())
                                .isPresent());
    }

    /** A halted replica continues only from another's checkpoint that is past the entry that it refused. */
    private void offerCheckpoints() {
        if (members().stream()
                .flatMap(node -> node.shell().stream())
                .anyMatch(replica -> replica.application().isHalted())) {
            anyLeader().filter(leader -> simulator.chance(0.1)).ifPresent(this::write);
            replicas().forEach(replica -> replica.application().checkpoint(Integer.MAX_VALUE));
        }
    }
}
