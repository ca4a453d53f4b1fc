package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.statemachine.raft.group.TestPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ResignationTest {
    private final TestGroup group = new TestGroup("a", "b", "c");
    private final TestPeers peers = new TestPeers();
    private final List<String> resigned = new ArrayList<>();
    private final Resignation resignation = new Resignation(group, UUID.randomUUID(), peers);

    @Test
    void aLeaderThatIsPausedOrStillLeadsHasNotResigned() {
        group.follow("b");
        resignation.ask(resigned::add);
        resignation.ask(resigned::add);
        assertThat(peers.openForLeader()).singleElement().satisfies(asked -> {
            assertThat(asked.peer().id()).isEqualTo(TestGroup.id("b"));
            assertThat(asked.term()).isEqualTo(group.term());
        });
        peers.openForLeader().get(0).answer().complete(false);
        assertThat(resignation.isKnown()).isFalse();
        assertThat(resigned).isEmpty();
    }

    @Test
    void aLeaderThatSaysItHasSteppedDownIsReportedOnce() {
        group.follow("b");
        resignation.ask(resigned::add);
        peers.openForLeader().get(0).answer().complete(true);
        resignation.ask(resigned::add);
        assertThat(peers.openForLeader()).hasSize(1);
        assertThat(resignation.isKnown()).isTrue();
        assertThat(resigned).containsExactly(group.leader().orElseThrow().address());
    }
}
