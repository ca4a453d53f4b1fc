package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A replica with a disk and an application in memory, for tests that script a scenario. */
final class ScriptedNode {
    /** The application's state: the deliveries that carried a payload, as text. */
    record Checkpoint(long index, List<String> values) {}

    final Peer peer;
    final List<Action> actions = new ArrayList<>();
    final NavigableMap<Long, Vote> votes = new TreeMap<>();
    AcceptorState state;
    Checkpoint checkpoint = new Checkpoint(-1, List.of());
    List<String> values = new ArrayList<>();
    long applied = -1;
    boolean diskHangs;
    String refuses = "";

    /** Null while the node is down. */
    PaxosReplica replica;

    private final ScriptedGroup group;
    private final Deque<Action> todo = new ArrayDeque<>();
    private final List<Action.Persist> unsynced = new ArrayList<>();
    private Checkpoint received;
    private boolean halted;

    ScriptedNode(ScriptedGroup group, Peer peer, AcceptorState state) {
        this.group = group;
        this.peer = peer;
        this.state = state;
    }

    PeerId id() {
        return peer.id();
    }

    void open() {
        values = new ArrayList<>(checkpoint.values());
        applied = checkpoint.index();
        halted = false;
        Recovered recovered = new Recovered(
                state, List.copyOf(votes.tailMap(state.committed(), false).values()), applied);
        replica = new PaxosReplica(group.now, id(), group.settings, recovered, group.random, action -> {
            actions.add(action);
            todo.add(action);
        });
    }

    void losePower() {
        replica = null;
        todo.clear();
        unsynced.clear();
    }

    boolean leads() {
        return replica != null && replica.view().status() == View.Status.LEADER;
    }

    long propose(String value) {
        return replica.propose(group.now, Bytes.utf8(value));
    }

    void checkpointAndCompact() {
        checkpoint = new Checkpoint(applied, List.copyOf(values));
        replica.compact(group.now, applied);
    }

    <T extends Action> List<T> emitted(Class<T> kind) {
        return actions.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    <T extends Message> List<T> sent(Class<T> kind) {
        return emitted(Action.Send.class).stream()
                .map(Action.Send::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** Carries out the pending actions and syncs the disk. Returns false if there was nothing to do. */
    boolean work() {
        boolean worked = !todo.isEmpty();
        while (!todo.isEmpty()) {
            perform(todo.remove());
        }
        if (diskHangs || unsynced.isEmpty()) {
            return worked;
        }
        for (Action.Persist persist : unsynced) {
            if (persist.record() instanceof Vote vote) {
                votes.put(vote.slot(), vote);
            } else {
                state = (AcceptorState) persist.record();
            }
        }
        long sequence = unsynced.get(unsynced.size() - 1).sequence();
        unsynced.clear();
        replica.durable(group.now, sequence);
        return true;
    }

    private void perform(Action action) {
        if (action instanceof Action.Send send) {
            group.transmit(id(), send.to(), send.message());
        } else if (action instanceof Action.Persist persist) {
            unsynced.add(persist);
        } else if (action instanceof Action.Load load) {
            long to = Math.min(load.to(), load.from() + 2);
            replica.loaded(
                    group.now,
                    load.id(),
                    List.copyOf(votes.subMap(load.from(), true, to, true).values()));
        } else if (action instanceof Action.Trim trim) {
            votes.headMap(trim.upTo(), true).clear();
        } else if (action instanceof Action.Deliver deliver && !halted) {
            apply(deliver);
        } else if (action instanceof Action.Pause pause) {
            replica.paused(group.now, pause.id());
        } else if (action instanceof Action.FetchCheckpoint fetch) {
            copy(group.node(fetch.from()), fetch.minIndex());
        } else if (action instanceof Action.InstallCheckpoint) {
            checkpoint = received;
            values = new ArrayList<>(received.values());
            applied = received.index();
            halted = false;
            replica.checkpointInstalled(group.now, true);
        }
    }

    private void apply(Action.Deliver deliver) {
        assertThat(deliver.index()).isEqualTo(applied + 1);
        assertThat(votes).containsKey(deliver.index());
        if (!deliver.payload().isEmpty()) {
            if (deliver.payload().utf8().equals(refuses)) {
                halted = true;
                replica.halted(group.now, deliver.index());
                return;
            }
            values.add(deliver.payload().utf8());
        }
        replica.applied(group.now, ++applied);
    }

    private void copy(ScriptedNode source, long minIndex) {
        if (source.replica == null || source.checkpoint.index() < minIndex) {
            replica.checkpointFailed(group.now);
        } else {
            received = source.checkpoint;
            replica.checkpointReceived(
                    group.now, source.replica.prefixAt(received.index()).orElseThrow());
        }
    }
}
