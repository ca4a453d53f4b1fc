package io.quorate.statemachine.client.net.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BufferBudgetTest {
    private static final int MIB = 1 << 20;

    private final AtomicLong nanos = new AtomicLong();
    private final BufferBudget budget = new BufferBudget(4 * MIB, nanos::get);
    private final List<String> evicted = new ArrayList<>();

    private BufferBudget.Buffer open(String name) {
        return budget.open(() -> evicted.add(name));
    }

    private BufferBudget.Buffer holding(String name, int bytes) {
        BufferBudget.Buffer buffer = open(name);
        assertThat(buffer.resize(bytes)).isTrue();
        return buffer;
    }

    @Test
    void theNewestLargeBufferIsRefusedSoThatOlderOnesComplete() {
        BufferBudget.Buffer first = holding("first", 2 * MIB);
        holding("second", 2 * MIB);
        assertThat(open("third").resize(MIB)).isFalse();
        assertThat(evicted).isEmpty();
        assertThat(first.resize(3 * MIB)).isTrue();
        assertThat(evicted).containsExactly("second");
        assertThat(budget.totalBytes()).isEqualTo(3 * MIB);
    }

    @Test
    void largeBuffersDoNotLockOutASmallOne() {
        holding("first", 2 * MIB);
        BufferBudget.Buffer second = holding("second", 2 * MIB);
        holding("small", BufferBudget.LARGE_BYTES);
        assertThat(evicted).containsExactly("second");
        assertThat(second.resize(0)).isFalse();
    }

    @Test
    void anOverdueBufferIsEvictedOnlyWhenItsMemoryIsNeeded() {
        BufferBudget.Buffer slow = holding("slow", 2 * MIB);
        nanos.addAndGet(BufferBudget.GRACE.toNanos() + 1);
        assertThat(slow.resize(3 * MIB)).isTrue();
        holding("fits", MIB);
        assertThat(evicted).isEmpty();
        holding("needs", 2 * MIB);
        assertThat(evicted).containsExactly("slow");
    }

    @Test
    void aRequestThatIsBeingCarriedOutCountsButIsNeverEvicted() {
        holding("running", 3 * MIB).markInUse();
        nanos.addAndGet(BufferBudget.GRACE.toNanos() + 1);
        assertThat(open("new").resize(2 * MIB)).isFalse();
        assertThat(evicted).isEmpty();
        assertThat(budget.totalBytes()).isEqualTo(3 * MIB);
    }

    @Test
    void aBufferThatWasEmptiedIsNewAgain() {
        BufferBudget.Buffer busy = holding("busy", 3 * MIB);
        nanos.addAndGet(BufferBudget.GRACE.toNanos() + 1);
        busy.resize(0);
        busy.resize(3 * MIB);
        assertThat(open("other").resize(2 * MIB)).isFalse();
        assertThat(evicted).isEmpty();
    }

    @Test
    void oneMessageMayExceedTheBudgetButCannotGrowForever() {
        BufferBudget.Buffer only = holding("only", 64 * MIB);
        holding("tiny", BufferBudget.UNCOUNTED_BYTES);
        assertThat(only.resize(BufferBudget.MAX_BUFFER_BYTES + 1)).isFalse();
        assertThat(budget.totalBytes()).isZero();
    }

    @Test
    void aClosedBufferHoldsNothing() {
        BufferBudget.Buffer buffer = holding("closed", MIB);
        buffer.close();
        buffer.close();
        assertThat(buffer.resize(MIB)).isFalse();
        assertThat(budget.totalBytes()).isZero();
    }
}
