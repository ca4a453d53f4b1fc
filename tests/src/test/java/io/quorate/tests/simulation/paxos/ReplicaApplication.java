package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Prefix;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.paxos.ClientHistory.Request;
import io.quorate.topology.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;

/** The shard above one replica. It applies entries in order and some time later, answers clients, and makes and installs checkpoints. */
final class ReplicaApplication {
    private record Proposed(long epoch, Request request) {}

    private record ConfirmedRead(long index, Request request) {}

    private final PaxosCluster cluster;
    private final Simulator simulator;
    private final PaxosNode node;
    private final ReplicaShell shell;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final NavigableMap<Long, Proposed> proposals = new TreeMap<>();
    private final Map<Long, Request> reads = new HashMap<>();
    private final List<ConfirmedRead> confirmedReads = new ArrayList<>();
    private Registers state;
    private OptionalLong readyEpoch = OptionalLong.empty();
    private int depositions;
    private long stalledUntil;
    private boolean haltsNext;
    private boolean halted;

    ReplicaApplication(PaxosCluster cluster, PaxosNode node, ReplicaShell shell) {
        this.cluster = cluster;
        this.simulator = cluster.simulator();
        this.node = node;
        this.shell = shell;
        this.state = node.image().checkpoint();
    }

    Registers state() {
        return state;
    }

    boolean isReady() {
        return readyEpoch.isPresent();
    }

    boolean isHalted() {
        return halted;
    }

    boolean hasProposals() {
        return !proposals.isEmpty();
    }

    boolean isIdle() {
        return queue.isEmpty() && proposals.isEmpty() && reads.isEmpty();
    }

    /** Makes the application refuse the next entry or checkpoint, or withdraws that. */
    void setHaltsNext(boolean halts) {
        haltsNext = halts;
    }

    void stall(long millis) {
        stalledUntil = simulator.now() + millis;
    }

    void write(Request request) {
        if (!shell.leads() || shell.core().refusal().isPresent()) {
            return;
        }
        long epoch = readyEpoch.getAsLong();
        shell.step(() -> "propose " + request, core -> {
            long index = core.propose(node.now(), request.payload());
            PaxosRule.EPOCHS_AGREE.check(
                    core.view().epoch() == epoch, () -> node + " was ready in " + epoch + ", but has " + core.view());
            cluster.actions().proposed(epoch, index, request.payload());
            cluster.history().placed(request, index);
            proposals.put(index, new Proposed(epoch, request));
        });
    }

    void read(Request request) {
        shell.step(() -> "read " + request, core -> {
            reads.put(request.number(), request);
            core.read(node.now(), request.number());
        });
    }

    void readConfirmed(long id, long index) {
        Request request = endRead(id);
        PaxosRule.READ_IS_CURRENT.check(
                index >= request.acknowledgedBefore(),
                () -> node + " confirmed a read at " + index + " that began after slot " + request.acknowledgedBefore()
                        + " was acknowledged");
        // Any replica may serve the read, once it has applied the index.
        ReplicaShell server = simulator.chance(0.5) ? shell : simulator.pick(cluster.replicas());
        server.later(0, () -> {
            server.application().confirmedReads.add(new ConfirmedRead(index, request));
            server.application().serveReads();
        });
    }

    void readFailed(long id) {
        endRead(id);
    }

    private Request endRead(long id) {
        Request request = reads.remove(id);
        PaxosRule.REPORTS_ARE_TRUE.check(request != null, () -> node + " ended the read " + id + " twice");
        return request;
    }

    private void serveReads() {
        confirmedReads.removeIf(read -> {
            boolean applied = read.index() <= state.index();
            if (applied) {
                cluster.history().read(read.request(), state);
            }
            return applied;
        });
    }

    void ready(long epoch) {
        int depositionsBefore = depositions;
        enqueue(() -> {
            if (depositions == depositionsBefore && !halted) {
                readyEpoch = OptionalLong.of(epoch);
            }
        });
    }

    void deposed(long committed) {
        depositions++;
        readyEpoch = OptionalLong.empty();
        proposals.tailMap(committed, false).clear();
    }

    void deliver(Action.Deliver entry) {
        enqueue(() -> {
            if (!halted) {
                apply(entry);
            }
        });
    }

    private void apply(Action.Deliver entry) {
        long index = entry.index();
        if (haltsNext) {
            halt();
            shell.step(() -> "halted " + index, core -> core.halted(node.now(), index));
            return;
        }
        state = state.apply(entry);
        Proposed proposed = proposals.remove(index);
        if (proposed != null) {
            PaxosRule.PROPOSALS_COMMIT_AS_A_PREFIX.check(
                    proposed.epoch() == entry.epoch()
                            && proposed.request().payload().equals(entry.payload()),
                    () -> node + " neither failed nor delivered " + proposed + ", but delivered " + entry);
            checkDurableOn(entry);
            cluster.history().written(proposed.request(), state);
        }
        serveReads();
        shell.step(() -> "applied " + index, core -> core.applied(node.now(), index));
    }

    private void checkDurableOn(Action.Deliver entry) {
        // A leader that was deposed without knowing it may describe replicas that have since been deleted.
        if (shell.view().configuration().equals(cluster.log().inForce())) {
            for (PeerId voter : ChosenLog.votersOf(cluster.log().inForce())) {
                PaxosRule.REPORTS_ARE_TRUE.check(
                        shell.core().durableOn(voter, entry.epoch()) < entry.index()
                                || cluster.disks().holds(voter, entry.index()),
                        () -> node + " reports that " + voter + " has slot " + entry.index() + " on disk");
            }
        }
    }

    private void halt() {
        haltsNext = false;
        halted = true;
        readyEpoch = OptionalLong.empty();
        proposals.clear();
    }

    void install(Registers checkpoint, Prefix prefix) {
        enqueue(() -> {
            PaxosRule.DELIVERS_THE_CHOSEN_LOG.check(
                    checkpoint.index() == prefix.index() && checkpoint.index() > state.index(),
                    () -> node + " installs " + prefix + " over the applied slot " + state.index());
            simulator.count(Milestone.CHECKPOINT_INSTALL);
            node.image().storeCheckpoint(checkpoint);
            state = checkpoint;
            proposals.headMap(checkpoint.index(), true).clear();
            // A crash may come between the installation and its report.
            shell.later(simulator.between(0, 5), this::reportInstalled);
        });
    }

    private void reportInstalled() {
        boolean healthy = !haltsNext;
        if (halted && healthy) {
            simulator.count(Milestone.HALTED_REPLICA_CURED);
        }
        halted = false;
        if (!healthy) {
            halt();
        }
        shell.installed(state.index());
        shell.step(() -> "installed, healthy " + healthy, core -> core.checkpointInstalled(node.now(), healthy));
    }

    /** Writes a checkpoint, and then gives up the log except for the last {@code keep} entries. */
    void checkpoint(int keep) {
        boolean installing = state.index() > shell.core().progress().committed();
        if (!halted && !installing && state.index() >= 0 && node.disk().isWritable()) {
            node.image().storeCheckpoint(state);
            long upTo = Math.max(-1, state.index() - keep);
            shell.step(
                    () -> "checkpoint " + state.index() + ", compact " + upTo, core -> core.compact(node.now(), upTo));
        }
    }

    private void enqueue(Runnable task) {
        queue.add(task);
        if (queue.size() == 1) {
            scheduleNext();
        }
    }

    private void scheduleNext() {
        shell.later(Math.max(simulator.oneOf(0, 0, 0, 1), stalledUntil - simulator.now()), () -> {
            queue.element().run();
            queue.remove();
            if (!queue.isEmpty()) {
                scheduleNext();
            }
        });
    }

    @Override
    public String toString() {
        return "applied " + state.index() + (halted ? ", halted" : "") + ", proposals " + proposals.keySet()
                + ", reads " + reads.keySet();
    }
}
