package io.quorate.statemachine.cluster.metadata;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The skip of one entry, in the metadata: the one place that decides it, by compare-and-set.
 *
 * @param shard descriptor of the shard in the life of which it is; its peers are the members that must agree, and be told
 * @param lsn the entry
 * @param attempt number of the question, from 1
 * @param state how far it has come
 * @param checksum of the entry; 0 before it is decided
 * @param done members that have learned the outcome
 * @param lost members that promised nothing, since an operator gave them up: they are taken out of the shard before anything else
 */
public record SkipRecord(
        @JsonProperty("descriptor") ShardDescriptor shard,
        Lsn lsn,
        int attempt,
        State state,
        int checksum,
        Set<String> done,
        Set<String> lost)
        implements SkipInfo {
    /** Life of a skip in the metadata. */
    public enum State {
        /** Members are being asked to hold the entry. */
        PROPOSED,
        /** All of them hold it, but for those that are lost, and none applied it: it is skipped, for ever. */
        DECIDED,
        /** Somebody applied it, or not all could be asked: it is applied as ever. */
        WITHDRAWN
    }

    public static final String PREFIX = "skip/";

    public SkipRecord {
        done = Collections.unmodifiableSet(new TreeSet<>(done));
        lost = Collections.unmodifiableSet(new TreeSet<>(lost));
    }

    /** The first question on an entry, or the next. */
    public static SkipRecord proposed(ShardDescriptor shard, Lsn lsn, int attempt) {
        return new SkipRecord(shard, lsn, attempt, State.PROPOSED, 0, Set.of(), Set.of());
    }

    /** Returns the record from which a replica's mark came. */
    public static SkipRecord of(ShardDescriptor shard, SkipMark mark) {
        State state = switch (mark.state()) {
            case HELD -> State.PROPOSED;
            case SKIPPED -> State.DECIDED;
            case RELEASED -> State.WITHDRAWN;
        };
        return proposed(shard, mark.lsn(), mark.attempt()).with(state, mark.checksum());
    }

    public static String prefix(ShardId shard, Generation generation) {
        return PREFIX + shard + "/" + generation + "/";
    }

    public static String key(ShardDescriptor shard, Lsn lsn) {
        return prefix(shard.shard(), shard.generation()) + lsn;
    }

    public String key() {
        return key(shard, lsn);
    }

    public UUID group() {
        return shard.groupId();
    }

    public SkipRecord with(State newState, int newChecksum) {
        return new SkipRecord(shard, lsn, attempt, newState, newChecksum, Set.of(), lost);
    }

    public SkipRecord withDone(Set<String> newDone) {
        return new SkipRecord(shard, lsn, attempt, state, checksum, newDone, lost);
    }

    public SkipRecord withLost(Set<String> newLost) {
        return new SkipRecord(shard, lsn, attempt, state, checksum, done, newLost);
    }

    /** The same with other members to ask, or to tell; of two lives of a node the later in the order. */
    public SkipRecord withPeers(Collection<Peer> peers) {
        Map<NodeId, Peer> byNode = new TreeMap<>();
        peers.forEach(peer -> byNode.put(peer.id().node(), peer));
        return new SkipRecord(shard.withPeers(List.copyOf(byNode.values())), lsn, attempt, state, checksum, done, lost);
    }

    /** True once every member has learned the outcome. */
    public boolean isSettled() {
        return shard.peers().stream().map(Peer::id).allMatch(peer -> done.contains(peer.toString()));
    }

    /** Members that were given up. */
    public List<Peer> lostPeers() {
        return shard.peers().stream()
                .filter(peer -> lost.contains(peer.id().toString()))
                .toList();
    }

    /** Returns the mark that a replica keeps of this record. */
    public SkipMark mark() {
        SkipMark.State mark = switch (state) {
            case PROPOSED -> SkipMark.State.HELD;
            case DECIDED -> SkipMark.State.SKIPPED;
            case WITHDRAWN -> SkipMark.State.RELEASED;
        };
        return new SkipMark(lsn, attempt, mark, checksum);
    }
}
