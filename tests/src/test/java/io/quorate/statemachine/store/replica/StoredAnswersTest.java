package io.quorate.statemachine.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The formats and limits of idempotency keys below feature level 14, with room for four. */
class StoredAnswersTest {
    private static final long TEN_MINUTES = 600_000;
    private static final long DAY = 86_400_000;

    private StateStore store;
    private long lsn;
    private long maxBytes = 512;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory, Optional.empty());
    }

    private StoredAnswers reopen() {
        return new StoredAnswers(store, false, maxBytes, () -> VersionSupport.EMBEDDING);
    }

    /** Applies a record as a replica that has just been opened does, and returns its LSN or the reason for its rejection. */
    private Object append(String key, long now, int resultBytes) {
        StoredAnswers answers = reopen();
        StateBatch batch = new StateBatch();
        answers.begin(batch);
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        LogRecord record = key.isEmpty() ? plain : plain.keyedBy(new IdempotencyKey(key));
        AppendOutcome outcome = answers.admit(record, now).orElseGet(() -> {
            ApplyResult result = ApplyResult.of(Bytes.wrap(new byte[resultBytes]));
            answers.applied(new LogEntry(new Lsn(++lsn), 1, now, record), result);
            return new Committed(new Lsn(lsn), result);
        });
        answers.drain();
        store.write(batch, new Position(new Lsn(lsn), 1, store.position().index() + 1, now));
        return outcome instanceof Committed committed
                ? (Object) committed.lsn().value()
                : ((Rejected) outcome).reason();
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
    void anErasureTakesSeveralStepsAndSparesOnlyLaterResults() {
        maxBytes = 1 << 20;
        for (int key = 0; key < 1500; key++) {
            append("key-" + key, 7, 1);
        }
        append("later", 8, 1);
        StoredAnswers answers = reopen();
        long counted = answers.bytes();
        answers.begin(new StateBatch());

        ResultErasure second = answers.erase(ResultErasure.startingAt(7)).orElseThrow();

        assertThat(HexFormat.of().formatHex(second.encode().toArray()))
                .isEqualTo("fe0100000000000000070000000000000400");
        assertThat(answers.erase(ResultErasure.decode(second.encode()))).isEmpty();
        assertThat(answers.bytes()).isEqualTo(counted);
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        for (String key : List.of("key-0", "key-1499")) {
            assertThat(answers.admit(plain.keyedBy(new IdempotencyKey(key)), 9))
                    .containsInstanceOf(AppendOutcome.Indeterminate.class);
        }
        assertThat(answers.admit(plain.keyedBy(new IdempotencyKey("later")), 9)).containsInstanceOf(Committed.class);
    }

    @Test
    void theRowsStayAsTheyWereWritten() {
        append("a", 7, 1);
        String key = "ca978112ca1bbdcafac231b39a23dc4d";
        assertThat(rows())
                .containsExactly(
                        "616e737765727331=000000000000000000000000000000010000000000000081",
                        "616e7377657273312f6b" + key + "=0000000000000000",
                        "616e7377657273312f730000000000000000=00000000000000070000000000000001" + key
                                + "e3b0c44298fc1c149afbf4c8996fb9240000");
    }

    @Test
    void theWordsOfARefusalCountTowardsTheLimitOnlyInOldLogs() {
        assertThat(countedForRefusal(VersionSupport.OUTCOMES, "no")).isEqualTo(130);
        assertThat(countedForRefusal(VersionSupport.SERVICES, "no")).isEqualTo(192);
        assertThat(countedForRefusal(VersionSupport.SERVICES, "no".repeat(100))).isEqualTo(192);
        assertThat(countedForRefusal(VersionSupport.SERVICES, "no".repeat(1000)))
                .isEqualTo(192);
    }

    /** Also checks that its expiry frees as much. */
    private long countedForRefusal(int level, String words) {
        StoredAnswers answers = new StoredAnswers(store, false, maxBytes, () -> level);
        answers.begin(new StateBatch());
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        answers.applied(
                new LogEntry(new Lsn(1), 1, 0, plain.keyedBy(new IdempotencyKey("a"))), ApplyResult.refusal(words));
        long counted = answers.bytes();
        answers.applied(new LogEntry(new Lsn(2), 1, DAY, plain), ApplyResult.OK);
        assertThat(answers.bytes()).isZero();
        return counted;
    }

    @Test
    void aFullShardRejectsNewKeysRatherThanDropOneWithinTenMinutes() {
        List.of("a", "b", "c", "d").forEach(key -> append(key, 0, 0));
        assertThat(append("e", TEN_MINUTES - 1, 0)).isEqualTo(RejectReason.TOO_MANY_IDEMPOTENCY_KEYS);
        assertThat(append("", TEN_MINUTES - 1, 0)).isEqualTo(5L);
        assertThat(append("a", TEN_MINUTES - 1, 0)).isEqualTo(1L);

        assertThat(reopen().hasDroppedKeys()).isFalse();
        assertThat(append("e", TEN_MINUTES, 1000)).isEqualTo(6L);
        assertThat(reopen().hasDroppedKeys()).isTrue();
        assertThat(append("b", TEN_MINUTES, 0)).isEqualTo(2L);
        assertThat(append("f", TEN_MINUTES, 0))
                .as("results count too")
                .isEqualTo(RejectReason.TOO_MANY_IDEMPOTENCY_KEYS);
    }

    @Test
    void aShardThatHasDroppedAKeyEarlyKnowsItsOldestOneAlsoAfterARestart() {
        int room = 64 * 256;
        int keys = room / 128;
        maxBytes = room;
        IntStream.range(0, keys / 2).forEach(key -> append("k" + key, key, 0));
        assertThat(reopen().oldestMillisIfFull()).isEmpty();

        IntStream.range(keys / 2, keys).forEach(key -> append("k" + key, key, 0));
        append("", TEN_MINUTES, 0);
        assertThat(reopen().bytes()).isLessThan(room);
        assertThat(reopen().oldestMillisIfFull()).hasValue(1);

        append("", DAY + 2, 0);
        assertThat(reopen().oldestMillisIfFull()).isEmpty();
    }

    @Test
    void aKeyIsNewAfterADayAndOutlivesTheRemovalOfItsFirstAnswer() {
        List.of("a", "b", "c").forEach(key -> append(key, 0, 0));
        assertThat(append("c", DAY - 1, 0)).isEqualTo(3L);
        assertThat(append("c", DAY, 0)).isEqualTo(4L);
        append("", DAY, 0);
        assertThat(append("c", DAY, 0)).isEqualTo(4L);

        append("", 2 * DAY, 0);
        assertThat(rows()).singleElement().asString().endsWith("0000000000000000");
    }

    @Test
    void aKeyFollowsTheFenceInARecord() {
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("k"));
        IdempotencyKey key = new IdempotencyKey("a");
        FencingToken token = new FencingToken(new UUID(1, 2), 3, 4);
        LogRecord both = LogRecord.decode(plain.fencedBy(token).keyedBy(key).encoded(), 0);

        assertThat(HexFormat.of().formatHex(plain.keyedBy(key).encoded().toArray()))
                .matches("00000031.{8}010000040{40}ca978112ca1bbdcafac231b39a23dc4d6b");
        assertThat(HexFormat.of().formatHex(both.encoded().toArray()))
                .matches("0000004d.{8}010000050{40}.{56}ca978112ca1bbdcafac231b39a23dc4d6b");
        assertThat(both).isEqualTo(plain.keyedBy(key).fencedBy(token));
        assertThat(both.fence()).contains(token);
        assertThat(both.keyDigest()).contains(key.digest());
        assertThat(both.payload()).isEqualTo(plain.payload());
    }
}
