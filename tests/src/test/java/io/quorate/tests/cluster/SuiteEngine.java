package io.quorate.tests.cluster;

import io.quorate.topology.Consensus;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The consensus engine with which the cluster tests create their data shards: Paxos in a class marked {@link OnPaxos}, and otherwise the
 * one that the system property {@code consensus} names, by default Raft. The test classes of one JVM must run one after another.
 */
public final class SuiteEngine implements ExecutionCondition, BeforeAllCallback, AfterAllCallback {
    public static final Consensus PAXOS = Consensus.of("paxos");

    private static final Consensus CONFIGURED = Consensus.of(System.getProperty("consensus", Consensus.RAFT.engine()));

    private static volatile Consensus current = CONFIGURED;

    /** Returns the engine of the test that is running. */
    public static Consensus consensus() {
        return current;
    }

    public static boolean isRaft() {
        return current.equals(Consensus.RAFT);
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Optional<RaftOnly> raftOnly = AnnotationSupport.findAnnotation(context.getElement(), RaftOnly.class);
        if (raftOnly.isPresent() && !isRaft()) {
            return ConditionEvaluationResult.disabled(
                    "Raft only: " + raftOnly.get().value());
        }
        if (switchesToPaxos(context) && CONFIGURED.equals(PAXOS)) {
            return ConditionEvaluationResult.disabled("the original classes run on Paxos already");
        }
        return ConditionEvaluationResult.enabled("runs on " + current);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (switchesToPaxos(context)) {
            current = PAXOS;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (switchesToPaxos(context)) {
            current = CONFIGURED;
        }
    }

    private static boolean switchesToPaxos(ExtensionContext context) {
        return AnnotationSupport.isAnnotated(context.getElement(), OnPaxos.class);
    }
}
