package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BatchingTest {
    private static final LogRecord TEN_BYTES = LogRecord.sessionless(EntryKind.USER, Bytes.wrap(new byte[10]));

    @ParameterizedTest
    @CsvSource({"3, 1000, 3", "100, 40, 4", "100, 49, 4", "100, 5, 1", "100, 1000, 8"})
    void aBatchEndsByCountByBytesOrWhereNoMoreComesInTime(int entries, int bytes, int expected) {
        List<LogEntry> inTime = IntStream.rangeClosed(1, 8)
                .mapToObj(lsn -> new LogEntry(new Lsn(lsn), 1, 0, TEN_BYTES))
                .toList();

        List<LogEntry> batch = new Batching(entries, bytes, Duration.ofSeconds(1))
                .fill(
                        inTime.subList(0, 1),
                        (last, room) -> inTime.stream()
                                .skip(last.lsn().value())
                                .limit(1)
                                .toList());

        assertThat(batch).isEqualTo(inTime.subList(0, expected));
    }

    @Test
    void aTargetNamesItsBatchingOnlyWhereThatIsNotTheDefault() {
        assertThat(ShipTarget.parse("a:1 batch=1024,262144,0")).hasToString("a:1");
        ShipTarget target = ShipTarget.parse("a:1 batch=2,3,4");
        assertThat(target.batching()).isEqualTo(new Batching(2, 3, Duration.ofMillis(4)));
        assertThat(target).hasToString("a:1 batch=2,3,4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1,1", "0,1,0", "8193,1,0", "1,1048577,0", "1,1,5001", "1,1,-1"})
    void batchesOutOfRangeAreRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ShipTarget.parse("a:1 batch=" + text))
                .withMessageContaining("batch");
    }

    @Test
    void halvedBatchesGrowBackStepByStepToWhatTheTargetSays() {
        BatchFit fit = new BatchFit(new Batching(101, 1000, Duration.ZERO));
        for (int i = 0; i < 2; i++) {
            fit.sent(2);
            fit.tooLarge(0);
        }
        long step = BatchFit.GROW_EACH.toNanos();
        List<Integer> sizes = new ArrayList<>();
        for (long now : List.of(step - 1, step, step + 1, 2 * step, 3 * step)) {
            fit.sent(2);
            fit.taken(now);
            sizes.add(fit.batching().entries());
        }
        assertThat(sizes).containsExactly(25, 50, 50, 101, 101);
    }

    @Test
    void anEntryThatIsTooLargeByItselfHalvesNothing() {
        BatchFit fit = new BatchFit(Batching.DEFAULT);
        fit.sent(9);
        fit.connected();
        List.of(9, 1, 9).forEach(fit::sent);
        fit.taken(0);
        fit.tooLarge(0);
        assertThat(fit.batching()).isEqualTo(Batching.DEFAULT);
    }
}
