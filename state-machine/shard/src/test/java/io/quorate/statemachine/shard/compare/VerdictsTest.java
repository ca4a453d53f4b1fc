package io.quorate.statemachine.shard.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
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

    private static List<Result> results(Map<PeerId, String> digests, Map<PeerId, String> builds) {
        return Stream.of(A, B, C)
                .map(peer -> Verdicts.resultOf(peer, members(Role.VOTER, Role.VOTER), digests, builds))
                .toList();
    }

    @Test
    void aDigestCountsAgainstAReplicaOnlyIfItsOwnBuildHasComputedIt() {
        Map<PeerId, String> mixed = Map.of(A, "old", B, "old", C, "new");
        assertThat(results(Map.of(A, "x", B, "x", C, "x"), mixed)).containsOnly(Result.EQUAL);
        assertThat(results(Map.of(A, "x", B, "x", C, "y"), mixed))
                .containsExactly(Result.EQUAL, Result.EQUAL, Result.NOT_COMPARED);
        assertThat(results(Map.of(A, "x", B, "y", C, "x"), mixed))
                .containsExactly(Result.EQUAL, Result.DIFFERENT, Result.EQUAL);
        assertThat(results(Map.of(A, "x", B, "y", C, "z"), mixed))
                .containsExactly(Result.DISPUTED, Result.DISPUTED, Result.NOT_COMPARED);
    }

    @Test
    void unknownBuildsAreNotTakenForTheSame() {
        assertThat(results(Map.of(A, "x", B, "y", C, "x"), Map.of(C, "new")))
                .containsExactly(Result.EQUAL, Result.NOT_COMPARED, Result.EQUAL);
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
