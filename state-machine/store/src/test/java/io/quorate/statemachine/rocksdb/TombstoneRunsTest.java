package io.quorate.statemachine.rocksdb;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A scan that writes have overtaken records its run only without their keys. */
class TombstoneRunsTest {
    private static final Bytes FROM = utf8("a");
    private static final Bytes TO = utf8("z");

    private final TombstoneRuns runs = new TombstoneRuns(0);

    @BeforeEach
    void overtakeAScan() {
        put("b", 1);
        runs.found(FROM, TO, 0);
        put("c", 2);
    }

    private void begin(String key) {
        runs.beforeWrite(Map.of(utf8(key), Optional.of(Bytes.EMPTY)));
    }

    private void put(String key, long sequence) {
        begin(key);
        runs.afterWrite(sequence);
    }

    @Test
    void aRunEndsAtAKeyThatWasPutAfterItsScanButNotAtAnEarlierOne() {
        put("d", 3);
        put("m", 5);
        runs.found(FROM, TO, 3);
        assertThat(runs.skip(FROM, 5)).isEqualTo(utf8("m"));
    }

    @Test
    void aRunEndsAtAKeyThatIsBeingPut() {
        begin("m");
        runs.found(FROM, TO, 2);
        assertThat(runs.skip(FROM, 3)).isEqualTo(utf8("m"));
    }

    @Test
    void aScanFromBeforeTheListRecordsNothing() {
        runs.found(FROM, TO, 1);
        assertThat(runs.skip(FROM, 2)).isEqualTo(FROM);
    }

    @Test
    void aScanThatOutlastsTheListRecordsNothing() {
        put("m", 3);
        for (int sequence = 4; sequence < 50_000; sequence++) {
            put("z" + sequence, sequence);
        }
        runs.found(FROM, TO, 2);
        assertThat(runs.skip(FROM, 50_000)).isEqualTo(FROM);
    }

    @Test
    void aScanAfterAFailedWriteRecordsNothing() {
        begin("z");
        put("m", 4);
        runs.found(FROM, TO, 3);
        assertThat(runs.skip(FROM, 4)).isEqualTo(FROM);
    }
}
