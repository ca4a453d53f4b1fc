package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeProblemsTest {
    @Test
    void aFailureIsDescribedDownToTheSystemsReasonWithoutRepetition() {
        IOException full = new IOException("No space left on device");

        assertThat(NodeProblems.describe(
                        new IOException("cannot open", new IOException("log: " + full.getMessage(), full))))
                .isEqualTo("cannot open: log: No space left on device");
        assertThat(NodeProblems.describe(new ExceptionInInitializerError(new AccessDeniedException("/data"))))
                .isEqualTo("/data: permission denied");
    }

    @Test
    void aFailureToOpenExpiresUnlessItIsRepeated() {
        AtomicLong now = new AtomicLong();
        OpenFailures failures = new OpenFailures(now::get);
        failures.failed(new ShardId("once"), "full");
        failures.failed(new ShardId("twice"), "full");
        now.set(OpenFailures.KEPT.toNanos());
        failures.failed(new ShardId("twice"), "full");
        now.incrementAndGet();

        assertThat(failures.current()).containsOnlyKeys(new ShardId("twice"));
    }
}
