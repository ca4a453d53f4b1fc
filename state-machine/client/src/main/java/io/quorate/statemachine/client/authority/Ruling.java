package io.quorate.statemachine.client.authority;

import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import java.util.Set;

/** What a replica may do. All but {@link #SERVE} refuse reads and writes. */
public enum Ruling {
    SERVE("serves"),

    /** It waits for the metadata's leader to delete it. */
    WAIT_FOR_DELETION("is being removed"),

    /** It waits for the recovery to replace it. */
    WAIT_FOR_RECOVERY("has been superseded, and is kept until 'quorate recover' has finished"),

    /** It can commit nothing, and may be added again. */
    WAIT_AS_FORMER_MEMBER("is no longer a member"),

    /** It could commit with other former members, as after a return to a disk image. */
    WAIT_AS_RIVAL("is no longer a member, but forms a second group without the present members"),

    /** A former member of a gossip shard gives its writes to a present one, and is then deleted. */
    HAND_OVER("is no longer a member, and has not handed its writes over yet"),

    /** Its data is kept, because it may have acknowledged writes while it reached no informed node. */
    SET_ASIDE("belongs to a generation that was removed or superseded"),

    /** The whole node stops serving. */
    LEAVE_CLUSTER("is on a node that was removed from the cluster or declared lost");

    private final String text;

    Ruling(String text) {
        this.text = text;
    }

    /** Decides from a replica's own view and the newest facts. A replica that is ahead of the facts serves, so no quorum is needed. */
    public static Ruling of(LocalReplica replica, ClusterFacts facts) {
        if (facts.lost().contains(replica.self())) {
            return LEAVE_CLUSTER;
        }
        Ruling ruling = facts.of(replica.shard())
                .map(fact -> byGeneration(replica, fact))
                .orElse(SERVE);
        return ruling == SERVE && facts.removed().contains(replica.self()) ? LEAVE_CLUSTER : ruling;
    }

    private static Ruling byGeneration(LocalReplica replica, ShardFact fact) {
        int age = fact.generation().compareTo(replica.generation());
        if (age < 0) {
            return SERVE;
        }
        if (age > 0 || fact.stage() == ShardFact.Stage.REMOVED) {
            return replica.recovering() ? WAIT_FOR_RECOVERY : SET_ASIDE;
        }
        if (fact.stage() == ShardFact.Stage.REMOVING) {
            return WAIT_FOR_DELETION;
        }
        return replica.origin()
                .map(origin -> byRoster(replica.self(), origin, fact))
                .orElseGet(() -> byVoters(replica, fact));
    }

    /** The metadata decides a roster before any replica has it, so a roster that is not older than the replica's is final. */
    private static Ruling byRoster(PeerId self, ShardFact.Tenure origin, ShardFact fact) {
        boolean replaced = fact.current().getOrDefault(self, Long.MAX_VALUE) > origin.joined();
        return replaced && fact.version() >= origin.until() ? HAND_OVER : SERVE;
    }

    /** The metadata records these members only after the group has changed them, so a leader of the present group overrules it. */
    private static Ruling byVoters(LocalReplica replica, ShardFact fact) {
        if (!fact.hasLeft(replica.self())) {
            return SERVE;
        }
        if (!replica.hasLeader() && !replica.voters().equals(Set.of(replica.self()))) {
            return WAIT_AS_FORMER_MEMBER;
        }
        long former = replica.voters().stream().filter(fact::hasLeft).count();
        return 2 * former > replica.voters().size() ? WAIT_AS_RIVAL : SERVE;
    }

    /** Returns a sentence about a replica with this ruling. */
    public String describe(ShardDescriptor shard, NodeId node) {
        String remedy = this == WAIT_AS_RIVAL
                ? "; set it aside with 'quorate peers remove " + shard.shard() + " " + node + "'"
                : "";
        return "the replica of shard " + shard.shard() + " (generation " + shard.generation() + ") on " + node + " "
                + text + remedy;
    }
}
