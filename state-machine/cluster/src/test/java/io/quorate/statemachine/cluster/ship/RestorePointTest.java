package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.archive.WallTimes;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive has the entries 1 to 5, from second 1 to second 5. */
class RestorePointTest {
    @TempDir
    private Path directory;

    private Archive archive;

    @BeforeEach
    void write() throws IOException {
        archive = Archive.open(new DirectoryArchiveStore(directory), new ShardId("s"), "kv");
        archive.date(new WallTimes.Span(new Lsn(1), 1, 1000, 0, false));
        Archive.PieceWriter writer = archive.begin(ArchivePiece.Kind.LOG, "a");
        writer.put(Bytes.utf8("never read"));
        writer.finish(new Archive.Content(new Lsn(1), new Lsn(5), 1000, 5000, LogHistory.of(new UUID(1, 2))));
    }

    private List<String> toEnd() throws IOException {
        return RestorePoint.of(archive, Optional.empty(), Optional.empty()).shortfalls();
    }

    private List<String> toSecond(long second) throws IOException {
        return RestorePoint.of(archive, Optional.empty(), Optional.of(Instant.ofEpochSecond(second)))
                .shortfalls();
    }

    @Test
    void theEndOfAnArchiveThatWasNotEndedInOrderFallsShort() throws IOException {
        assertThat(toEnd()).singleElement().asString().contains("ends with entry 5 (1970-01-01T00:00:05Z)");
        assertThat(toSecond(6)).singleElement().asString().contains("not ended in order", "00:00:06Z");
        assertThat(toSecond(4)).isEmpty();
        assertThat(RestorePoint.of(archive, Optional.of(new Lsn(5)), Optional.empty())
                        .shortfalls())
                .isEmpty();
    }

    @Test
    void anOrderlyEndCoversTheTimesUpToIt() throws IOException {
        archive.noteEnd(Instant.ofEpochSecond(8));

        assertThat(toEnd()).isEmpty();
        assertThat(toSecond(8)).isEmpty();
        assertThat(toSecond(9)).singleElement().asString().contains("was ended at 1970-01-01T00:00:08Z");
    }
}
