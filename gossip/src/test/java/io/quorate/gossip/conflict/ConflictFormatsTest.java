package io.quorate.gossip.conflict;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.ExportReader;
import io.quorate.wal.merge.ExportWriter;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** The fixture holds what the first release of each format wrote. A change of a format needs a new version, not a new fixture. */
class ConflictFormatsTest {
    private static final Path FIXTURE = Path.of("src/test/resources/conflict-formats-v1.txt");
    private static final KeyedReplica SAMPLE = sample();

    /** Returns a replica with every command in its log, and every kind of row. */
    private static KeyedReplica sample() {
        KeyedReplica a = new KeyedReplica(1, "lww");
        KeyedReplica b = new KeyedReplica(2, "lww");
        a.write(new Put(utf8("mixed"), utf8("value"), Optional.of(VersionVector.EMPTY)));
        b.write(new UpdateSet(utf8("mixed"), List.of(utf8("x")), List.of(utf8("y"))));
        b.write(new Increment(utf8("counter"), 7));
        a.pull(b);
        a.write(new Delete(utf8("counter")));
        a.write(new Increment(utf8("counter"), -2));
        a.write(new UpdateMap(utf8("map"), Map.of(utf8("f"), utf8("g")), List.of(utf8("h"))));
        a.write(new Keep(utf8("map"), DataType.MAP, a.applied));
        a.write(new Restore(a.get(utf8("mixed")).orElseThrow()));
        return a;
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toArray());
    }

    private static byte[] export() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ExportWriter writer = new ExportWriter(out);
        for (KeyState state : SAMPLE.scan(MergeQuery.View.STORED)) {
            writer.write(state);
        }
        assertThat(writer.finish()).isEqualTo(3);
        return out.toByteArray();
    }

    private static List<KeyState> load(byte[] export) throws IOException {
        ExportReader reader = new ExportReader(new ByteArrayInputStream(export));
        List<KeyState> states = new ArrayList<>();
        for (Optional<KeyState> next = reader.next(); next.isPresent(); next = reader.next()) {
            states.add(next.get());
        }
        return states;
    }

    private static List<MergeQuery> queries() {
        return List.of(
                new MergeQuery.Get(utf8("mixed")),
                new MergeQuery.Scan(utf8("a"), Optional.of(utf8("z")), 2, MergeQuery.View.STORED),
                new MergeQuery.Digest());
    }

    @Test
    void writesRowsAndExportsAreThoseOfTheFixture() throws IOException {
        List<String> lines = new ArrayList<>();
        SAMPLE.log.forEach(logged -> lines.add("write " + hex(logged.write())));
        SAMPLE.rows().forEach((key, value) -> lines.add(("row " + hex(key) + " " + hex(value)).strip()));
        lines.add("export " + HexFormat.of().formatHex(export()));
        lines.add("digest " + Long.toHexString(SAMPLE.summary().digest()));
        assertThat(lines).isEqualTo(Files.readAllLines(FIXTURE));
        assertThat(load(export())).isEqualTo(SAMPLE.scan(MergeQuery.View.STORED));
    }

    @Test
    void theHeaderHasVersionTwoUntilAnotherTypeThanValuesIsWritten() {
        KeyedReplica replica = new KeyedReplica(1, "lww");
        replica.write(new Put(utf8("plain"), utf8("value"), Optional.empty()));
        replica.restart();
        replica.write(new Delete(utf8("plain")));
        assertThat(hex(replica.rows().get(Rows.HEADER))).isEqualTo("51474b5302018bcfe56800000100");

        replica.write(new UpdateSet(utf8("set"), List.of(utf8("x")), List.of()));
        replica.restart();
        replica.write(new Delete(utf8("plain")));
        assertThat(hex(replica.rows().get(Rows.HEADER))).isEqualTo("51474b5301018bcfe56800000300");
    }

    @Test
    void everyTruncationAndEveryChangedByteOfAnExportIsRefused() throws IOException {
        byte[] export = export();
        for (int i = 0; i < export.length; i++) {
            byte[] cut = Arrays.copyOf(export, i);
            byte[] changed = export.clone();
            changed[i] ^= (byte) (1 << i % 8);
            assertThatThrownBy(() -> load(cut)).hasMessageContaining("the export is truncated at byte " + i);
            assertThatThrownBy(() -> load(changed))
                    .isInstanceOf(CorruptFormatException.class)
                    .hasMessageContaining("export");
        }
        assertThatThrownBy(() -> load(Arrays.copyOf(export, export.length + 1))).hasMessageContaining("follow its end");
    }

    @Test
    void commandsQueriesAndResultsSurviveTheirEncoding() {
        for (KeyedReplica.Logged logged : SAMPLE.log) {
            MergeCommand command = Effect.decode(logged.write()).command();
            assertThat(MergeCommand.decode(command.encode())).isEqualTo(command);
        }
        for (MergeQuery query : queries()) {
            MergeRead read = new MergeRead(SAMPLE.applied, query);
            assertThat(MergeRead.decode(read.encode())).isEqualTo(read);
            assertThat(MergeResult.decode(SAMPLE.query(query).encode())).isEqualTo(SAMPLE.query(query));
        }
        MergeResult written = new MergeResult.Written(SAMPLE.origin);
        assertThat(MergeResult.decode(written.encode())).isEqualTo(written);
    }

    @Property(tries = 100)
    void garbledBytesAreDecodedOrRefusedAsCorrupt(@ForAll long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        SAMPLE.log.forEach(logged -> decodeGarbled(logged.write(), Effect::decode, random));
        SAMPLE.rows().values().forEach(row -> decodeGarbled(row, KeyRecord::decode, random));
        for (MergeQuery query : queries()) {
            decodeGarbled(new MergeRead(SAMPLE.applied, query).encode(), MergeRead::decode, random);
            decodeGarbled(SAMPLE.query(query).encode(), MergeResult::decode, random);
        }
    }

    @Property(tries = 100)
    void aGarbledCommandIsRefusedOrCanBeAppliedAndRead(@ForAll long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        KeyedReplica replica = new KeyedReplica(3, "siblings");
        replica.pull(SAMPLE);
        for (KeyedReplica.Logged logged : SAMPLE.log) {
            Bytes command = garble(Effect.decode(logged.write()).command().encode(), random);
            Dot dot = new Dot(replica.origin, replica.applied.get(replica.origin) + 1);
            try {
                Bytes write = replica.state.prepare(replica.store, command, dot, replica.applied, replica.nowMillis);
                replica.apply(new KeyedReplica.Logged(dot, replica.applied, write));
            } catch (WriteRefusedException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
        assertThat(replica.scan(MergeQuery.View.ALL))
                .hasSize((int) replica.summary().keys());
    }

    private static void decodeGarbled(Bytes valid, Function<Bytes, Object> decoder, RandomGenerator random) {
        try {
            assertThat(decoder.apply(garble(valid, random))).isNotNull();
        } catch (CorruptFormatException e) {
            assertThat(e.getMessage()).containsPattern("byte \\d+|bytes after its end|unknown version");
        }
    }

    private static Bytes garble(Bytes valid, RandomGenerator random) {
        int length = random.nextInt(4) == 0 ? random.nextInt(valid.length() + 4) : valid.length();
        byte[] bytes = Arrays.copyOf(valid.toArray(), length);
        for (int i = random.nextInt(3); i >= 0 && length > 0; i--) {
            bytes[random.nextInt(length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
        }
        return Bytes.wrap(bytes);
    }
}
