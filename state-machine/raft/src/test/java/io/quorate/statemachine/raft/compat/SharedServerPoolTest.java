package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedServerPoolTest {
    private final List<Runnable> shared = new ArrayList<>();

    @Test
    void aClosingGroupWaitsForItsOwnTasksAndLeavesOtherGroupsRunning() throws InterruptedException {
        SharedServerPool closing = new SharedServerPool(shared::add);
        SharedServerPool other = new SharedServerPool(shared::add);
        closing.execute(() -> {
            throw new IllegalStateException();
        });
        other.execute(() -> {});
        closing.shutdown();
        assertThat(closing.awaitTermination(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThatThrownBy(() -> closing.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);

        assertThatThrownBy(shared.get(0)::run).isInstanceOf(IllegalStateException.class);
        assertThat(closing.awaitTermination(1, TimeUnit.DAYS)).isTrue();
        other.execute(() -> {});
        assertThat(shared).hasSize(3);
    }

    @Test
    void aTaskThatTheSharedPoolRejectsIsNotAwaited() {
        SharedServerPool pool = new SharedServerPool(task -> {
            throw new RejectedExecutionException();
        });
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        pool.shutdown();
        assertThat(pool.isTerminated()).isTrue();
    }
}
