package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.shard.lifecycle.VoteFloor;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.UUID;

/** The operations that find and refill damaged replicas. */
public final class RepairOps {
    /** The error with which a node refuses to open a shard until {@link #READMIT}. */
    public static final String VOTES_LOST = "VOTES_LOST";

    /** Has a node refill its replica of a shard. */
    public static final AdminOperation<Job, Progress> REFILL =
            AdminOperation.change("repair.refill", Job.class, Progress.class);

    /** Has a node read the files of one replica, or of all. */
    public static final AdminOperation<Job, Progress> SCRUB =
            AdminOperation.read("repair.scrub", Job.class, Progress.class, AdminOperation.Access.OPERATOR);

    /** Asks a leader to fill in the floor, which it leaves empty while the peer is a member. */
    public static final AdminOperation<Readmission, Readmission> FLOOR =
            AdminOperation.read("repair.floor", Readmission.class, Readmission.class, AdminOperation.Access.OPERATOR);

    /** Gives that answer to the peer. */
    public static final AdminOperation<Readmission, AdminOperation.Empty> READMIT =
            AdminOperation.change("repair.readmit", Readmission.class, AdminOperation.Empty.class);

    /** Starts work that outlives the call. A repetition with the same id asks for its progress. */
    public record Job(UUID id, Optional<ShardId> shard) {}

    /** The latest step of a job, or its result. A job that has failed answers with its error. */
    public record Progress(boolean done, String text) {}

    /** A peer that has lost its promises, and what replaces them. */
    public record Readmission(ShardDescriptor descriptor, PeerId peer, Optional<VoteFloor> floor) {}

    private RepairOps() {}
}
