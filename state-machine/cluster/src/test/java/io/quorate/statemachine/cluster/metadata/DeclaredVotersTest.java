package io.quorate.statemachine.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Removal;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeclaredVotersTest {
    private static final Vacancy THIRD_TO_FOURTH = new Vacancy(node(3), node(4), Role.VOTER);

    private final ShardRecord complete = new ShardRecord(
            new ShardDescriptor(
                    new ClusterId(new UUID(1, 1)), new ShardId("s"), Generation.FIRST, "kv", voters(1, 2, 3)),
            ShardRecord.State.ACTIVE,
            Set.of());
    private final ShardRecord vacated = complete.declaring(DeclaredVoters.NONE.vacating(3, THIRD_TO_FOURTH));

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static List<Peer> voters(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number ->
                        new Peer(new PeerId(node(number), new Incarnation(7)), "127.0.0.1:700" + number, Role.VOTER))
                .toList();
    }

    private static ShardRecord removing(ShardRecord record, int node, boolean voted, List<Peer> members) {
        return record.declaring(record.declared()
                        .lowered(
                                new Removal(node(node), voted),
                                record.descriptor().peers()))
                .withMembers(members);
    }

    @Test
    void aVacancyOutlastsOtherChangesOfTheRecordAndEndsWithAnyNewVoter() {
        List<Peer> withObserver =
                List.of(voters(1).get(0), voters(2).get(0), voters(4).get(0).withRole(Role.OBSERVER));
        ShardRecord noted = vacated.withMembers(withObserver).asSplit().with(ShardRecord.State.ACTIVE, Set.of());

        assertThat(noted.declared().count()).isEqualTo(3);
        assertThat(removing(noted, 4, false, voters(1, 2)).declared().count())
                .as("without the observer")
                .isEqualTo(3);
        assertThat(noted.withMembers(voters(1, 2, 5)).declared()).isEqualTo(DeclaredVoters.NONE);
    }

    @Test
    void aSecondVacancyDoesNotForgetTheFirst() {
        assertThat(vacated.declared()
                        .vacating(2, new Vacancy(node(2), node(2), Role.VOTER))
                        .count())
                .isEqualTo(3);
    }

    @Test
    void removingTheVoterThatLeftOrItsPromotedSuccessorGivesThePlaceUp() {
        assertThat(removing(vacated, 3, false, voters(1, 2)).declared()).isEqualTo(DeclaredVoters.NONE);
        assertThat(removing(vacated.withMembers(voters(1, 2)), 3, false, voters(1, 2))
                        .declared())
                .isEqualTo(DeclaredVoters.NONE);
        assertThat(removing(vacated, 4, true, voters(1, 2)).declared()).isEqualTo(DeclaredVoters.NONE);
    }

    @Test
    void removingAnotherVoterGivesUpOnePlaceHoweverOftenItIsRepeated() {
        ShardRecord once = removing(vacated, 2, true, voters(1));

        assertThat(once.declared().count()).isEqualTo(2);
        assertThat(removing(once, 2, true, voters(1))).isEqualTo(once);
    }

    @Test
    void theStoredFormIsPinnedAndAbsentFromACompleteShard() {
        assertThat(AdminJson.write(vacated).get("declaredVoters"))
                .hasToString("{\"count\":3,\"vacancies\":[{\"left\":\"n3\",\"successor\":\"n4\",\"role\":\"VOTER\"}]}");
        assertThat(AdminJson.read(AdminJson.write(vacated), ShardRecord.class)).isEqualTo(vacated);
        assertThat(AdminJson.write(complete).has("declaredVoters")).isFalse();
        assertThat(AdminJson.read(AdminJson.write(complete), ShardRecord.class).declared())
                .isEqualTo(DeclaredVoters.NONE);
    }
}
