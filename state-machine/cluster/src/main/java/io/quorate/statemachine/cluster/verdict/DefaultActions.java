package io.quorate.statemachine.cluster.verdict;

import static io.quorate.statemachine.cluster.status.NextAction.INSPECT;
import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.run;
import static io.quorate.statemachine.cluster.status.NextAction.start;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The next steps that follow from a finding's code and subject alone. A finding that knows more names its own. */
final class DefaultActions {
    private static final NextAction RECOVER = giveUp("recover", "--lost", "{lost}");
    private static final String ABORT = "--abort";

    private DefaultActions() {}

    /** Returns the steps for a node that is known only by its address. It cannot be replaced, which takes a name. */
    static List<NextAction> ofUnnamedNode(Code code, String address) {
        return code == Code.NODE_DOWN ? List.of(start(address)) : List.of(INSPECT);
    }

    /**
     * Follows the command that repeats a split or a switchover with its abort, unless the steps have that already. A repetition
     * may lack an option of the first command. The abort of a switchover may leave the arbiter behind, so a person decides on that.
     */
    static List<NextAction> endingWithAbort(List<NextAction> steps) {
        List<String> repeat = steps.get(steps.size() - 1).command();
        if (repeat.isEmpty() || steps.stream().anyMatch(step -> step.command().contains(ABORT))) {
            return steps;
        }
        List<NextAction> all = new ArrayList<>(steps);
        if (repeat.get(0).equals("standby")) {
            all.add(INSPECT);
        }
        all.add(run(Stream.concat(repeat.stream(), Stream.of(ABORT)).toArray(String[]::new)));
        return all;
    }

    /** A recovery declares whole nodes lost, which also takes their other shards, so a rebuild of this one comes first. */
    static List<NextAction> ofDamagedShard(String shard) {
        return List.of(WAIT, run("repair"), giveUp("salvage", "rebuild", shard), RECOVER);
    }

    static List<NextAction> of(Code code, String node, String shard) {
        return switch (code) {
            case NO_CLUSTER -> List.of(run("init"));
            case METADATA_UNAVAILABLE -> List.of(WAIT, RECOVER);
            case SHARD_DOWN -> List.of(WAIT, run("repair"), RECOVER);
            case NODE_DOWN -> List.of(start(node), run("nodes", "replace", node, "{address}"));
            case NODE_NOT_SERVING -> List.of(run("repair"), run("nodes", "replace", node, "{address}"));
            case REPLICA_DAMAGED -> List.of(run("repair", shard), giveUp("salvage", "rebuild", shard), INSPECT);
            // The command refuses to finish a wiped node's refill for one shard only.
            case REPLICA_MISSING, REPLICA_DIVERGED -> List.of(WAIT, run("repair", "--node", node), INSPECT);
            case SHARD_CREATING -> List.of(WAIT, giveUp("shards", "remove", shard));
            case ARBITER_PROBLEM ->
                List.of(
                        WAIT,
                        run("standby", "arbiter", "set", shard, "{address}", "--server", "{primary}"),
                        INSPECT,
                        run("standby", "arbiter", "remove", shard));
            case OBSERVER_UNLISTED -> List.of(WAIT, INSPECT, run("peers", "remove", shard, node));
            case REPLICA_BEHIND, SHARD_AT_RISK -> List.of(WAIT);
            case ACCESS_FILE_REJECTED, LOG_STALLED, AUDIT_RECORDS_LOST, REPLICA_UNOPENED, COMPARISON_SUSPENDED ->
                List.of(INSPECT);
            default -> List.of(WAIT, INSPECT);
        };
    }
}
