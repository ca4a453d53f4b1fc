package io.quorate.wal.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleanupTest {
    private final IOException first = new IOException("first");
    private final Error second = new NoClassDefFoundError("second");
    private final List<String> done = new ArrayList<>();
    private final Closeable throwsFirst = () -> {
        throw first;
    };
    private final Closeable throwsSecond = () -> {
        throw second;
    };

    @Test
    void allStepsRunAndTheFirstFailureIsThrown() {
        assertThatThrownBy(() -> Cleanup.all(() -> done.add("a"), throwsFirst, throwsSecond, () -> done.add("b")))
                .isSameAs(first);
        assertThat(first.getSuppressed()).containsExactly(second);
        assertThat(done).containsExactly("a", "b");
    }

    @Test
    void aFailureThatAStepThrowsAgainIsNotSuppressedByItself() {
        Cleanup.after(first, throwsFirst, throwsSecond, () -> done.add("a"));
        assertThat(first.getSuppressed()).containsExactly(second);
        assertThat(done).containsExactly("a");
    }
}
