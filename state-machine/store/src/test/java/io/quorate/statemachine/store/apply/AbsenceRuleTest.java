package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.apply.AbsenceRule.Held;
import io.quorate.statemachine.store.apply.AbsenceRule.Member;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AbsenceRuleTest {
    private static final OptionalLong SILENCE = OptionalLong.empty();

    private static Member silent(long index) {
        return new Member(index, false, true);
    }

    private static Member answering(long index) {
        return new Member(index, true, true);
    }

    @Test
    void theLogIsNeededFromTheLastEntryOfASilentMember() {
        assertThat(AbsenceRule.neededAfter(List.of(answering(900), silent(500)), 100))
                .isEqualTo(499);
    }

    @Test
    void aSilentMemberThatTheLogNoLongerReachesHidesNoOther() {
        assertThat(AbsenceRule.neededAfter(List.of(silent(98)), 100)).isEqualTo(Long.MAX_VALUE);
        assertThat(AbsenceRule.neededAfter(List.of(silent(98), silent(500)), 100))
                .isEqualTo(499);
    }

    @Test
    void aMemberThatAnswersCountsHoweverFarItLags() {
        assertThat(AbsenceRule.neededAfter(List.of(answering(5)), 100)).isEqualTo(5);
    }

    @Test
    void aWitnessNeedsNoLog() {
        assertThat(AbsenceRule.neededAfter(List.of(new Member(500, false, false)), 100))
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void onlyAMemberThatHasJustFallenSilentIsAssumedToBeWithinTheLog() {
        assertThat(Member.unasked(true).after(SILENCE, 100)).isEqualTo(silent(99));
        assertThat(answering(500).after(SILENCE, 100)).isEqualTo(silent(500));
        assertThat(silent(99).after(SILENCE, 200)).isEqualTo(silent(99));
        assertThat(silent(99).after(OptionalLong.of(70), 200)).isEqualTo(answering(70));
    }

    @Test
    void theLogsThatSaveTheLeastGoFirst() {
        List<Held<String>> logs =
                List.of(new Held<>("ledger", 300, 3000), new Held<>("hot", 45, 50), new Held<>("calm", 10, 50));
        assertThat(AbsenceRule.toGiveUp(logs, 355)).isEmpty();
        assertThat(AbsenceRule.toGiveUp(logs, 354)).containsExactly("hot");
        assertThat(AbsenceRule.toGiveUp(logs, 300)).containsExactly("hot", "calm");
    }

    @Test
    void thirtyShardsShareOneLimitAndKeepNothingWithoutRoom() {
        List<Held<Integer>> logs = IntStream.range(0, 30)
                .mapToObj(shard -> new Held<>(shard, 40, 50))
                .toList();
        assertThat(AbsenceRule.toGiveUp(logs, 400)).hasSize(20);
        assertThat(AbsenceRule.toGiveUp(logs, 0)).hasSize(30);
        assertThat(AbsenceRule.toGiveUp(logs, -1)).hasSize(30);
    }

    @Test
    void logsMakeRoomForARefusedCopyOnlyIfThatLetsItIn() {
        List<Held<String>> logs = List.of(new Held<>("ledger", 300, 3000), new Held<>("hot", 45, 50));
        LongFunction<List<String>> givenUp = shortfall ->
                AbsenceRule.toGiveUp(logs, AbsenceRule.diskLimitBytes(logs, 400, OptionalLong.of(shortfall)));

        assertThat(givenUp.apply(45)).containsExactly("hot");
        assertThat(givenUp.apply(345)).containsExactly("hot", "ledger");
        assertThat(givenUp.apply(346)).isEmpty();
        assertThat(AbsenceRule.diskLimitBytes(logs, 400, OptionalLong.empty())).isEqualTo(345);
        assertThat(AbsenceRule.diskLimitBytes(logs, 100, OptionalLong.of(1))).isEqualTo(100);
    }
}
