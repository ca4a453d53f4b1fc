package io.quorate.wal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class LogRecordTest {
    @Provide
    Arbitrary<LogRecord> records() {
        return Logs.records();
    }

    @Provide
    Arbitrary<Bytes> bytes() {
        return Logs.bytes(100);
    }

    @Property
    void readsBackWhatItWroteAtAnyOffset(
            @ForAll("records") LogRecord record, @ForAll("bytes") Bytes before, @ForAll("bytes") Bytes after) {
        Bytes stored = Logs.embed(before, record.encoded(), after);
        LogRecord found = LogRecord.decode(stored, before.length());
        assertThat(found).isEqualTo(record).hasSameHashCodeAs(record);
        assertThat(found.kind()).isEqualTo(record.kind());
        assertThat(found.writer()).isEqualTo(record.writer());
        assertThat(found.sequence()).isEqualTo(record.sequence());
        assertThat(found.lowWater()).isEqualTo(record.lowWater());
        assertThat(found.payload()).isEqualTo(record.payload());
        assertThat(found.checksum()).isEqualTo(record.checksum());
        assertThat(found.length())
                .isEqualTo(LogRecord.HEADER_BYTES + record.payload().length());
    }

    @Property(tries = 200)
    void detectsEveryFlippedBit(@ForAll("records") LogRecord record, @ForAll("bytes") Bytes after) {
        for (int bit = 0; bit < record.length() * 8; bit++) {
            Bytes damaged = Logs.embed(Bytes.EMPTY, Logs.flip(record.encoded(), bit), after);
            assertThatExceptionOfType(CorruptFormatException.class)
                    .as("bit %d", bit)
                    .isThrownBy(() -> LogRecord.decode(damaged, 0))
                    .withMessageContaining("record at byte 0");
        }
    }

    @Property(tries = 200)
    void refusesEveryTruncation(@ForAll("records") LogRecord record, @ForAll("bytes") Bytes before) {
        Bytes stored = Logs.embed(before, record.encoded(), Bytes.EMPTY);
        for (int length = before.length(); length < stored.length(); length++) {
            Bytes cut = stored.slice(0, length);
            assertThatExceptionOfType(CorruptFormatException.class)
                    .isThrownBy(() -> LogRecord.decode(cut, before.length()))
                    .withMessageContaining("record at byte " + before.length());
        }
    }

    @Property
    void answersRandomBytesWithCorruptFormatOnly(@ForAll @Size(max = 200) byte[] bytes) {
        assertThatExceptionOfType(CorruptFormatException.class)
                .isThrownBy(() -> LogRecord.decode(Bytes.wrap(bytes), 0));
    }

    /** As a newer version or another program would write it: any header, but the checksum is right. */
    @Property
    void decodesAnyHeaderWithARightChecksumToItselfOrRefusesIt(
            @ForAll("records") LogRecord record, @ForAll @IntRange(min = 8, max = 31) int at, @ForAll byte value) {
        assertDecodedToItselfOrRefused(record, at, value);
    }

    /** A flag makes the first bytes of the payload a condition, which random bytes seldom try. */
    @Property(tries = 200)
    void decodesAnyFlagsToItselfOrRefusesThem(@ForAll("bytes") Bytes payload, @ForAll @IntRange(max = 128) int flags) {
        assertDecodedToItselfOrRefused(LogRecord.sessionless(EntryKind.USER, payload), 11, (byte) flags);
    }

    private static void assertDecodedToItselfOrRefused(LogRecord record, int at, byte value) {
        byte[] forged = record.encoded().toArray();
        forged[at] = value;
        ByteBuffer.wrap(forged).putInt(4, Bytes.wrap(forged).crc32c(8, forged.length - 8));
        try {
            LogRecord found = LogRecord.decode(Bytes.wrap(forged), 0);
            assertThat(found.encoded()).isEqualTo(Bytes.wrap(forged));
            WriterId writer = new WriterId(found.writer());
            LogRecord plain = LogRecord.of(found.kind(), writer, found.sequence(), found.lowWater(), found.payload());
            LogRecord rebuilt = found.fence()
                    .map(plain::fencedBy)
                    .or(() -> found.timer().map(plain::firedBy))
                    .orElse(plain);
            assertThat(found.keyDigest()
                            .map(rebuilt::withKeyDigest)
                            .orElse(rebuilt)
                            .tracedBy(found.trace()))
                    .isEqualTo(found.calledBy(Optional.empty()));
        } catch (CorruptFormatException expected) {
            assertThat(expected).hasMessageContaining("record");
        }
    }

    @Test
    void aCallerKeepsTheConditionsAndThePayload() {
        FencingToken token = new FencingToken(new UUID(1, 2), 3, 4);
        IdempotencyKey key = new IdempotencyKey("a");
        LogRecord plain = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x"));
        LogRecord named = LogRecord.decode(
                plain.fencedBy(token).keyedBy(key).forwardedFor("é".repeat(200)).encoded(), 0);

        assertThat(named.caller()).contains("é".repeat(200));
        assertThat(named.directCaller()).isEmpty();
        assertThat(named.calledBy(Optional.of("ann")).directCaller()).contains("ann");
        assertThat(named.fence()).contains(token);
        assertThat(named.keyDigest()).contains(key.digest());
        assertThat(named.payload()).isEqualTo(plain.payload());
        assertThat(plain.calledBy(Optional.of("ann")).isConditional()).isFalse();
        assertThat(plain.firedBy(Bytes.wrap(new byte[16]))
                        .calledBy(Optional.of("ann"))
                        .caller())
                .isEmpty();
    }

    @Test
    void predecessorsSurviveConditionsAndCallersAndAreLeftOutBelowLevel14() {
        LogRecord plain = LogRecord.of(EntryKind.USER, new WriterId(5), 9, 2, Bytes.utf8("x"));
        LogRecord ordered = LogRecord.after(new long[] {8, 3}, new WriterId(5), 9, 2, Bytes.utf8("x"));
        IdempotencyKey key = new IdempotencyKey("a");
        LogRecord named = LogRecord.decode(
                ordered.keyedBy(key).calledBy(Optional.of("ann")).encoded(), 0);

        assertThat(HexFormat.of().formatHex(ordered.encoded().toArray(), 10, ordered.length()))
                .isEqualTo("0020" + "00000007" + "0000000000000005" + "0000000000000009" + "0002" + "00000001"
                        + "00000006" + "78");
        assertThat(named.predecessors()).containsExactly(8, 3);
        assertThat(named.payload()).isEqualTo(plain.payload());
        assertThat(named.forLevel(14)).isEqualTo(named);
        assertThat(named.forLevel(13)).isEqualTo(plain.keyedBy(key).calledBy(Optional.of("ann")));
        assertThat(named.forLevel(12)).isEqualTo(plain.keyedBy(key));
        assertRefused(11, 32, "too short for flags 32");
    }

    @Test
    void refusesUnknownVersionsFlagsAndKindsByName() {
        assertRefused(11, 8, "too short for flags 8");
        assertRefused(11, 16, "flags 16");
        assertRefused(8, 2, "version 2");
        assertRefused(10, 1, "flags 256");
        assertRefused(11, 3, "flags 3");
        assertRefused(9, EntryKind.values().length, "unknown kind " + EntryKind.values().length);
        assertRefused(9, 0xff, "unknown kind 255");
    }

    private static void assertRefused(int at, int value, String message) {
        byte[] forged =
                LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x")).encoded().toArray();
        forged[at] = (byte) value;
        ByteBuffer.wrap(forged).putInt(4, Bytes.wrap(forged).crc32c(8, forged.length - 8));
        assertThatExceptionOfType(CorruptFormatException.class)
                .isThrownBy(() -> LogRecord.decode(Bytes.wrap(forged), 0))
                .withMessageContaining(message);
    }

    @Test
    void refusesNumbersThatDoNotGoTogether() {
        assertNoRecord(0, 1, 0);
        assertNoRecord(1, 0, 0);
        assertNoRecord(1, 1, 1);
        assertNoRecord(1, 1, 2);
        assertNoRecord(1, 5, -1);
        assertNoRecord(1, -5, -6);
        assertNoRecord(1, Long.MAX_VALUE, Long.MIN_VALUE);
        assertNoRecord(1, 1L + Integer.MAX_VALUE, 0);
        assertThat(LogRecord.of(EntryKind.USER, new WriterId(1), Integer.MAX_VALUE, 0, Bytes.EMPTY)
                        .lowWater())
                .isZero();
        assertThat(LogRecord.of(EntryKind.USER, new WriterId(1), Long.MAX_VALUE, Long.MAX_VALUE - 1, Bytes.EMPTY)
                        .lowWater())
                .isEqualTo(Long.MAX_VALUE - 1);
    }

    private static void assertNoRecord(long writer, long sequence, long lowWater) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LogRecord.of(EntryKind.USER, new WriterId(writer), sequence, lowWater, Bytes.EMPTY))
                .withMessageContaining("do not go together");
    }

    @Test
    void refusesAPayloadAboveTheLimitOfTheFormat() {
        Bytes largest = Bytes.wrap(new byte[LogRecord.MAX_BYTES - LogRecord.HEADER_BYTES]);
        assertThat(LogRecord.sessionless(EntryKind.USER, largest).length()).isEqualTo(LogRecord.MAX_BYTES);
        Bytes larger = Bytes.wrap(new byte[LogRecord.MAX_BYTES - LogRecord.HEADER_BYTES + 1]);
        assertThatIllegalArgumentException().isThrownBy(() -> LogRecord.sessionless(EntryKind.USER, larger));
    }

    /** Codes are on disk: this list only grows. */
    @Test
    void keepsTheCodesOfItsKinds() {
        assertThat(EntryKind.values())
                .extracting(EntryKind::name, EntryKind::code)
                .startsWith(
                        tuple("USER", 0),
                        tuple("SESSION_OPEN", 1),
                        tuple("SESSION_CLOSE", 2),
                        tuple("SESSION_TOUCH", 3));
        for (EntryKind kind : EntryKind.values()) {
            assertThat(EntryKind.ofCode(kind.code())).isEqualTo(kind);
        }
    }

    /** Written by hand from the picture in {@link LogRecord}, the checksum by another program: what is on disks must stay readable. */
    @Test
    void keepsItsFormToTheByte() {
        Bytes stored = Bytes.wrap(HexFormat.of()
                .parseHex(
                        "00000023" // length
                                + "10f9b159" // CRC32C of what follows
                                + "01" // version
                                + "02" // kind
                                + "0000" // flags
                                + "21222324" // window
                                + "0102030405060708" // writer
                                + "1112131415161718" // sequence
                                + "656e64")); // payload
        long sequence = 0x1112131415161718L;
        LogRecord record = LogRecord.of(
                EntryKind.SESSION_CLOSE,
                new WriterId(0x0102030405060708L),
                sequence,
                sequence - 0x21222324,
                Bytes.utf8("end"));
        assertThat(record.encoded()).isEqualTo(stored);
        assertThat(LogRecord.decode(stored, 0)).isEqualTo(record);
    }
}
