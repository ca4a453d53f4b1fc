package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.core.PeerEvent;
import io.quorate.paxos.core.PeerLiveness;
import io.quorate.paxos.core.Ping;
import io.quorate.paxos.core.View;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualDisk;
import io.quorate.tests.simulation.VirtualProcess;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** One machine: a process with a clock, a disk and node-level heartbeats, which may host a replica of the group. */
final class PaxosNode implements PeerLiveness.Output {
    private final PaxosCluster cluster;
    private final Simulator simulator;
    private final int host;
    private final PaxosSettings settings;
    private final VirtualProcess process;
    private final VirtualDisk<DurableRecord> disk;
    private final Queue<Runnable> peerEvents = new ArrayDeque<>();
    private final long clockOffset;
    private PeerId id;
    private AcceptorImage image;
    private boolean hosting;
    private long clockJumps;
    private PeerLiveness liveness;
    private Set<PeerId> watched = Set.of();
    private Optional<ReplicaShell> shell = Optional.empty();

    PaxosNode(PaxosCluster cluster, int host, PaxosSettings settings, int diskLatencyMillis) {
        this.cluster = cluster;
        this.simulator = cluster.simulator();
        this.host = host;
        this.settings = settings;
        this.process = new VirtualProcess(simulator);
        this.disk = new VirtualDisk<>(simulator, diskLatencyMillis, this::store);
        this.clockOffset = simulator.oneOf(0, 1_000_000, -1_000_000);
        this.id = idOf(host);
    }

    /** Returns the identity of a host's first disk. */
    static PeerId idOf(int host) {
        return new PeerId(new NodeId("n" + host), new Incarnation(1));
    }

    static Peer peer(PeerId id, Role role) {
        return new Peer(id, id.node() + ":7000", role);
    }

    int host() {
        return host;
    }

    PeerId id() {
        return id;
    }

    VirtualProcess process() {
        return process;
    }

    VirtualDisk<DurableRecord> disk() {
        return disk;
    }

    AcceptorImage image() {
        return image;
    }

    /** Returns the replica, if it is open. */
    Optional<ReplicaShell> shell() {
        return shell;
    }

    long now() {
        return simulator.now() + clockOffset + clockJumps;
    }

    void advanceClock(long millis) {
        clockJumps += millis;
    }

    /** Gives the node a new disk with a first state. Unless it is a founding member, it opens no replica until it is told to join. */
    void format(AcceptorState state, Registers checkpoint, boolean founder) {
        image = new AcceptorImage(state, checkpoint);
        hosting = founder;
        cluster.disks().add(id, image);
    }

    void start() {
        if (!process.isUp()) {
            simulator.trace(() -> this + " starts");
            process.start();
            liveness = new PeerLiveness(now(), simulator.random().nextLong(), settings.electionTimeoutMillis(), this);
            watched = Set.of();
            open();
            process.after(simulator.between(1, (int) settings.tickMillis()), this::tick);
        }
    }

    /** @param noticed true if the peers see their streams break, as they do when only the process dies */
    void crash(boolean noticed) {
        if (process.isUp()) {
            simulator.trace(() -> this + " crashes");
            close();
            process.crash();
            if (noticed) {
                cluster.nodes().forEach(other -> send(other.id, node -> node.streamBroke(id)));
            }
        }
    }

    /** Replaces the disk by an empty one, which makes the node another peer. */
    void wipe() {
        crash(true);
        id = new PeerId(id.node(), new Incarnation(id.incarnation().value() + 1));
        simulator.trace(() -> this + " is wiped");
        format(AcceptorState.join(), Registers.EMPTY, false);
    }

    /** Has the node open a replica, now or as soon as it can. */
    void join() {
        hosting = true;
        process.run(this::open);
    }

    void deleteReplica() {
        simulator.trace(() -> this + " deletes its replica");
        close();
        hosting = false;
        image.delete();
        cluster.disks().checkWholeLog();
    }

    /** Deletes the replica although the peer may be a member. A later tick opens it again, from its tombstone. */
    void loseReplica() {
        simulator.trace(() -> this + " loses its replica");
        close();
        image.deleteByMistake();
    }

    /** Closes the replica while the node lives on. A later tick opens it again, once the disk takes writes. */
    void close() {
        if (shell.isPresent()) {
            simulator.trace(() -> this + " closes its replica");
            shell.get().close();
            shell = Optional.empty();
            liveness.groupClosed();
            if (disk.crash() > 0) {
                simulator.count(Milestone.LOST_UNSYNCED_WRITE);
            }
        }
    }

    private void open() {
        if (hosting && shell.isEmpty() && disk.isWritable()) {
            ReplicaShell opened = new ReplicaShell(cluster, this, settings);
            shell = Optional.of(opened);
            watch(opened.view());
            liveness.reachable().forEach(peer -> opened.peerChanged(peer, PeerEvent.REACHABLE));
        }
    }

    private void tick() {
        process.after(settings.tickMillis(), this::tick);
        liveness.tick(now());
        passPeerEvents();
        shell.ifPresentOrElse(ReplicaShell::tick, this::open);
    }

    private void store(DurableRecord record) {
        simulator.trace(() -> this + " synced " + record);
        cluster.disks().store(id, record);
    }

    void watch(View view) {
        Set<PeerId> wanted = new TreeSet<>();
        view.configuration().members().forEach(member -> wanted.add(member.id()));
        view.newcomer().ifPresent(newcomer -> wanted.add(newcomer.id()));
        wanted.remove(id);
        watched.stream().filter(peer -> !wanted.contains(peer)).forEach(liveness::unwatch);
        wanted.forEach(liveness::watch);
        watched = wanted;
    }

    void streamBroke(PeerId peer) {
        liveness.streamBroke(peer);
        passPeerEvents();
    }

    void send(PeerId to, Message message) {
        PeerId from = id;
        send(to, node -> node.shell.ifPresent(replica -> replica.receive(from, message)));
    }

    /** The receiving node drops what was meant for another incarnation. */
    private void send(PeerId to, Consumer<PaxosNode> arrival) {
        PaxosNode target = cluster.nodeOf(to);
        cluster.network().send(host, target.host, () -> {
            if (target.id.equals(to)) {
                target.process.run(() -> arrival.accept(target));
            }
        });
    }

    @Override
    public void ping(PeerId to, Ping ping) {
        PeerId from = id;
        send(to, node -> {
            node.liveness.receive(node.now(), from, ping);
            node.passPeerEvents();
        });
    }

    @Override
    public void changed(PeerId peer, PeerEvent event) {
        peerEvents.add(() -> shell.ifPresent(replica -> replica.peerChanged(peer, event)));
    }

    private void passPeerEvents() {
        while (!peerEvents.isEmpty()) {
            peerEvents.remove().run();
        }
    }

    @Override
    public String toString() {
        return id.node().toString();
    }
}
