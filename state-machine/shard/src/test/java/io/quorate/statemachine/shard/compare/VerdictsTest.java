package io.quorate.statemachine.shard.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private static final PeerId A = PeerId.parse("a.0000000000000001");
    private static final PeerId B = PeerId.parse("b.0000000000000002");
    private static final PeerId C = PeerId.parse("c.0000000000000003");

    private static List<Peer> members(Role b, Role c) {
        return List.of(new Peer(A, "a:1", Role.VOTER), new Peer(B, "b:1", b), new Peer(C, "c:1", c));
    }

    @Test
    void aDigestWinsOnlyWithMostVotersAndMostReplicas() {
        Map<PeerId, String> digests = Map.of(A, "odd", B, "same", C, "same");

        assertThat(Verdicts.majorityDigest(members(Role.VOTER, Role.VOTER), digests))
                .contains("same");
        assertThat(Verdicts.majorityDigest(members(Role.VOTER, Role.OBSERVER), digests))
                .isEmpty();
        assertThat(Verdicts.majorityDigest(members(Role.OBSERVER, Role.OBSERVER), digests))
                .isEmpty();
        assertThat(Verdicts.majorityDigest(members(Role.VOTER, Role.WITNESS), Map.of(A, "one", B, "other")))
                .isEmpty();
    }

    @Test
    void aForkStopsTheSideWithoutAMajorityOrElseWithoutTheLeader() {
        List<Peer> members = members(Role.VOTER, Role.VOTER);

        assertThat(Verdicts.losesFork(members, Set.of(B, C), Set.of(A), false)).isTrue();
        assertThat(Verdicts.losesFork(members, Set.of(B), Set.of(A), true)).isTrue();
        assertThat(Verdicts.losesFork(members, Set.of(B), Set.of(A), false)).isFalse();
        assertThat(Verdicts.losesFork(members, Set.of(B), Set.of(A, C), true)).isFalse();
    }
}
