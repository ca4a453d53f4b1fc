package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sequences.BankApplication.Credit;
import io.quorate.tests.sequences.BankApplication.Tally;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** In each case, ann has paid zoe three times, and 60 cents in all. */
class BooksTest {
    @Test
    void equalCreditsAndDebitsNeedNoLossAndAllowNone() {
        assertThat(unexplained(3, 60, List.of())).isEmpty();
        assertThat(unexplained(3, 60, loss("undone", 1), 7)).isPresent();
    }

    @Test
    void aLossMustCountAndListJustTheCreditsThatLackTheirDebits() {
        assertThat(unexplained(5, 75, loss("undone", 2), 7, 8)).isEmpty();
        assertThat(unexplained(5, 75, List.of()).orElseThrow()).contains("off by 15 cents", "ann>zoe");
        assertThat(unexplained(5, 75, loss("undone", 2), 7, 9)).isPresent();
        assertThat(unexplained(5, 75, loss("undone", 1), 15)).isPresent();
        assertThat(unexplained(5, 75, loss("undone", 3), 7, 8)).isPresent();
    }

    @Test
    void noCreditMayBeMissingEvenIfItIsNamed() {
        assertThat(unexplained(2, 50, List.of())).isPresent();
        assertThat(unexplained(2, 50, loss("missing", 1))).isPresent();
    }

    private static Optional<String> unexplained(long credits, long cents, List<Books.Loss> losses, long... listed) {
        List<Tally> tallies =
                List.of(new Tally("ann", "zoe", false, 3, 60), new Tally("zoe", "ann", true, credits, cents));
        List<Books.Message> messages = LongStream.of(listed)
                .mapToObj(amount -> new Books.Message("id", new Credit("zoe", "ann", amount)))
                .toList();
        return new Books(tallies, losses, messages).unexplained();
    }

    private static List<Books.Loss> loss(String kind, long count) {
        return List.of(new Books.Loss("id", kind, "low", "high", count));
    }
}
