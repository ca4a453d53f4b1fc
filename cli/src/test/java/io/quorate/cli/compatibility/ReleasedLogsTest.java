package io.quorate.cli.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.Directory;
import io.quorate.wal.segment.LogCheck;
import io.quorate.wal.segment.SegmentDamagedException;
import io.quorate.wal.segment.SegmentReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the logs of release 0.5, which {@code ProtectionData} wrote, in ways that only the marks of that release reveal. */
class ReleasedLogsTest {
    private static final int SECTOR = 512;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"paxos", "gossip"})
    void aLaterRecordProvesThatALostSectorWasSynced(String engine) throws IOException {
        Path segment = unpackNewestSegment("n1/engines/" + engine);
        byte[] content = Files.readAllBytes(segment);
        // Erase the older kind of marks, in the header and after the last entry.
        Arrays.fill(content, SECTOR, 3 * SECTOR, (byte) 0);
        Arrays.fill(content, (int) check(segment, content).end(), content.length, (byte) 0);
        assertThat(check(segment, content).damage()).isEmpty();

        int lost = (new String(content, ISO_8859_1).indexOf("early".repeat(400)) / SECTOR + 1) * SECTOR;
        Arrays.fill(content, lost, lost + SECTOR, (byte) 0);
        assertThat(check(segment, content).damage()).isPresent();

        Arrays.fill(content, lost, content.length, (byte) 0);
        assertThat(check(segment, content).damage())
                .as("without the later records, it is a torn write")
                .isEmpty();
    }

    @Test
    void theLossOfTheNewestSegmentIsNoticed() throws IOException {
        Path segment = unpackNewestSegment("segments");
        Files.delete(segment);

        assertThatThrownBy(() -> StoredDataTest.append(segment.getParent()))
                .isInstanceOf(SegmentDamagedException.class)
                .hasMessageContaining(segment.getFileName().toString());
    }

    private Path unpackNewestSegment(String source) throws IOException {
        Baselines.unpack("3566c99a", source, directory.resolve("data"));
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".wal"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static SegmentReport check(Path segment, byte[] content) throws IOException {
        Files.write(segment, content);
        List<SegmentReport> reports = new ArrayList<>();
        LogCheck.run(Directory.onDisk(segment.getParent()), reports::add);
        return reports.get(reports.size() - 1);
    }
}
