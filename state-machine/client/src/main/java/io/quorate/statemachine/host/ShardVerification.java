package io.quorate.statemachine.host;

import io.quorate.topology.api.Stable;
import java.util.Comparator;
import java.util.List;

/**
 * The result of comparing the states of a shard's replicas at one position.
 *
 * @param shard the shard's name
 * @param replicas the members that hold data, by node name; witnesses are left out
 */
@Stable
public record ShardVerification(String shard, List<Replica> replicas) {
    /** What was found about a replica or a shard, from good to bad. */
    public enum Result {
        /** It has the state of the majority, or of all others that were compared. */
        EQUAL,
        /** It could not be read, or its own state's digest differs only from those of other builds. */
        NOT_COMPARED,
        /** The states differ, and no majority tells which is right. The replica still serves. */
        DISPUTED,
        /** It differs from the majority, and is stopped and set aside. */
        DIFFERENT
    }

    /**
     * What was found about one replica.
     *
     * @param node the name of its node
     * @param lsn where it was read; in a gossip shard, the number of writes applied; 0 if it was not read
     * @param keys the number of keys that were read
     * @param sha256 the digest of the application's keys and values; empty if it was not read
     * @param detail why it was not read or not compared; otherwise empty
     */
    public record Replica(String node, Result result, long lsn, long keys, String sha256, String detail) {}

    /** Sorts the replicas. */
    public ShardVerification {
        replicas = replicas.stream().sorted(Comparator.comparing(Replica::node)).toList();
    }

    /** Returns the worst result of any replica, so {@code EQUAL} means that all were compared. */
    public Result result() {
        return replicas.stream()
                .map(Replica::result)
                .max(Comparator.naturalOrder())
                .orElse(Result.NOT_COMPARED);
    }
}
