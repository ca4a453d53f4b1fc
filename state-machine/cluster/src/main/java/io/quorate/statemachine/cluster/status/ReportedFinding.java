package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import java.util.List;

/**
 * A finding that only a node can know, as its status carries it.
 *
 * @param code the name of a finding's code, which may be one that only a later release knows
 * @param node empty if the finding is not about one node, and likewise {@code shard}
 * @param severity {@code critical}, {@code warning} or {@code notice}
 */
public record ReportedFinding(
        String code,
        @IfSet String node,
        @IfSet String shard,
        String message,
        List<NextAction> actions,
        @IfSet String severity) {
    public ReportedFinding {
        actions = List.copyOf(actions);
    }
}
