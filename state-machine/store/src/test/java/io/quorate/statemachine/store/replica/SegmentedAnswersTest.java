package io.quorate.statemachine.store.replica;

import static io.quorate.statemachine.store.replica.AnswerReplica.UNKEYED;
import static io.quorate.statemachine.store.replica.AnswerReplica.keyed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency keys from feature level 14, on a shard that has room for 2,048 keys below that level. */
class SegmentedAnswersTest {
    private static final long DAY = 86_400_000;
    private static final int ROOM_KEYS = 2048;
    private static final ApplyResult SECRET = ApplyResult.of(Bytes.utf8("secret"));

    private RocksDbStateStoreFactory factory;
    private AnswerReplica replica;

    @BeforeEach
    void open(@TempDir Path directory) {
        factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
        replica = new AnswerReplica(factory, directory, ROOM_KEYS * 128);
    }

    @AfterEach
    void close() {
        replica.close();
        factory.close();
    }

    private AppendOutcome append(String key, long now) {
        return replica.append(keyed(key, ""), now, ApplyResult.OK);
    }

    private void appendAll(String prefix, int count, long now, ApplyResult result) {
        for (int key = 0; key < count; key++) {
            assertThat(replica.append(keyed(prefix + key, ""), now, result)).isInstanceOf(Committed.class);
        }
        replica.commit();
    }

    private void pass(int entries, long now) {
        for (int entry = 0; entry < entries; entry++) {
            replica.append(UNKEYED, now, ApplyResult.OK);
        }
    }

    private static Committed committed(long lsn) {
        return new Committed(new Lsn(lsn), ApplyResult.OK);
    }

    private long segmentRows() {
        return replica.rows().keySet().stream().filter(AnswerKeys::isInSegments).count();
    }

    private List<String> hexRows() {
        HexFormat hex = HexFormat.of();
        return replica.rows().entrySet().stream()
                .map(row -> hex.formatHex(row.getKey().toArray()) + "="
                        + hex.formatHex(row.getValue().toArray()))
                .toList();
    }

    @Test
    void theRowsStayAsTheyWereWritten() {
        replica.answers().setLifetime(80);
        replica.append(keyed("a", ""), 7, ApplyResult.of(Bytes.utf8("r")));
        replica.append(keyed("b", ""), 18, ApplyResult.refusal("n"));

        String command = "e3b0c44298fc1c149afbf4c8996fb924";
        assertThat(hexRows())
                .containsExactly(
                        "616e737765727332=" + "00000000" + "00000002" + "0000000000000000" + "00" + "0000"
                                + "000000000000000700000000000000070000000000000081"
                                + "0000000000000012000000000000001200000000000000c0",
                        "616e7377657273322f6c69666574696d65=0000000000000050" + "0000000000000000",
                        "fffffffffe3e23e8160039594a33894f6564e1b134=00000000000000120000000000000002" + command
                                + "0d6e",
                        "ffffffffffca978112ca1bbdcafac231b39a23dc4d=00000000000000070000000000000001" + command
                                + "0872");
    }

    @Test
    void noKeyIsRejectedOrForgottenBeyondTheEarlierLimit() {
        for (int hour = 0; hour < 24; hour++) {
            appendAll(hour + "-", ROOM_KEYS / 4, hour * DAY / 24, ApplyResult.OK);
        }
        replica.restart();

        long lsn = 0;
        for (int hour = 0; hour < 24; hour++) {
            for (int key = 0; key < ROOM_KEYS / 4; key++) {
                assertThat(append(hour + "-" + key, DAY - 1)).isEqualTo(committed(++lsn));
            }
        }
        assertThat(replica.answers().bytes()).isEqualTo(128 * lsn);
        assertThat(append("0-0", DAY)).isEqualTo(committed(lsn + 1));
    }

    @Test
    void aFullShardTakesKeysAfterItsUpgradeAndKeepsTheOldOnesUntilTheyExpire() {
        replica.setLevel(VersionSupport.SERVICES);
        appendAll("old-", ROOM_KEYS, 0, ApplyResult.OK);
        assertThat(append("new", 1)).isInstanceOf(Rejected.class);
        assertThat(replica.answers().oldestMillisIfFull()).hasValue(0);
        assertThat(replica.rows().keySet()).allMatch(key -> key.startsWith(Bytes.utf8("answers1")));

        replica.setLevel(VersionSupport.SAFE_DEFAULTS);
        replica.answers().setLifetime(2 * DAY);

        assertThat(replica.answers().oldestMillisIfFull()).isEmpty();
        assertThat(append("new", 2 * DAY - 1)).isEqualTo(committed(ROOM_KEYS + 1));
        assertThat(append("old-0", 2 * DAY - 1)).isEqualTo(committed(1));
        assertThat(replica.answers().bytes()).isEqualTo(128L * (ROOM_KEYS + 1));
        pass(ROOM_KEYS / 2, 2 * DAY);
        assertThat(replica.answers().bytes()).isEqualTo(128);
        assertThat(replica.rows())
                .as("three rows of counts and settings, and the new key")
                .hasSize(4);
    }

    @Test
    void expiredRowsAreDeletedInBoundedStepsTwiceAsFastAsKeysCanBeAdded() {
        appendAll("a-", 1000, 0, ApplyResult.OK);
        appendAll("b-", 1000, DAY / 2, ApplyResult.OK);
        append("kept", DAY);
        assertThat(segmentRows()).isEqualTo(2001 - 256);

        pass(127, DAY);
        assertThat(segmentRows()).isEqualTo(2001 - 256);
        replica.restart();
        pass(1, DAY);
        assertThat(segmentRows()).isEqualTo(2001 - 512);
        pass(1000, DAY);
        assertThat(segmentRows()).isEqualTo(1001);
    }

    @Test
    void aShorterLifetimeDeletesExpiredRowsWithoutAnyCommand() {
        appendAll("old-", 20_000, 0, ApplyResult.OK);
        appendAll("young-", 10, DAY / 2, ApplyResult.OK);
        IdempotencyLifetime hour = new IdempotencyLifetime(Duration.ofHours(1));

        assertThat(replica.answers().changeLifetime(hour, DAY / 2)).isTrue();
        assertThat(segmentRows()).isEqualTo(20_010 - 16_384);
        replica.restart();
        assertThat(replica.answers().changeLifetime(hour, DAY / 2)).isFalse();

        assertThat(segmentRows()).isEqualTo(10);
        assertThat(append("young-0", DAY / 2)).isEqualTo(committed(20_001));
    }

    @Test
    void aShorterLifetimeAlsoDeletesLargeResultsAndTheKeysOfAnEarlierLevel() {
        ApplyResult large = ApplyResult.of(Bytes.wrap(new byte[1000]));
        replica.setLevel(VersionSupport.SERVICES);
        appendAll("old-", 100, 0, ApplyResult.OK);
        replica.setLevel(VersionSupport.SAFE_DEFAULTS);
        appendAll("large-", 100, 0, large);

        assertThat(replica.answers().changeLifetime(new IdempotencyLifetime(Duration.ofHours(1)), DAY / 2))
                .isFalse();

        assertThat(replica.answers().bytes()).isZero();
        assertThat(replica.rows()).as("the rows of counts and settings").hasSize(4);
    }

    @Test
    void aLongerLifetimeBringsNoForgottenKeyBack() {
        append("forgotten", 0);
        append("known", 1);
        replica.answers().changeLifetime(new IdempotencyLifetime(Duration.ofDays(7)), DAY);
        replica.restart();

        assertThat(append("known", 2 * DAY)).isEqualTo(committed(2));
        assertThat(append("forgotten", 2 * DAY)).isEqualTo(committed(3));
    }

    @Test
    void eachEntryOfAQuietShardDeletesExpiredRows() {
        appendAll("a-", 1000, 0, ApplyResult.OK);
        appendAll("b-", 1000, DAY / 2, ApplyResult.OK);

        for (int second = 0; second < 8; second++) {
            pass(1, 2 * DAY + 1000 * second);
        }

        assertThat(replica.answers().bytes()).isZero();
        assertThat(segmentRows()).isZero();
    }

    @Test
    void anErasureReachesBothFormatsAndDroppedSegmentsAndSparesLaterResults() {
        replica.setLevel(VersionSupport.SERVICES);
        appendAll("old-", 1500, 0, SECRET);
        replica.setLevel(VersionSupport.SAFE_DEFAULTS);
        appendAll("dropped-", 1000, 0, SECRET);
        appendAll("new-", 9000, DAY / 2, SECRET);
        replica.append(keyed("large", ""), DAY, ApplyResult.of(Bytes.utf8("secret".repeat(100))));
        AppendOutcome later = replica.append(keyed("later", ""), DAY + 1, ApplyResult.of(Bytes.utf8("public")));

        assertThat(replica.erase(DAY)).isEqualTo(4);

        String secret = HexFormat.of().formatHex(SECRET.value().toArray());
        assertThat(hexRows().stream().filter(row -> row.contains(secret)).count())
                .isZero();
        assertThat(append("new-0", DAY + 1)).isInstanceOf(Indeterminate.class);
        assertThat(append("later", DAY + 1)).isEqualTo(later);
    }

    @Test
    void aLargeResultLastsAsLongAsItsKey() {
        ApplyResult large = ApplyResult.of(Bytes.wrap(new byte[1000]));
        replica.answers().setLifetime(3 * DAY);
        AppendOutcome first = replica.append(keyed("a", ""), 0, large);

        pass(1, 3 * DAY - 1);
        assertThat(append("a", 3 * DAY - 1)).isEqualTo(first);
        pass(1, 3 * DAY);
        assertThat(replica.rows().values()).doesNotContain(large.value());
    }

    @Test
    void aReaderOfTheStoreFindsARepeatWithinTheShardsLifetime() {
        replica.answers().setLifetime(3 * DAY);
        append("a", 0);
        pass(1, 2 * DAY);
        replica.commit();

        List<LogRecord> records = List.of(keyed("a", ""), keyed("b", ""));

        assertThat(StoredRepeats.among(records, replica.store())).containsExactly(records.getFirst());
    }

    @Test
    void aLifetimeMustBePositive() {
        assertThatIllegalArgumentException().isThrownBy(() -> replica.answers().setLifetime(0));
        assertThat(replica.answers().lifetimeMillis()).isEqualTo(DAY);
    }
}
