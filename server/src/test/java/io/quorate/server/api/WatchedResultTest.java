package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.AnswerBudget;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WatchedResultTest {
    private static final int MIB = 1 << 20;
    private static final WatchReading PAGE =
            new WatchReading(Bytes.wrap(new byte[MIB]), Optional.empty(), false, Set.of());

    /** It has 20 MiB. */
    private final AnswerBudget budget = new AnswerBudget(new HeapShares(80 * MIB));

    /** Returns a result that ann has read. */
    private WatchedResult result(boolean keep, String... receivers) {
        AnswerBudget.Hold room = budget.reserve("ann", "shop", MIB);
        assertThat(room.granted()).isCompleted();
        WatchedResult result = new WatchedResult(PAGE, Bytes.EMPTY, Optional.empty(), room);
        Stream.of(receivers).forEach(result::retain);
        result.offered(keep);
        return result;
    }

    @Test
    void aResultCountsOnceUntilItsLastStreamHasSentIt() {
        WatchedResult result = result(false, "ann", "bob", "bob");
        result.release("ann");
        result.release("bob");
        assertThat(budget.heldBy("ann") + budget.heldBy("bob")).isEqualTo(MIB);

        result.release("bob");
        assertThat(budget.heldBy("ann") + budget.heldBy("bob")).isZero();
    }

    @Test
    void anOutdatedResultCountsAgainstACallerThatHasNotTakenIt() {
        WatchedResult result = result(true, "ann", "bob", "cat");
        result.release("ann");
        result.outdate();
        assertThat(budget.heldBy("ann")).isZero();

        result.release("bob");
        assertThat(budget.heldBy("bob")).isZero();
        assertThat(budget.heldBy("cat")).isEqualTo(MIB);
        result.release("cat");
        assertThat(budget.heldBy("cat")).isZero();
    }

    @Test
    void slowClientsCannotFillTheBudgetWithOldResults() {
        int pinned = 0;
        for (; result(false).maySendTo("slow"); pinned++) {
            result(false, "slow").outdate();
        }

        assertThat(pinned).isEqualTo(11);
        assertThat(result(false, "bob").maySendTo("bob")).isTrue();
    }

    @Test
    void resultsThatAreKeptForPatchesStopNoRead() {
        List<WatchedResult> results =
                Stream.generate(() -> result(true)).limit(100).toList();
        assertThat(results).filteredOn(result -> result.kept().isPresent()).hasSize(4);

        results.forEach(WatchedResult::abandon);
        assertThat(budget.heldBy("ann")).isZero();
        assertThat(result(true).kept()).isPresent();
    }
}
