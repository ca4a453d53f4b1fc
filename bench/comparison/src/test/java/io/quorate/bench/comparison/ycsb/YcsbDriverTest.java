package io.quorate.bench.comparison.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.system.KeyValueTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class YcsbDriverTest {
    private static final int RECORDS = 50;

    private final Map<Long, byte[]> records = new ConcurrentHashMap<>();
    private final AtomicBoolean failNextPut = new AtomicBoolean();
    private final YcsbDriver driver = new YcsbDriver(new MapStore(), RECORDS, 3);

    @BeforeEach
    void load() throws Exception {
        assertThat(driver.load().operations()).isEqualTo(RECORDS);
        assertThat(records).hasSize(RECORDS);
    }

    /** YCSB cannot be seeded, so each tolerance is more than six standard deviations. */
    @ParameterizedTest
    @CsvSource({"A, 1000, 1000, 150", "B, 1900, 100, 70", "C, 2000, 0, 0", "F, 2000, 1000, 150"})
    void eachWorkloadHasItsMixAndPassesOnAnIntactStore(YcsbWorkload workload, long reads, long writes, long tolerance)
            throws Exception {
        YcsbPhase phase = run(workload, 2000);

        assertThat(phase.operations()).isEqualTo(2000);
        assertThat(phase.reads().count()).isCloseTo(reads, within(tolerance));
        assertThat(phase.writes().count()).isCloseTo(writes, within(tolerance));
        assertThat(report(phase).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "flipped bit", "lost field", "extra byte", "misplaced"})
    void damagedRecordsAreAProblem(String damage) throws Exception {
        switch (damage) {
            case "missing" -> records.clear();
            case "flipped bit" -> records.values().forEach(value -> value[999] ^= 1);
            case "lost field" -> records.replaceAll((key, value) -> Arrays.copyOf(value, 900));
            case "extra byte" -> records.replaceAll((key, value) -> Arrays.copyOf(value, 1001));
            default -> {
                List<byte[]> values = new ArrayList<>(records.values());
                records.replaceAll((key, value) -> values.get((values.indexOf(value) + 1) % RECORDS));
            }
        }

        YcsbReport report = report(run(YcsbWorkload.C, 20));

        assertThat(report.problems()).containsExactly("raft, phase c: 20 of 20 reads failed YCSB's integrity check");
        assertThat(report.text()).contains(report.problems());
    }

    @Test
    void oneFailedUpdateStopsAllThreadsAndNamesItsCause() {
        failNextPut.set(true);

        assertThatThrownBy(() -> driver.run("a", YcsbWorkload.A, () -> true))
                .hasMessageContainingAll("phase a", "disk full");
    }

    private YcsbPhase run(YcsbWorkload workload, int operations) throws Exception {
        AtomicInteger remaining = new AtomicInteger(operations);
        return driver.run(workload.toString(), workload, () -> remaining.getAndDecrement() > 0);
    }

    private static YcsbReport report(YcsbPhase phase) {
        YcsbPlan plan = new YcsbPlan(List.of(), RECORDS, 3, 0, 1, List.of());
        return new YcsbReport(
                "here", plan, List.of(new YcsbTrial.Result(ComparedSystem.RAFT, List.of(phase), List.of())), List.of());
    }

    private final class MapStore implements KeyValueTarget {
        @Override
        public CompletableFuture<Void> put(long key, byte[] value) {
            if (failNextPut.getAndSet(false)) {
                return CompletableFuture.failedFuture(new IOException("disk full"));
            }
            records.put(key, value);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<byte[]> get(long key) {
            return CompletableFuture.completedFuture(records.getOrDefault(key, new byte[0]));
        }
    }
}
