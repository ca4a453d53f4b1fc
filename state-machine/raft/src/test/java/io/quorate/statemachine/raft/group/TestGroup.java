package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.GroupVoters;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A group of which this replica leads term 1 and has everything on its disk, as far as a test does not say otherwise. */
public final class TestGroup implements GroupView {
    public static final PeerId SELF = id("a");

    private final Map<PeerId, Peer> addresses = new TreeMap<>();
    private volatile VoterSets<PeerId> voters;
    /** Thrown by every look at the log. */
    private volatile RuntimeException closed;

    private volatile Peer leader = peer("a");
    private volatile boolean steppingDown;
    private volatile long term = 1;
    /** Of the last entry that is committed. */
    private volatile long committedTerm = 1;

    public TestGroup(String... names) {
        become(names);
    }

    public static PeerId id(String name) {
        return new PeerId(new NodeId(name), new Incarnation(1));
    }

    public static Peer peer(String name) {
        return new Peer(id(name), "127.0.0.1:1", Role.VOTER);
    }

    /** This replica was elected in a later term, of which nothing is committed yet. */
    public void leadAnew(long later) {
        leader = peer("a");
        term = later;
    }

    /** The first entry of the leader's own term is committed. */
    void commitInTerm() {
        committedTerm = term;
    }

    /** Another one leads. */
    public void follow(String name) {
        leader = peer(name);
    }

    /** This replica has not heard of a leader. */
    public void followNobody() {
        leader = null;
    }

    /** This replica no longer leads, but still names itself as the leader, as Ratis does while it changes its role. */
    public void beginToStepDown() {
        steppingDown = true;
    }

    /** Other voters, all with an address. */
    public void become(String... names) {
        addresses.clear();
        Arrays.stream(names)
                .map(TestGroup::id)
                .forEach(id -> addresses.put(id, new Peer(id, "127.0.0.1:1", Role.VOTER)));
        voters = VoterSets.of(new HashSet<>(addresses.keySet()));
    }

    /** A voter in the configuration that is being left, whose address is gone. */
    void leave(String name) {
        Set<PeerId> previous = new HashSet<>(voters.current());
        previous.add(id(name));
        voters = new VoterSets<>(voters.current(), previous);
    }

    public void close(RuntimeException why) {
        closed = why;
    }

    @Override
    public PeerId self() {
        return SELF;
    }

    @Override
    public boolean leads() {
        return !steppingDown && leader != null && leader.id().equals(SELF);
    }

    @Override
    public Optional<Peer> leader() {
        return Optional.ofNullable(leader);
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long committedIndex() {
        return 1000;
    }

    @Override
    public long termAt(long index) {
        return committedTerm;
    }

    @Override
    public GroupVoters members() {
        return new GroupVoters(voters, addresses);
    }

    @Override
    public PeerCalls.LogState logState(long index) {
        if (closed != null) {
            throw closed;
        }
        return new PeerCalls.LogState(1, 1000, 1);
    }
}
