package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.ship.ShippedState.Row;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StateRecordsTest {
    private static final ShippedState ZEROS = part(new byte[100_000]);

    private final StateRecords records = new StateRecords();

    private static ShippedState part(byte[] value) {
        return new ShippedState(
                new Copy(5, LogHistory.of(new UUID(1, 2)), new Lsn(9), 55, 0),
                0,
                false,
                false,
                new Range(0, Bytes.EMPTY, Optional.empty()),
                List.of(new Row(Bytes.utf8("k"), Bytes.wrap(value))));
    }

    private static ShippedState noise(int length) {
        byte[] value = new byte[length];
        new Random(1).nextBytes(value);
        return part(value);
    }

    /** Returns whether the record is compressed. */
    private boolean write(ShippedState part) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        records.write(part, out);
        LogRecord record = LogRecord.decode(Bytes.wrap(out.toByteArray()), 0);
        assertThat(ShippedState.decode(record.payload())).isEqualTo(part);
        return ShippedState.isCompressed(record.payload());
    }

    @Test
    void compressionPausesAfterALargeIncompressiblePartAndThenResumes() {
        assertThat(write(ZEROS)).isTrue();
        assertThat(write(noise(100_000))).isFalse();

        assertThat(Stream.generate(() -> write(ZEROS)).limit(9))
                .containsExactly(false, false, false, false, false, false, false, true, true);
    }

    @Test
    void aSmallIncompressiblePartCausesNoPause() {
        assertThat(write(noise(1000))).isFalse();
        assertThat(write(ZEROS)).isTrue();
    }

    @Test
    void theRecordOfAPartHoldsItsEncodedForm() {
        for (Compression compression : Compression.values()) {
            assertThat(ZEROS.toRecord(compression))
                    .isEqualTo(LogRecord.sessionless(EntryKind.STATE, ZEROS.encode(compression)));
        }
    }
}
