package io.quorate.statemachine.node.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.protocol.NodeOps.Space;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JournalLimitsTest {
    private static Peer member(String node, Role role) {
        return new Peer(PeerId.parse(node + ".00000000deadbeef"), node + ":7001", role);
    }

    private static CompletableFuture<Space> reports(long journalBytes) {
        return CompletableFuture.completedFuture(new Space(0, 0, 0, journalBytes));
    }

    @Test
    void theSmallestLimitOfAMemberWithDataCountsAndASilentOrOlderNodeSetsNone() {
        Map<String, CompletableFuture<Space>> answers = Map.of(
                "leader:7001", reports(900),
                "small:7001", reports(300),
                "witness:7001", reports(1),
                "older:7001", reports(0),
                "silent:7001", CompletableFuture.failedFuture(new IllegalStateException("no answer")));
        JournalLimits limits = new JournalLimits(answers::get, () -> 0);
        List<Peer> members = List.of(
                member("leader", Role.VOTER),
                member("small", Role.VOTER),
                member("witness", Role.WITNESS),
                member("older", Role.VOTER),
                member("silent", Role.VOTER));

        assertThat(limits.of(members)).as("before any answer").isEqualTo(Long.MAX_VALUE);
        assertThat(limits.of(members)).isEqualTo(300);
    }
}
