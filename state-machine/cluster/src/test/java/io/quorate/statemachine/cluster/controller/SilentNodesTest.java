package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SilentNodesTest {
    private static final Peer PEER = new Peer(PeerId.parse("n1.00000000deadbeef"), "127.0.0.1:1", Role.VOTER);

    private final List<CompletableFuture<String>> greetings = new ArrayList<>();
    private Duration wait = Duration.ZERO;
    private long nowNanos;
    private final SilentNodes nodes = new SilentNodes(
            peer -> {
                greetings.add(new CompletableFuture<>());
                return greetings.get(greetings.size() - 1);
            },
            () -> wait,
            () -> nowNanos);

    private void assertNotCalled() {
        assertThatThrownBy(() -> nodes.call(PEER, () -> "called")).hasMessageContaining("does not answer in time");
    }

    @Test
    void callersShareAGreetingAndDoNotWaitForANodeThatLeftOneUnanswered() {
        assertNotCalled();
        assertNotCalled();
        assertThat(greetings).hasSize(1);

        greetings.get(0).completeExceptionally(Status.DEADLINE_EXCEEDED.asRuntimeException());
        wait = Duration.ofHours(1);
        assertNotCalled();

        greetings.get(1).complete("hello");
        assertThat(nodes.call(PEER, () -> "called")).isEqualTo("called");
    }

    @Test
    void aSlowCallThatWasAnsweredNeedsNoGreetingBeforeTheNextOne() {
        assertNotCalled();
        greetings.get(0).complete("hello");

        nodes.call(PEER, () -> nowNanos += Duration.ofSeconds(5).toNanos());

        assertThat(nodes.call(PEER, () -> "called")).isEqualTo("called");
        assertThat(greetings).hasSize(1);
    }

    @Test
    void aNodeThatLeftACallUnansweredGetsOneAtATimeUntilItAnswers() {
        assertNotCalled();
        greetings.get(0).complete("hello");
        assertThatThrownBy(() -> nodes.call(PEER, () -> {
                    throw new AdminException(AdminError.NO_ANSWER, "late");
                }))
                .hasMessage("late");

        nodes.call(PEER, () -> {
            assertNotCalled();
            return "answered";
        });

        assertThat(nodes.call(PEER, () -> nodes.call(PEER, () -> "both"))).isEqualTo("both");
    }
}
