package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Change;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PaxosReplica;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.core.PeerEvent;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.View;
import io.quorate.paxos.core.Vote;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One replica from its opening to its closing: it passes events to the core and carries out the core's actions. */
final class ReplicaShell {
    private final PaxosCluster cluster;
    private final Simulator simulator;
    private final PaxosNode node;
    private final ReplicaApplication application;
    private final PaxosReplica core;
    private final Map<Long, Consumer<Optional<Action.Failure>>> changes = new HashMap<>();
    private boolean closed;
    private boolean logFailed;
    private boolean viewChanged;
    private long lastId;
    private long lastDelivered;
    private OptionalLong pausedBy = OptionalLong.empty();
    private boolean pauseConfirmed;
    private Optional<Registers> receivedCheckpoint = Optional.empty();

    ReplicaShell(PaxosCluster cluster, PaxosNode node, PaxosSettings settings) {
        this.cluster = cluster;
        this.simulator = cluster.simulator();
        this.node = node;
        this.application = new ReplicaApplication(cluster, node, this);
        Recovered recovered = node.image().recover();
        simulator.trace(() -> node + " opens " + recovered);
        countDamage(recovered.votes());
        this.lastDelivered = recovered.checkpointIndex();
        this.core = new PaxosReplica(node.now(), node.id(), settings, recovered, simulator.splitRandom(), this::handle);
    }

    PaxosNode node() {
        return node;
    }

    ReplicaApplication application() {
        return application;
    }

    /** Returns the core for questions. Events go through {@link #step}. */
    PaxosReplica core() {
        return core;
    }

    View view() {
        return core.view();
    }

    /** Returns true if the replica takes proposals. It may be mistaken about still leading. */
    boolean leads() {
        return application.isReady() && pausedBy.isEmpty();
    }

    boolean hasOpenRequests() {
        return !changes.isEmpty() || !application.isIdle();
    }

    void close() {
        closed = true;
    }

    /** Passes one event to the core, and then checks it. */
    void step(Supplier<String> description, Consumer<PaxosReplica> event) {
        if (closed || logFailed) {
            return;
        }
        simulator.trace(() -> node + " <- " + description.get());
        event.accept(core);
        cluster.actions().stepped(this, core.progress(), lastDelivered);
        if (viewChanged) {
            viewChanged = false;
            node.watch(core.view());
        }
        if (pausedBy.isPresent() && !pauseConfirmed && !application.hasProposals()) {
            pauseConfirmed = true;
            long id = pausedBy.getAsLong();
            later(simulator.between(0, 2), () -> step(() -> "paused " + id, replica -> replica.paused(node.now(), id)));
        }
    }

    /** Runs a task in the node's process after a delay, unless the replica has been closed by then. */
    void later(long delayMillis, Runnable task) {
        node.process().after(delayMillis, () -> {
            if (!closed && !logFailed) {
                task.run();
            }
        });
    }

    void tick() {
        if (!core.isIdle()) {
            step(() -> "tick", replica -> replica.tick(node.now()));
        }
    }

    void receive(PeerId from, Message message) {
        step(() -> from.node() + " " + message, replica -> replica.receive(node.now(), from, message));
    }

    void peerChanged(PeerId peer, PeerEvent event) {
        step(() -> peer.node() + " " + event, replica -> replica.peerChanged(node.now(), peer, event));
    }

    void setElectable(boolean electable) {
        step(() -> "electable " + electable, replica -> replica.setElectable(node.now(), electable));
    }

    void change(Change change, long timeoutMillis, Consumer<Optional<Action.Failure>> whenFinished) {
        long id = ++lastId;
        changes.put(id, whenFinished);
        step(() -> "change " + id + " " + change, replica -> replica.change(node.now(), id, change, timeoutMillis));
    }

    private void handle(Action action) {
        simulator.trace(() -> node + "    " + action);
        if (logFailed) {
            return;
        }
        cluster.observe(node, action);
        if (action instanceof Action.Send send) {
            cluster.actions().sent(this, node.image(), send.message());
            node.send(send.to(), send.message());
        } else if (action instanceof Action.Persist persist) {
            persist(persist);
        } else if (action instanceof Action.Load load) {
            node.disk().access(() -> load(load));
        } else if (action instanceof Action.Trim trim) {
            trim(trim.upTo());
        } else if (action instanceof Action.ViewChanged) {
            viewChanged = true;
        } else if (action instanceof Action.FetchCheckpoint fetch) {
            later(simulator.between(1, 20), () -> fetchCheckpoint(fetch));
        } else if (action instanceof Action.DiscardCheckpoint) {
            receivedCheckpoint = Optional.empty();
        } else if (action instanceof Action.Pause pause) {
            pausedBy = OptionalLong.of(pause.id());
            pauseConfirmed = false;
        } else if (action instanceof Action.Finished finished) {
            finish(finished);
        } else {
            passToApplication(action);
        }
    }

    private void passToApplication(Action action) {
        if (action instanceof Action.Deliver entry) {
            cluster.actions().delivered(this, entry, lastDelivered + 1);
            lastDelivered = entry.index();
            application.deliver(entry);
        } else if (action instanceof Action.Ready ready) {
            cluster.actions().ready(this, ready.epoch(), lastDelivered);
            application.ready(ready.epoch());
        } else if (action instanceof Action.Deposed deposed) {
            application.deposed(deposed.committed());
        } else if (action instanceof Action.ReadConfirmed read) {
            application.readConfirmed(read.id(), read.index());
        } else if (action instanceof Action.ReadFailed read) {
            application.readFailed(read.id());
        } else if (action instanceof Action.InstallCheckpoint install) {
            application.install(receivedCheckpoint.orElseThrow(), install.prefix());
            receivedCheckpoint = Optional.empty();
        } else {
            throw new AssertionError("unhandled: " + action);
        }
    }

    /** Notes that deliveries continue after a checkpoint. */
    void installed(long index) {
        lastDelivered = index;
    }

    private void persist(Action.Persist persist) {
        long sequence = persist.sequence();
        Runnable report = () -> step(() -> "durable " + sequence, replica -> replica.durable(node.now(), sequence));
        if (!node.disk().append(persist.record(), () -> later(0, report))) {
            simulator.count(Milestone.FULL_DISK);
            logFailed = true;
            node.process().after(0, () -> node.shell().filter(this::equals).ifPresent(failed -> node.close()));
        }
    }

    private void load(Action.Load load) {
        List<DurableRecord> unsynced = simulator.chance(0.5) ? node.disk().unsynced() : List.of();
        List<Vote> votes = node.image().load(load, unsynced);
        countDamage(votes);
        later(
                simulator.between(0, 2),
                () -> step(
                        () -> "loaded " + load.id() + " " + votes,
                        replica -> replica.loaded(node.now(), load.id(), votes)));
    }

    private void countDamage(List<Vote> votes) {
        if (votes.stream().anyMatch(Vote::isDamaged)) {
            simulator.count(Milestone.DAMAGED_VOTE_READ);
        }
    }

    private void trim(long upTo) {
        long base = node.image().state().base();
        PaxosRule.CHOSEN_IS_NEVER_LOST.check(
                upTo <= base, () -> node + " trims its log to " + upTo + " with the base " + base + " on disk");
        // The store deletes whole segments, so votes may outlive a trim.
        if (upTo >= cluster.log().first() && simulator.chance(0.8)) {
            simulator.count(Milestone.COMPACTION);
            node.image().trim(upTo);
        }
    }

    private void fetchCheckpoint(Action.FetchCheckpoint fetch) {
        PaxosNode source = cluster.nodeOf(fetch.from());
        Registers checkpoint = source.image().checkpoint();
        boolean available = source.id().equals(fetch.from())
                && source.process().isRunning()
                && cluster.network().connects(node.host(), source.host())
                && node.disk().isWritable()
                && checkpoint.index() >= Math.max(0, fetch.minIndex());
        Optional<Prefix> prefix = source.shell()
                .filter(replica -> available)
                .flatMap(replica -> replica.core.prefixAt(checkpoint.index()));
        prefix.ifPresent(
                offered -> cluster.actions().offeredCheckpoint(source.shell().orElseThrow(), offered));
        later(simulator.oneOf(1, 5, 20, 80), () -> {
            if (prefix.isPresent()) {
                receivedCheckpoint = Optional.of(checkpoint);
                step(() -> "received " + prefix.get(), replica -> replica.checkpointReceived(node.now(), prefix.get()));
            } else {
                step(() -> "checkpoint failed", replica -> replica.checkpointFailed(node.now()));
            }
        });
    }

    private void finish(Action.Finished finished) {
        Consumer<Optional<Action.Failure>> whenFinished = changes.remove(finished.id());
        PaxosRule.REPORTS_ARE_TRUE.check(whenFinished != null, () -> node + " reports " + finished + " twice");
        if (pausedBy.equals(OptionalLong.of(finished.id()))) {
            pausedBy = OptionalLong.empty();
        }
        simulator.after(0, () -> whenFinished.accept(finished.failure()));
    }

    /** Returns the replica's situation, for the report of a run that made no progress. */
    String describe() {
        View view = view();
        return node + ": " + view.status() + ", leader " + view.leader().map(PeerId::node) + ", configuration "
                + view.configuration().number() + ", " + core.progress() + ", " + application + ", "
                + (core.isIdle() ? "idle" : "not idle") + ", changes " + changes.keySet()
                + core.problem().map(problem -> ", " + problem).orElse("");
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
