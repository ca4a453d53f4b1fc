package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reports that a node refuses all further connections of one kind. The status has a limit of its own, so it would not show that otherwise.
 *
 * @param kind what is limited, in the plural
 */
public record ConnectionLimitModule(String kind, BooleanSupplier isReached) implements NodeModule {
    @Override
    public void start(ModuleContext node) {
        String name = node.self().node().value();
        ClusterFinding finding = new ClusterFinding(
                Code.CONNECTIONS_FULL, name, "", name + " has reached its limit of " + kind + ", and refuses new ones");
        node.addFindingsToStatus(() -> isReached.getAsBoolean() ? List.of(finding) : List.of());
    }

    @Override
    public void stop() {}
}
