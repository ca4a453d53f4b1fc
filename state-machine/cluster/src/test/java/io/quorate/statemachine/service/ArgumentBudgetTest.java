package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ArgumentBudgetTest {
    private final ArgumentBudget budget = new ArgumentBudget();

    private static Bytes tokens(int count) {
        return Bytes.utf8("[" + "0,".repeat(count - 3) + "0]");
    }

    private CompletableFuture<Bytes> run(Bytes json) {
        return budget.run(json, () -> CompletableFuture.completedFuture(Bytes.EMPTY));
    }

    private void isRefused(Bytes json, String error) {
        assertThatThrownBy(() -> run(json))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    @Test
    void theFirstTokenPastTheLimitIsRefused() {
        assertThat(run(tokens(ArgumentBudget.MAX_TOKENS))).isCompleted();
        isRefused(tokens(ArgumentBudget.MAX_TOKENS + 1), "TOO_LARGE");
    }

    @Test
    void largeArgumentsAreRefusedUntilEarlierCallsEndAndSmallOnesNever() {
        Bytes large = tokens(ArgumentBudget.MAX_TOKENS);
        CompletableFuture<Bytes> running = new CompletableFuture<>();
        budget.run(large, () -> running);
        isRefused(large, "BUSY");
        assertThat(run(tokens(10))).isCompleted();
        running.completeExceptionally(new AdminException("FAILED", "as asked"));
        assertThat(run(large)).isCompleted();
    }
}
