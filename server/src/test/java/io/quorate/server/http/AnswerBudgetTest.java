package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.AnswerBudget.Hold;
import io.quorate.wal.resource.HeapShares;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AnswerBudgetTest {
    private static final int MIB = 1 << 20;

    private final AnswerBudget budget = new AnswerBudget(new HeapShares(384 * MIB));

    private List<Hold> reserve(int watches, String caller, String shard) {
        return Stream.generate(() -> budget.reserve(caller, shard, MIB))
                .limit(watches)
                .toList();
    }

    private static long granted(List<Hold> holds) {
        return holds.stream().filter(hold -> hold.granted().isDone()).count();
    }

    @Test
    void watchesThatWakeTogetherReadInTurnsAndAllGetOne() {
        List<Hold> watches = reserve(600, "ann", "shop");
        assertThat(granted(watches)).isEqualTo(32);

        for (Hold watch : watches) {
            assertThat(watch.granted()).isCompleted();
            watch.settle(MIB);
            watch.release();
        }

        assertThat(granted(reserve(600, "ann", "shop"))).isEqualTo(32);
    }

    @Test
    void aShardThatDoesNotAnswerHoldsUpNoOtherShard() {
        reserve(600, "ann", "dead");

        assertThat(granted(reserve(10, "ann", "good"))).isEqualTo(10);
    }

    @Test
    void watchersThatDoNotReadLeaveRoomForOtherCallersAndForOrdinaryAnswers() {
        List<Hold> deaf = reserve(600, "ann", "shop");
        deaf.stream().filter(hold -> hold.granted().isDone()).forEach(hold -> hold.settle(MIB));

        assertThat(granted(deaf)).isEqualTo(64);
        assertThat(budget.tryHold("ann", MIB)).isPresent();
        assertThat(granted(reserve(5, "bob", "shop"))).isEqualTo(5);
    }

    @Test
    void unreadAnswersOfOneCallerDoNotLockOutAnother() {
        budget.hold("ann", 77 * MIB);

        assertThat(budget.tryHold("ann", MIB)).isEmpty();
        assertThat(budget.tryHold("bob", MIB)).isPresent();
    }

    @Test
    void aWatchThatEndsGivesUpItsTurnAndItsMemoryOnce() {
        List<Hold> watches = reserve(34, "ann", "shop");

        watches.get(32).release();
        watches.get(0).release();
        watches.get(0).settle(90 * MIB);
        watches.get(0).release();

        assertThat(watches.get(32).granted()).isCompletedExceptionally();
        assertThat(watches.get(33).granted()).isCompleted();
        assertThat(budget.reserve("ann", "shop", MIB).granted()).isNotDone();
    }

    @Test
    void aResultThatIsLargeForTheHeapIsStillRead() {
        assertThat(budget.reserve("ann", "shop", 500L * MIB).granted()).isCompleted();
    }
}
