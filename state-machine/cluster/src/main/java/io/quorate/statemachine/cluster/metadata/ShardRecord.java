package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A shard in the metadata: what it is, how far its creation or removal has come, and on which nodes.
 *
 * @param descriptor the shard; its peers are the members known to the metadata
 * @param state how far it has come
 * @param done nodes that have done the step at hand: opened it, or removed it
 * @param split whether others took its keys over by a route, so that it must never take writes again, nor another shard its name
 * @param firstState fingerprint of the state that it is founded on, {@link #AWAITED} while its members make that; empty if it begins with nothing
 * @param declared how many voters it should have while a repair or a replacement has taken one out
 */
public record ShardRecord(
        ShardDescriptor descriptor,
        State state,
        Set<NodeId> done,
        boolean split,
        Optional<String> firstState,
        DeclaredVoters declared)
        implements ShardInfo {
    public static final String AWAITED = "awaited";

    public ShardRecord {
        done = Set.copyOf(done);
    }

    public ShardRecord(ShardDescriptor descriptor, State state, Set<NodeId> done) {
        this(descriptor, state, done, false, Optional.empty(), DeclaredVoters.NONE);
    }

    public static final String PREFIX = "shard/";

    public static String key(String shard) {
        return PREFIX + shard;
    }

    public String key() {
        return key(descriptor.shard().value());
    }

    public ShardRecord with(State newState, Set<NodeId> newDone) {
        return new ShardRecord(descriptor, newState, newDone, split, firstState, declared);
    }

    public ShardRecord declaring(DeclaredVoters voters) {
        return new ShardRecord(descriptor, state, done, split, firstState, voters);
    }

    /** The same, whose keys others have. */
    public ShardRecord asSplit() {
        return new ShardRecord(descriptor, state, done, true, firstState, declared);
    }

    /** The same, to be founded on a state. */
    public ShardRecord on(String fingerprint) {
        return new ShardRecord(descriptor, state, done, split, Optional.of(fingerprint), declared);
    }

    /** Whether it is not to be founded yet. */
    public boolean awaitsState() {
        return state == State.CREATING && firstState.equals(Optional.of(AWAITED));
    }

    /**
     * The same with the members of the shard's own configuration. Who is new among them serves it already. While it is being removed
     * members are only added: all have something to delete.
     */
    public ShardRecord withMembers(Collection<Peer> members) {
        Map<NodeId, Peer> now = new TreeMap<>();
        if (state == State.REMOVING) {
            descriptor.peers().forEach(peer -> now.put(peer.id().node(), peer));
        }
        members.forEach(peer -> now.put(peer.id().node(), peer));
        Set<NodeId> newDone = new TreeSet<>(done);
        if (state == State.ACTIVE) {
            Set<NodeId> known = nodes();
            now.keySet().stream().filter(node -> !known.contains(node)).forEach(newDone::add);
        }
        return new ShardRecord(
                descriptor.withPeers(List.copyOf(now.values())),
                state,
                newDone,
                split,
                firstState,
                declared.given(members));
    }

    private Set<NodeId> nodes() {
        return descriptor.peers().stream().map(peer -> peer.id().node()).collect(Collectors.toSet());
    }

    /** True once the step at hand is done on all members. */
    public boolean isDoneEverywhere() {
        return done.containsAll(nodes());
    }

    /** Members on which the step at hand is done. */
    public int membersDone() {
        Set<NodeId> counted = nodes();
        counted.retainAll(done);
        return counted.size();
    }

    /** The JSON form. */
    record Form(
            State state,
            Set<NodeId> done,
            @IfSet boolean split,
            Optional<String> firstState,
            Optional<DeclaredVoters> declaredVoters,
            ShardDescriptor descriptor) {
        static Form of(ShardRecord it) {
            Optional<DeclaredVoters> declared = Optional.of(it.declared).filter(voters -> voters.count() > 0);
            return new Form(it.state, new TreeSet<>(it.done), it.split, it.firstState, declared, it.descriptor);
        }

        ShardRecord value() {
            DeclaredVoters declared = declaredVoters.orElse(DeclaredVoters.NONE);
            return new ShardRecord(descriptor, state, done, split, firstState, declared);
        }
    }

    /** What is said to whoever waits for its removal. */
    public String textOfRemoving() {
        List<String> waiting = descriptor.peers().stream()
                .map(peer -> peer.id().node())
                .filter(node -> !done.contains(node))
                .map(NodeId::value)
                .toList();
        return "shard " + descriptor.shard() + " is being removed, and " + String.join(", ", waiting)
                + " still must delete it; start what is down. A node that never comes back is removed from the cluster with"
                + " 'quorate nodes remove NODE', and the removal of the shard is done then";
    }
}
