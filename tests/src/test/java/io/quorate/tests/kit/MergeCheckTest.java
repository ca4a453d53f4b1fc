package io.quorate.tests.kit;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeFunction;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.Test;

class MergeCheckTest {
    private record OnNumbers(BinaryOperator<Integer> operator) implements MergeFunction {
        @Override
        public String name() {
            return "numbers";
        }

        @Override
        public Bytes merge(Bytes key, Bytes left, Bytes right) {
            Integer merged = operator.apply(Integer.valueOf(left.utf8()), Integer.valueOf(right.utf8()));
            return merged == null ? null : utf8(merged.toString());
        }
    }

    private static MergeCheck checkOf(BinaryOperator<Integer> operator) {
        return MergeCheck.of(new OnNumbers(operator), random -> utf8("" + random.nextInt(100)))
                .seed(7);
    }

    private static CheckFailedError failureOf(MergeCheck check) {
        return catchThrowableOfType(CheckFailedError.class, check::check);
    }

    @Test
    void theMaximumAndTheUnionOfBitsPass() {
        assertThat(failureOf(checkOf(Math::max))).isNull();
        assertThat(failureOf(checkOf((a, b) -> a | b))).isNull();
    }

    @Test
    void aSumIsNotIdempotent() {
        assertThat(failureOf(checkOf(Integer::sum)).finding()).isEqualTo(Finding.MERGE_NOT_IDEMPOTENT);
    }

    @Test
    void aTieThatGoesToTheLeftIsNotCommutative() {
        CheckFailedError failure = failureOf(checkOf((a, b) -> a / 2 >= b / 2 ? a : b));
        assertThat(failure.finding()).isEqualTo(Finding.MERGE_NOT_COMMUTATIVE);
        assertThat(failure).hasMessageContaining("merge(b, a) is").hasMessageContaining(".seed(7L).trials(");
    }

    @Test
    void anAverageIsNotAssociative() {
        assertThat(failureOf(checkOf((a, b) -> (a + b) / 2)).finding()).isEqualTo(Finding.MERGE_NOT_ASSOCIATIVE);
    }

    @Test
    void aMergeThatCountsItsCallsIsNotDeterministic() {
        int[] calls = {0};
        assertThat(failureOf(checkOf((a, b) -> calls[0]++)).finding()).isEqualTo(Finding.NOT_DETERMINISTIC);
    }

    @Test
    void aMergeThatThrowsOrReturnsNullFails() {
        assertThat(failureOf(checkOf((a, b) -> Math.floorDiv(a, 0))).getCause())
                .isInstanceOf(ArithmeticException.class);
        assertThat(failureOf(checkOf((a, b) -> null)).finding()).isEqualTo(Finding.MERGE_FAILED);
    }

    @Test
    void theReplayLineFindsTheSameFailure() {
        MergeCheck check = checkOf((a, b) -> a / 2 >= b / 2 ? a : b);
        String message = failureOf(check).getMessage();
        int trials = Integer.parseInt(message.replaceAll("(?s).*trials\\((\\d+)\\)", "$1"));
        assertThat(failureOf(check.trials(trials))).hasMessage(message);
        assertThatThrownBy(() -> check.trials(0)).hasMessage("trials < 1: 0");
    }
}
