package io.quorate.wal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the stored names of version 1. */
class ArchiveNotesTest {
    private static final String ENDED = "archive1.ended.60.1798761600000";
    private static final String DAMAGED = "archive1.damaged.log.0000000000000000001-affa68ea7e1bba77.v1";
    private static final String LOST = "archive1.lost.41";
    private static final String READ = "archive1.read.1798761605000";
    private static final ArchivePiece PIECE = new ArchivePiece(
            ArchivePiece.Kind.LOG,
            new Lsn(1),
            new Lsn(5),
            0,
            0,
            0,
            0,
            "log/0000000000000000001-affa68ea7e1bba77.v1",
            1);

    @Test
    void notesAreWrittenInVersionOne() {
        assertThat(ArchiveNotes.ended(new Lsn(60), Instant.parse("2027-01-01T00:00:00Z")))
                .isEqualTo(ENDED);
        assertThat(ArchiveNotes.damaged(PIECE)).isEqualTo(DAMAGED);
        assertThat(ArchiveNotes.lost(new Lsn(41))).isEqualTo(LOST);
    }

    @Test
    void notesOfVersionOneAreReadAndOthersIgnored() {
        ArchiveNotes notes = new ArchiveNotes(List.of(
                ENDED,
                DAMAGED,
                LOST,
                READ,
                "archive2.lost.7",
                "archive1.lost.x",
                "archive1.origin.10",
                "archive1.origin.9"));

        assertThat(notes.isDamaged(PIECE)).isTrue();
        assertThat(notes.newestOrigin()).isEqualTo(10);
        assertThat(notes.lostEntries()).containsExactly(41L);
        assertThat(notes.lastReadMillis()).contains(1_798_761_605_000L);
    }
}
