package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance.Schedule;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What happens to the lineage of one log on one node. */
public sealed interface LineageEvent {
    /** The periodic work, in the order in which a node does it. */
    enum Tick implements LineageEvent {
        /** Records the state of the node's replicas. */
        OBSERVE,
        /** Calls all partners, after a start or a suspension. */
        CALL_ALL,
        /** Carries out what the families demand of the shards that the node leads. */
        OBEY,
        /** Calls the partners that lack something, or that are watched. */
        CALL_DUE,
        REPORT_LOSSES
    }

    /** An event that only adds to the families. */
    sealed interface Addition extends LineageEvent {}

    /** A command waits until the partners of a shard have its family. */
    record Announce(ShardId shard) implements LineageEvent {}

    /** A standby has answered its primary's introduction with this family. */
    record Introduced(ShardId shard, Family family) implements Addition {}

    /** Another cluster has sent a note to a shard name. */
    record NoteArrived(ShardId shard, FamilyNote note) implements LineageEvent {}

    /** A call has ended, with an answer, a refusal or neither. */
    record CallEnded(Partner partner, Family sent, Optional<FamilyNote.Answer> answer, Optional<String> refusal)
            implements LineageEvent {}

    /** The result of {@link LineageAction.CatchUp}. */
    record CaughtUp(ShardId shard) implements LineageEvent {}

    /** The result of {@link LineageAction.StandDown}. */
    record StoodDown(ShardId shard, Link confirmation) implements Addition {}

    /** The node has found a fact about one of its shards, such as that a duty is done. */
    record Reported(ShardId shard, Fact fact) implements Addition {}

    /** The metadata leader has read the messages of each shard's unacknowledged losses. */
    record LossesListed(Map<ShardId, List<String>> messages) implements Addition {}

    /** The metadata leader says which backup schedule the cluster has, or should have. */
    record ScheduleSet(Optional<Schedule> schedule) implements Addition {}

    /** A restore has brought the family of a shard that replaces its original, which had this role. */
    record Adopted(ShardId shard, Family family, ClusterId origin, ShardRole role) implements Addition {}

    /** The shard that is being restored under this name, or else the next one, is an independent copy. */
    record Separated(ShardId shard) implements Addition {}

    /** What a command or a sender has done to a replica, or found out about it. */
    sealed interface OfReplica extends LineageEvent {
        ShardView replica();
    }

    /** The replica's state must be recorded now, as before its deletion. */
    record Seen(ShardView replica) implements OfReplica {}

    /** @param itself whether the standby was promoted without an operator */
    record Promoted(ShardView replica, boolean itself) implements OfReplica {}

    /** The replica's sender has met a promoted standby in its own cluster. */
    record ReplacedLocally(ShardView replica, LogHistory successor) implements OfReplica {}

    /** An operator has dropped one of the replica's slots. */
    record SlotDropped(ShardView replica, String slot) implements OfReplica {}

    /** An operator has given up a side that has no slot, by the name that a finding gave it. */
    record GivenUp(ShardView replica, String name) implements OfReplica {}

    /** A restore has left the replica a standby. */
    record Held(ShardView replica) implements OfReplica {}

    /** An operator has removed an arbiter that a recovery had lost. */
    record ArbiterRemoved(ShardView replica) implements OfReplica {}
}
