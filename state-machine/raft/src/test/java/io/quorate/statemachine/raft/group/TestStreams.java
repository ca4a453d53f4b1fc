package io.quorate.statemachine.raft.group;

import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Streams to followers that reply when the test does. All are closed at first. */
public final class TestStreams implements FollowerStreams {
    record Sent(PeerId follower, long requestId) {}

    private final Set<PeerId> usable = new HashSet<>();
    private final Set<PeerId> wanted = new HashSet<>();
    private final List<Sent> probes = new ArrayList<>();
    private long nextRequestId;

    /** From now on, only the streams to these followers take probes. */
    void openOnly(String... names) {
        usable.clear();
        Stream.of(names).map(TestGroup::id).forEach(usable::add);
    }

    /** Sends entries to a follower. */
    Sent write(String name) {
        return new Sent(TestGroup.id(name), nextRequestId++);
    }

    /** Returns the probes since the last call. */
    List<Sent> takeProbes() {
        List<Sent> taken = List.copyOf(probes);
        probes.clear();
        return taken;
    }

    Set<PeerId> wanted() {
        return Set.copyOf(wanted);
    }

    @Override
    public long nextRequestId() {
        return nextRequestId;
    }

    @Override
    public boolean probe(PeerId follower) {
        return usable.contains(follower) && probes.add(new Sent(follower, nextRequestId++));
    }

    @Override
    public void open(PeerId follower) {
        wanted.add(follower);
    }
}
