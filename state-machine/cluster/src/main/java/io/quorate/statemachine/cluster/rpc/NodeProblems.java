package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReplicaProblem;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Puts the causes of a node's failures into words, and finds them again in nodes' statuses. Pure. */
public final class NodeProblems {

    private static final int MAX_CAUSES = 8;

    private NodeProblems() {}

    /** The messages of a failure and of its causes, without repetitions: the operating system's reason is usually the last. */
    public static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            String message = cause instanceof AccessDeniedException
                    ? cause.getMessage() + ": permission denied"
                    : cause.getMessage();
            if (message != null && text.indexOf(message) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(message);
            }
            cause = cause.getCause();
        }
        return text.isEmpty() ? failure.getClass().getSimpleName() : text.toString();
    }

    /** What these nodes say is wrong with themselves, and with their replicas of a shard and of the metadata. */
    static List<ReplicaProblem> of(Collection<NodeStatus> statuses, ShardId shard) {
        List<ReplicaProblem> problems = new ArrayList<>();
        for (NodeStatus status : statuses) {
            NodeId node = status.node();
            status.outOfService().ifPresent(why -> problems.add(ReplicaProblem.failed("node " + node + ": " + why)));
            problemOf(status, shard).ifPresent(why -> problems.add(located(why, shard, node)));
            if (!shard.equals(MetadataShard.ID)) {
                problemOf(status, MetadataShard.ID)
                        .filter(why -> !problemOf(status, shard).equals(Optional.of(why)))
                        .ifPresent(why -> problems.add(located(why, MetadataShard.ID, node)));
            }
        }
        return problems;
    }

    private static ReplicaProblem located(ReplicaProblem problem, ShardId shard, NodeId node) {
        return new ReplicaProblem(problem.kind(), shard + " on " + node + ": " + problem.text());
    }

    private static Optional<ReplicaProblem> problemOf(NodeStatus status, ShardId shard) {
        return status.replica(shard)
                .flatMap(ReplicaStatus::classifiedProblem)
                .or(() -> Optional.ofNullable(status.unopened().get(shard.value()))
                        .map(ReplicaProblem::failed));
    }
}
