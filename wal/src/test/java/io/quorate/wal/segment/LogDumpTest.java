package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.Directory;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogDumpTest {
    private static List<Long> timesSince(Directory log, long millis) throws IOException {
        List<Long> times = new ArrayList<>();
        LogDump.run(log, new Lsn(1), Instant.ofEpochMilli(millis), entry -> times.add(entry.timestampMillis()));
        return times;
    }

    @Test
    void entriesComeFromAnyTimeOn() throws IOException {
        SimulatedDisk log = DamageTest.written(true);
        for (long since = 0; since <= 100; since++) {
            assertThat(timesSince(log, since))
                    .isEqualTo(LongStream.range(since, 100).boxed().toList());
        }
    }

    @Test
    void entriesOfASegmentThatEndsBeforeTheTimeAreNotRead() throws IOException {
        SimulatedDisk log = DamageTest.written(true);
        log.flip(log.names().get(0), SegmentFormat.ENTRIES);
        long second = SegmentFormat.firstLsnOf(log.names().get(1)) - 1;
        assertThat(timesSince(log, second)).startsWith(second).endsWith(99L);
        assertThatThrownBy(() -> timesSince(log, second - 1)).isInstanceOf(SegmentDamagedException.class);
    }

    @Test
    void aFileThatIsMissingBehindThoseThatArePassedOverIsTold() throws IOException {
        SimulatedDisk log = DamageTest.written(true);
        String second = log.names().get(1);
        log.delete(second);
        assertThatThrownBy(() -> timesSince(log, SegmentFormat.firstLsnOf(second)))
                .hasMessageContaining("are missing before it");
    }
}
