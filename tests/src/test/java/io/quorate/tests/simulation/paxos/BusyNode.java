package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Loads;
import io.quorate.paxos.core.NodeLoad;
import io.quorate.paxos.core.PaxosReplica;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.core.PeerEvent;
import io.quorate.paxos.core.PeerLiveness;
import io.quorate.paxos.core.Ping;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.TickQueue;
import io.quorate.paxos.core.View;
import io.quorate.paxos.core.Vote;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualProcess;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * A node whose groups share one processor. Their events wait in one queue, in order, while the timer keeps the real time. The network
 * thread has a queue of its own, and stands still at times if the node is short of CPU.
 */
final class BusyNode implements PeerLiveness.Output {
    /** What the nodes of a run have done. */
    enum Work {
        ELECTION,
        MESSAGE
    }

    /**
     * @param eventMillis what an event costs; a tick costs a tenth of that
     * @param slowdown what the node measures; its network thread stands still for up to half as many election timeouts
     */
    record Processor(int eventMillis, int openingMillis, int slowdown) {
        static final Processor FAST = new Processor(0, 0, 1);
    }

    private record Task(double costMillis, Runnable action) {}

    final PeerId id;
    final VirtualProcess process;

    private final Simulator simulator;
    private final PaxosSettings settings;
    private final List<BusyNode> cluster;
    private final List<Group> groups = new ArrayList<>();
    private final Queue<Task> events = new ArrayDeque<>();
    private final Queue<Runnable> network = new ArrayDeque<>();
    private Processor processor = Processor.FAST;
    private PeerLiveness liveness;
    private TickQueue ticks;
    private Loads loads = Loads.NONE;
    private double owedMillis;
    private long stalledUntil;
    private boolean cutOff;

    BusyNode(Simulator simulator, PeerId id, PaxosSettings settings, List<BusyNode> cluster) {
        this.simulator = simulator;
        this.id = id;
        this.settings = settings;
        this.cluster = cluster;
        this.process = new VirtualProcess(simulator);
    }

    void addGroup(AcceptorState first) {
        groups.add(new Group(groups.size(), first));
    }

    void setProcessor(Processor next) {
        processor = next;
    }

    void cutOff() {
        cutOff = true;
    }

    void start() {
        process.start();
        liveness = new PeerLiveness(
                simulator.now(), simulator.random().nextLong(), settings.electionTimeoutMillis(), this);
        liveness.setLoad(new NodeLoad(0, Slowdown.of(processor.slowdown())));
        ticks = new TickQueue(simulator.now(), settings.tickMillis());
        cluster.stream().filter(other -> other != this).forEach(other -> liveness.watch(other.id));
        process.after(simulator.between(1, (int) settings.tickMillis()), this::tick);
        open(0);
    }

    /** The peers notice nothing but the silence. */
    void losePower() {
        process.crash();
        events.clear();
        network.clear();
        loads = Loads.NONE;
        groups.forEach(group -> group.replica = null);
    }

    /** Returns true if this node's replica of a group is ready to take writes. */
    boolean leads(int group) {
        PaxosReplica replica = groups.get(group).replica;
        return replica != null && replica.view().status() == View.Status.LEADER;
    }

    boolean isIdle() {
        return events.isEmpty() && groups.stream().allMatch(group -> group.replica != null && group.replica.isIdle());
    }

    /** Groups open one after the other, on a thread that shares the processor with the event loop. */
    private void open(int number) {
        if (number < groups.size()) {
            process.after(processor.openingMillis(), () -> {
                groups.get(number).open();
                open(number + 1);
            });
        }
    }

    private void tick() {
        process.after(settings.tickMillis(), this::tick);
        long now = simulator.now();
        if (processor.slowdown() > 1
                && now > stalledUntil + settings.electionTimeoutMillis()
                && simulator.chance(0.02)) {
            stalledUntil =
                    now + simulator.between(1, (int) settings.electionTimeoutMillis() * processor.slowdown() / 2);
            if (stalledUntil > now + settings.electionTimeoutMillis()) {
                process.after(settings.electionTimeoutMillis(), this::breakStreamsOfPeers);
            }
        }
        runNetwork();
        liveness.setLoad(new NodeLoad(ticks.delayMillis(now), Slowdown.of(processor.slowdown())));
        liveness.tick(now);
        loads = liveness.loads();
        if (ticks.offer(now, Slowdown.of(processor.slowdown()))) {
            post(0, () -> {
                ticks.ran(simulator.now());
                groups.forEach(Group::tick);
            });
        }
    }

    /** The peers' transports give up on the silent connections, and open new ones. */
    private void breakStreamsOfPeers() {
        cluster.forEach(other -> other.process.run(() -> other.liveness.streamBroke(id)));
    }

    private void post(double costMillis, Runnable action) {
        events.add(new Task(costMillis, action));
        if (events.size() == 1) {
            runNextEvent();
        }
    }

    private void runNextEvent() {
        owedMillis += events.element().costMillis();
        long millis = (long) owedMillis;
        owedMillis -= millis;
        process.after(millis, () -> {
            events.element().action().run();
            events.remove();
            if (!events.isEmpty()) {
                runNextEvent();
            }
        });
    }

    private void onNetworkThread(Runnable task) {
        network.add(task);
        runNetwork();
    }

    private void runNetwork() {
        while (simulator.now() >= stalledUntil && !network.isEmpty()) {
            network.remove().run();
        }
    }

    private void send(PeerId to, Consumer<BusyNode> arrival) {
        BusyNode target =
                cluster.stream().filter(node -> node.id.equals(to)).findFirst().orElseThrow();
        if (!cutOff && !target.cutOff) {
            onNetworkThread(() -> simulator.after(
                    1, () -> target.process.run(() -> target.onNetworkThread(() -> arrival.accept(target)))));
        }
    }

    @Override
    public void ping(PeerId to, Ping ping) {
        send(to, node -> node.liveness.receive(simulator.now(), id, ping));
    }

    @Override
    public void changed(PeerId peer, PeerEvent event) {
        simulator.trace(() -> id.node() + " finds " + peer.node() + " " + event);
        groups.forEach(group -> group.step((replica, now) -> replica.peerChanged(now, peer, event)));
    }

    /** One replica with its records. Its application applies at once. */
    private final class Group {
        private final int number;
        private final NavigableMap<Long, Vote> votes = new TreeMap<>();
        private AcceptorState state;
        private boolean tickQueued;
        private boolean elected;

        /** Null while the group is closed. */
        private PaxosReplica replica;

        Group(int number, AcceptorState first) {
            this.number = number;
            this.state = first;
        }

        void open() {
            tickQueued = false;
            elected = false;
            Recovered recovered = new Recovered(
                    state, List.copyOf(votes.tailMap(state.committed(), false).values()), -1);
            replica = new PaxosReplica(replicaTime(), id, settings, recovered, simulator.splitRandom(), this::handle);
            for (PeerId peer : liveness.reachable()) {
                step((core, now) -> core.peerChanged(now, peer, PeerEvent.REACHABLE));
            }
        }

        void tick() {
            if (replica != null && !replica.isIdle() && !tickQueued) {
                tickQueued = true;
                step(processor.eventMillis() / 10.0, (core, now) -> {
                    tickQueued = false;
                    core.tick(now);
                });
            }
        }

        void step(ObjLongConsumer<PaxosReplica> event) {
            if (replica != null) {
                step(processor.eventMillis(), event);
            }
        }

        private void step(double costMillis, ObjLongConsumer<PaxosReplica> event) {
            post(costMillis, () -> {
                replica.setLoads(loads);
                event.accept(replica, replicaTime());
            });
        }

        private void handle(Action action) {
            simulator.trace(() -> id.node() + "/" + number + " " + action);
            if (action instanceof Action.Send send) {
                simulator.count(Work.MESSAGE);
                // The message waits for others that can share its packet.
                post(
                        0,
                        () -> send(
                                send.to(),
                                node -> node.groups
                                        .get(number)
                                        .step((core, now) -> core.receive(now, id, send.message()))));
            } else if (action instanceof Action.Persist persist) {
                process.after(2, () -> store(persist));
            } else if (action instanceof Action.Load load) {
                List<Vote> page = List.copyOf(
                        votes.subMap(load.from(), true, load.to(), true).values());
                step(processor.eventMillis(), (core, now) -> core.loaded(now, load.id(), page));
            } else if (action instanceof Action.Deliver deliver) {
                step(processor.eventMillis(), (core, now) -> core.applied(now, deliver.index()));
            } else if (action instanceof Action.ViewChanged changed) {
                boolean before = elected;
                elected = changed.view().status() != View.Status.FOLLOWER;
                if (elected && !before) {
                    simulator.count(Work.ELECTION);
                }
            }
        }

        private void store(Action.Persist persist) {
            if (persist.record() instanceof Vote vote) {
                votes.put(vote.slot(), vote);
            } else if (persist.record() instanceof AcceptorState next) {
                state = next;
            }
            step((core, now) -> core.durable(now, persist.sequence()));
        }
    }

    private long replicaTime() {
        return simulator.now();
    }
}
