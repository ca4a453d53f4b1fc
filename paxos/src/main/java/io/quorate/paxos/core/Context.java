package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** What all parts of a replica share: its identity, the time of the current event, the reachable peers and the sink for actions. */
final class Context {
    private static final int SCARCE_FRACTION = 32;

    final PeerId self;
    final PaxosSettings settings;
    final RandomGenerator random;
    long now;
    boolean memoryScarce;
    Loads loads = Loads.NONE;

    private final Consumer<Action> sink;
    private final Set<PeerId> reachable = new HashSet<>();

    Context(long now, PeerId self, PaxosSettings settings, RandomGenerator random, Consumer<Action> sink) {
        this.now = now;
        this.self = self;
        this.settings = settings;
        this.random = random;
        this.sink = sink;
        reachable.add(self);
    }

    /** Returns the bound for chosen slots in memory, and for deliveries that are not applied. */
    int cacheBytes() {
        return memoryScarce ? Math.max(1, settings.windowBytes() / SCARCE_FRACTION) : settings.windowBytes();
    }

    /** Returns what is left of {@link #cacheBytes}. A window is measured by weight, and scarce memory by the heap that is taken. */
    long cacheRoom(long weight, long heapBytes) {
        return cacheBytes() - (memoryScarce ? heapBytes : weight);
    }

    void emit(Action action) {
        sink.accept(action);
    }

    void send(PeerId to, Message message) {
        emit(new Action.Send(to, message));
    }

    /** Returns true if at least {@code millis} have passed since a time. */
    boolean elapsed(long since, long millis) {
        return now - millis >= since;
    }

    /** Returns true if a wait for one replica, which may be this one, has outlasted a timeout and the delay that the load explains. */
    boolean isOverdue(long since, long millis, PeerId peer) {
        return elapsed(since, millis) && elapsed(since, stretch(millis, loads.of(peer)));
    }

    /** The same for a wait that any member may prolong. */
    boolean isOverdue(long since, long millis, MemberSet members) {
        return elapsed(since, millis) && elapsed(since, stretch(millis, loads.highestOf(members)));
    }

    private long stretch(long millis, NodeLoad other) {
        return millis + loads.extraMillis(millis, other, settings);
    }

    boolean reaches(PeerId peer) {
        return reachable.contains(peer);
    }

    void setReachable(PeerId peer, boolean isReachable) {
        if (isReachable) {
            reachable.add(peer);
        } else {
            reachable.remove(peer);
        }
    }

    /** Returns the reachable members other than this replica, sorted by id. */
    List<PeerId> others(MemberSet configuration) {
        return configuration.members().stream()
                .map(Peer::id)
                .filter(id -> !id.equals(self) && reaches(id))
                .toList();
    }

    /** Returns the exception for a broken invariant. */
    IllegalStateException bug(String fact) {
        return new IllegalStateException(fact + " on " + self);
    }
}
