package io.quorate.statemachine.client.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeferredWakeupsTest {
    private final List<String> events = new ArrayList<>();

    private void wake(String name) {
        DeferredWakeups.wake(() -> events.add(name));
    }

    @Test
    void aWakeupWaitsForTheOutermostWorkOfItsOwnThread() {
        DeferredWakeups.during(() -> {
            DeferredWakeups.during(() -> wake("deferred"));
            CompletableFuture.runAsync(() -> wake("other thread"), task -> new Thread(task).start())
                    .join();
            events.add("end of work");
        });
        assertThat(events).containsExactly("other thread", "end of work", "deferred");
    }

    @Test
    void noWakeupWaitsForWorkThatMayBlock() {
        DeferredWakeups.during(() -> {
            wake("before");
            DeferredWakeups.outside(() -> {
                wake("inside");
                events.add("callback");
            });
            wake("after");
            events.add("end of work");
        });
        assertThat(events).containsExactly("before", "inside", "callback", "end of work", "after");
    }

    @Test
    void aFailureLosesNoWakeup() {
        assertThatThrownBy(() -> DeferredWakeups.during(() -> {
                    wake("before");
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");
        wake("after");
        assertThat(events).containsExactly("before", "after");
    }
}
