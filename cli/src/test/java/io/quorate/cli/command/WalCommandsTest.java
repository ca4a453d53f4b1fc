package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class WalCommandsTest {
    private static final LogIdentity IDENTITY =
            new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("orders"), Generation.FIRST);
    private static final LogLimits LIMITS = new LogLimits(4096, Duration.ofDays(1), Duration.ofSeconds(1));

    @TempDir
    private Path path;

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(Directory.onDisk(path), IDENTITY, LIMITS);
    }

    private void write(int entries, long checkpoint) throws IOException {
        try (SegmentedLog log = open()) {
            for (int i = 1; i <= entries; i++) {
                log.append(
                        LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry " + i)), 3, i * 1000, Durability.NONE);
            }
            log.checkpoint(new Lsn(checkpoint));
        }
    }

    /** @return name of the file in which a bit was changed */
    private String damage(int segment, long offset) throws IOException {
        String name = segments().get(segment);
        try (RandomAccessFile file = new RandomAccessFile(path.resolve(name).toFile(), "rw")) {
            file.seek(offset);
            int old = file.read();
            file.seek(offset);
            file.write(old ^ 1);
        }
        return name;
    }

    private List<String> segments() throws IOException {
        return Directory.onDisk(path).names().stream()
                .filter(name -> name.matches("\\d+\\.wal"))
                .toList();
    }

    private CommandRun wal(String command, String... options) {
        String[] args = new String[options.length + 3];
        args[0] = "wal";
        args[1] = command;
        args[2] = path.toString();
        System.arraycopy(options, 0, args, 3, options.length);
        return CommandRun.of(args);
    }

    @Test
    void anIntactLogIsVerifiedShownAndDumped() throws Exception {
        write(200, 0);
        CommandRun verified = wal("verify");
        assertThat(verified.status()).isZero();
        assertThat(verified.out()).contains("200 entries", "all intact");
        JsonNode shown = Json.MAPPER.readTree(wal("inspect", "--json").out());
        assertThat(shown.path("shard").asString()).isEqualTo("orders");
        assertThat(shown.path("segments")).hasSize(segments().size());
        assertThat(shown.path("segments").path(0).path("sealed").asBoolean()).isTrue();
        assertThat(wal("dump", "--from", "120", "--count", "2").out().lines())
                .containsExactly("120\t3\t120000\tUSER\t0/0\tentry 120", "121\t3\t121000\tUSER\t0/0\tentry 121");
        assertThat(wal("dump", "--since", "1970-01-01T00:02:00Z", "--until", "1970-01-01T00:02:01Z")
                        .out())
                .isEqualTo(wal("dump", "--from", "120", "--count", "2").out());
    }

    @Test
    void damageIsNamedAndRepairedOnlyWhenThatIsWanted() throws IOException {
        write(200, 0);
        String name = damage(1, 5000);
        CommandRun verified = wal("verify");
        assertThat(verified.status()).isEqualTo(1);
        assertThat(verified.err()).contains(name, "DAMAGED at offset");
        assertThat(wal("dump").status()).isEqualTo(1);
        CommandRun asked = wal("repair");
        assertThat(asked.status()).isEqualTo(2);
        assertThat(asked.err()).contains("will be lost", "--yes");
        assertThat(wal("verify").status()).isEqualTo(1);

        CommandRun repaired = wal("repair", "--yes");
        assertThat(repaired.status()).isZero();
        assertThat(repaired.out()).contains("what followed is lost", "cut-" + name);
        assertThat(wal("verify").status()).isZero();
        try (SegmentedLog log = open()) {
            long last = log.last().value();
            assertThat(last).isBetween(50L, 150L);
            assertThat(repaired.out()).contains("entries 1 to " + last);
            assertThat(log.append(LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY), 3, 200_000, Durability.SYNC))
                    .isEqualTo(new Lsn(last + 1));
        }
    }

    @Test
    void aMissingNewestFileIsNamedAndGivenUpOnlyWhenThatIsWanted() throws IOException {
        write(200, 0);
        String name = segments().get(segments().size() - 1);
        Files.delete(path.resolve(name));
        CommandRun verified = wal("verify");
        assertThat(verified.status()).isEqualTo(1);
        assertThat(verified.err()).contains(name, "is missing");
        assertThat(wal("repair").err()).contains("will be lost", "--yes");

        assertThat(wal("repair", "--yes").out()).contains("what followed is lost");
        assertThat(wal("verify").status()).isZero();
    }

    @Test
    void whatTheCheckpointCoversIsRepairedWithoutALoss() throws IOException {
        write(200, 150);
        damage(0, 5000);
        CommandRun repaired = wal("repair");
        assertThat(repaired.status()).as(repaired.err()).isZero();
        assertThat(repaired.out()).contains("to 200").contains("nothing was lost");
        try (SegmentedLog log = open()) {
            assertThat(log.first().value()).isBetween(2L, 151L);
            assertThat(log.last()).isEqualTo(new Lsn(200));
        }
    }

    @Test
    void whatIsNoLogIsSaid() {
        CommandRun none = CommandRun.of("wal", "verify", path.resolve("nothing").toString());
        assertThat(none.status()).isEqualTo(6);
        assertThat(none.err()).contains("is no directory");
        assertThat(wal("repair").out()).contains("nothing is damaged");
    }
}
