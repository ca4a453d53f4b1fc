package io.quorate.tests.simulation.swim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.swim.SwimFigures.FalseDeaths;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds the simulated speed to its goals. */
class SwimCurvesTest {
    @Test
    void thirtyTwoMembersMeetTheGoals() {
        measure(32, 16);
    }

    @Test
    @Tag("chaos")
    void upTo4096MembersMeetTheGoalsWithTheSameLoadPerMember() {
        List<SwimFigures> rows = Stream.of(32, 128, 1_024, 4_096)
                .map(members -> measure(members, members < 4_096 ? 100 : 32))
                .toList();
        assertThat(rows.subList(1, rows.size()))
                .allSatisfy(
                        row -> assertThat(row.messages()).isCloseTo(rows.get(1).messages(), withinPercentage(5)));
    }

    private static SwimFigures measure(int members, int crashes) {
        SwimFigures figures = SwimFigures.measure(members, crashes);
        System.out.println(figures);
        assertThat(figures.suspicionP99()).isLessThanOrEqualTo(6);
        assertThat(figures.dissemination()).isLessThanOrEqualTo(2 * Math.log(members) / Math.log(2));
        return figures;
    }

    @Test
    void stalledMembersKillTwentyTimesFewerHealthyOnesWithLifeguard() {
        FalseDeaths with = SwimFigures.ofStalls(SwimSettings.lan(), 1);
        FalseDeaths without = SwimFigures.ofStalls(SwimSettings.lan().withoutLifeguard(), 1);
        System.out.println("stalls, with Lifeguard " + with + ", without " + without);
        assertThat(without.healthy()).isGreaterThanOrEqualTo(20 * Math.max(1, with.healthy()));
    }
}
