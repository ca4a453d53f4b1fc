package io.quorate.statemachine.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency keys with results of 4,000 bytes, where keys and results each have room for 10,000. */
class LargeResultsTest {
    private static final long DAY = 86_400_000;

    private StateStore store;
    private int level = VersionSupport.OWNERSHIP;
    private long now = 7;
    private long lsn;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory, Optional.empty());
    }

    private static ApplyResult large(int number) {
        return ApplyResult.of(Bytes.utf8(String.format("%4000d", number)));
    }

    /** Applies a record as a replica that has just been opened does. */
    private AppendOutcome append(String key, ApplyResult result) {
        StoredAnswers answers = new StoredAnswers(store, false, 10_000, () -> level);
        StateBatch batch = new StateBatch();
        answers.begin(batch);
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        LogRecord record = key.isEmpty() ? plain : plain.keyedBy(new IdempotencyKey(key));
        AppendOutcome outcome = answers.admit(record, now).orElseGet(() -> {
            answers.applied(new LogEntry(new Lsn(++lsn), 1, now, record), result);
            return new Committed(new Lsn(lsn), result);
        });
        answers.drain();
        store.write(batch, new Position(new Lsn(lsn), 1, store.position().index() + 1, now));
        return outcome;
    }

    private AppendOutcome repeat(String key) {
        return append(key, ApplyResult.refusal("applied again"));
    }

    private List<String> rows() {
        List<String> rows = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        store.view(Keyspace.SYSTEM)
                .scan(
                        Bytes.EMPTY,
                        Optional.empty(),
                        (key, value) -> rows.add(hex.formatHex(key.toArray()) + "=" + hex.formatHex(value.toArray())));
        return rows;
    }

    @Test
    void equalResultsAreStoredOnceAndEachRepeatGetsThem() {
        for (int i = 0; i < 40; i++) {
            append("try-" + i, large(1));
        }
        for (int i = 0; i < 40; i++) {
            assertThat(repeat("try-" + i)).isEqualTo(new Committed(new Lsn(i + 1), large(1)));
        }
    }

    @Test
    void differentResultsPushOutResultsButNoKey() {
        AppendOutcome small = append("small", ApplyResult.OK);
        append("refused", new ApplyResult(true, large(-1).value()));
        now += DAY / 2;
        for (int i = 0; i < 40; i++) {
            assertThat(append("try-" + i, large(i))).isInstanceOf(Committed.class);
        }

        assertThat(repeat("small")).isEqualTo(small);
        assertThat(repeat("try-39")).isEqualTo(new Committed(new Lsn(42), large(39)));
        assertThat(repeat("try-0"))
                .isInstanceOfSatisfying(
                        Indeterminate.class,
                        unknown -> assertThat(unknown.forgotten()).isTrue());
        assertThat(repeat("refused")).isInstanceOfSatisfying(Committed.class, first -> {
            assertThat(first.lsn()).isEqualTo(new Lsn(2));
            assertThat(first.result().refused()).isTrue();
        });
        assertThat(lsn).isEqualTo(42);
    }

    @Test
    void aResultThatWasGivenAgainOutlivesItsFirstUse() {
        append("first", large(1));
        append("other", large(2));
        AppendOutcome again = append("again", large(1));
        append("newest", large(3));

        assertThat(repeat("again")).isEqualTo(again);
        assertThat(repeat("other")).isInstanceOf(Indeterminate.class);
    }

    @Test
    void belowLevelTenResultsCountAsKeysAndAreStillAnsweredAfterTheUpgrade() {
        level = VersionSupport.EMBEDDING;
        AppendOutcome first = append("a", large(1));
        append("b", large(1));
        append("c", large(1));
        assertThat(append("d", large(1))).isInstanceOf(Rejected.class);
        assertThat(rows()).allMatch(row -> row.startsWith("616e7377657273"));

        level = VersionSupport.OWNERSHIP;
        assertThat(repeat("a")).isEqualTo(first);
    }

    @Test
    void theRowsStayAsTheyWereWrittenAndGoAfterADay() {
        append("a", ApplyResult.of(Bytes.wrap(new byte[257])));

        String key = "ca978112ca1bbdcafac231b39a23dc4d";
        String digest = "6c934d0cdf9dba94b474d6d1929f16739bd9a8ed31d0c3bcaf82c283fb7a3568";
        assertThat(rows())
                .containsExactly(
                        "616e737765727331=0000000000000000000000000000000100000000000000a0",
                        "616e7377657273312f6b" + key + "=0000000000000000",
                        "616e7377657273312f730000000000000000=00000000000000070000000000000001" + key
                                + "e3b0c44298fc1c149afbf4c8996fb92402" + digest,
                        "726573756c747331=000000000000000000000000000000010000000000000181",
                        "726573756c7473312f64" + digest + "=0000000000000000",
                        "726573756c7473312f730000000000000000=000000000000000700000101" + digest,
                        "726573756c7473312f76" + digest + "=" + "00".repeat(257));

        now += DAY;
        append("", ApplyResult.OK);
        assertThat(rows()).hasSize(2).allMatch(row -> row.endsWith("0000000000000000"));
    }
}
