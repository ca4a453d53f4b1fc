package io.quorate.wal.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShippedState.Copy;
import io.quorate.wal.ship.ShippedState.Range;
import io.quorate.wal.ship.ShippedState.Row;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** What travels is read as it was written, and nothing else is. */
class ShippedFormsTest {
    private static final LogHistory HISTORY = LogHistory.of(new UUID(1, 2)).promoted(new UUID(3, 4), new Lsn(7), true);

    private static Bytes noise(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static ShippedEntries entries(int count, Bytes payload) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new LogEntry(new Lsn(8 + i), 3, 1000 + i, LogRecord.sessionless(EntryKind.USER, payload)));
        }
        return new ShippedEntries(HISTORY, 17, entries, count > 3 ? Set.of(new Lsn(9), new Lsn(10)) : Set.of());
    }

    @Property(tries = 200)
    void entriesAndStatesComeBack(@ForAll @IntRange(min = 0, max = 40) int count, @ForAll long seed) {
        Random random = new Random(seed);
        ShippedEntries entries = entries(count, noise(random, random.nextInt(300)));
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rows.add(new Row(noise(random, random.nextInt(9)), noise(random, random.nextInt(200))));
        }
        Optional<Bytes> end = random.nextBoolean() ? Optional.of(noise(random, 5)) : Optional.empty();
        ShippedState state = new ShippedState(
                new Copy(random.nextLong(), HISTORY, new Lsn(9), 55, 4),
                count,
                random.nextBoolean(),
                rows.size() == 1,
                new Range(1, noise(random, 3), end),
                rows);
        for (Compression compression : Compression.values()) {
            assertThat(ShippedEntries.decode(entries.encode(compression))).isEqualTo(entries);
            assertThat(ShippedState.decode(state.encode(compression))).isEqualTo(state);
        }
    }

    @Test
    void compressionNeverMakesThingsLarger() {
        Bytes noise = noise(new Random(1), 1 << 20);
        Bytes zeros = Bytes.wrap(new byte[10_000]);
        int plain = entries(3, zeros).encode(Compression.NONE).length();
        for (Compression compression : List.of(Compression.LZ4, Compression.ZSTD)) {
            assertThat(entries(1, noise).encode(compression).length())
                    .as("once: noise that repeats does compress")
                    .isEqualTo(entries(1, noise).encode(Compression.NONE).length());
            assertThat(entries(3, zeros).encode(compression).length()).isLessThan(plain / 10);
            assertThat(entries(1, Bytes.EMPTY).encode(compression))
                    .as("too small to be worth it")
                    .isEqualTo(entries(1, Bytes.EMPTY).encode(Compression.NONE));
        }
    }

    /** Never anything but an answer or a named refusal, and no memory for what only claims to be large. */
    @Property(tries = 2000)
    void whatWasCutOrFlippedIsRefusedOrAnotherValue(@ForAll long seed) {
        Random random = new Random(seed);
        Compression compression = Compression.values()[random.nextInt(3)];
        Bytes zeros = Bytes.wrap(new byte[400]);
        ShippedState state = new ShippedState(
                new Copy(5, HISTORY, new Lsn(9), 55, 4),
                0,
                true,
                true,
                new Range(0, Bytes.EMPTY, Optional.empty()),
                List.of(new Row(zeros, zeros)));
        LogRecord record =
                LogRecord.sessionless(EntryKind.SHIPPED, entries(2, zeros).encode(compression));
        List<Bytes> whole = List.of(
                record.payload(),
                state.encode(compression),
                new ShipRequest(new ShardId("s1"), random.nextInt(2), 1, new Lsn(2), record, random.nextBoolean())
                        .encode(),
                new ShipAnswer(Optional.of(RejectReason.GAP), "why", "h:1", new Lsn(2), 3, true, HISTORY).encode());
        List<Function<Bytes, Object>> readers =
                List.of(ShippedEntries::decode, ShippedState::decode, ShipRequest::decode, ShipAnswer::decode);
        int which = random.nextInt(whole.size());
        byte[] broken = whole.get(which)
                .slice(
                        0,
                        random.nextInt(4) > 0
                                ? whole.get(which).length()
                                : random.nextInt(whole.get(which).length()))
                .toArray();
        if (broken.length > 0) {
            broken[random.nextInt(broken.length)] ^= (byte) (1 << random.nextInt(8));
        }
        try {
            assertThat(readers.get(which).apply(Bytes.wrap(broken))).isNotNull();
        } catch (CorruptFormatException refused) {
            assertThat(refused).hasMessageMatching("(?s).{10,}");
        }
    }

    @Test
    void requestsAndAnswersComeBack() {
        LogRecord record =
                LogRecord.sessionless(EntryKind.SHIPPED, entries(2, Bytes.EMPTY).encode(Compression.NONE));
        ShipRequest request = new ShipRequest(new ShardId("s1"), -5, new Lsn(2), record);
        assertThat(ShipRequest.decode(request.encode())).isEqualTo(request);
        assertThat(request.encode().at(0))
                .as("without an epoch, as earlier builds read it")
                .isEqualTo((byte) 1);
        ShipRequest last = new ShipRequest(new ShardId("s1"), 7, -5, new Lsn(2), record, true);
        assertThat(ShipRequest.decode(last.encode())).isEqualTo(last).isNotEqualTo(request);
        for (int flag = 1; flag < 8; flag++) {
            byte[] newer = last.encode().toArray();
            newer[2] |= (byte) (1 << flag);
            assertThatThrownBy(() -> ShipRequest.decode(Bytes.wrap(newer)))
                    .isInstanceOf(CorruptFormatException.class)
                    .hasMessageContaining("flags that are not known here");
        }
        ShipAnswer answer =
                new ShipAnswer(Optional.of(RejectReason.GAP), "why", "host:1", new Lsn(2), -3, false, HISTORY);
        assertThat(ShipAnswer.decode(answer.encode())).isEqualTo(answer);
        ShipAnswer good = new ShipAnswer(Optional.empty(), "", "", new Lsn(2), 3, true, LogHistory.NONE);
        assertThat(ShipAnswer.decode(good.encode())).isEqualTo(good);
        assertThatThrownBy(() -> new ShippedEntries(
                        HISTORY,
                        0,
                        List.of(
                                entries(3, Bytes.EMPTY).entries().get(0),
                                entries(3, Bytes.EMPTY).entries().get(2))))
                .hasMessageContaining("entry 10 where 9 should be");
        LogEntry within = new LogEntry(new Lsn(8), 3, 0, record);
        assertThatThrownBy(() -> new ShippedEntries(HISTORY, 0, List.of(within)))
                .as("it would stop every replica of the standby")
                .hasMessageContaining("no entry of a log");
    }

    @Test
    void outcomesTakeVersionThreeAndArePinned() {
        ShippedEntries plain = entries(1, Bytes.EMPTY);
        ShippedEntries checked = new ShippedEntries(
                HISTORY, 17, plain.entries(), Set.of(), List.of(), List.of(new OutcomeDigest(2, 8, 0x0102030405L)));
        Bytes encoded = checked.encode(Compression.NONE);

        assertThat(ShippedEntries.decode(encoded)).isEqualTo(checked);
        assertThat(HexFormat.of().formatHex(encoded.toArray()))
                .startsWith("03")
                .contains("0000" + "00" + "02" + "0410" + "0000000102030405");
        assertThat(checked.withoutOutcomes().encode(Compression.NONE)).isEqualTo(plain.encode(Compression.NONE));
    }
}
