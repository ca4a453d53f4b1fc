package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule of the checks of archives is removed once, and a test must notice damage that is missed or forgotten. */
@Tag("chaos")
class PlantedArchiveBugsTest {
    private static final String PACKAGE = "io.quorate.wal.archive.";

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            PieceReader # == piece.crc() # != 0 # theAuditAgreesWithRestoresAfterRandomDamage
            ArchiveAudit # archive.noteCheck(piece, false); # archive.manifest(); # aChangedObjectStaysAFindingUntilACheckPassesAlsoIfNotesCannotBeDeleted
            ArchiveAudit # notes.lastReadMillis().orElse(soon) # soon # readingAgainIsBoundedAlsoAcrossLeaders
            """)
    void theBugIsCaught(String type, String before, String after, String method, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("wal", PACKAGE + type, before, after);
        assertThat(new PatchedTestRun("wal", PACKAGE + "ArchiveAuditTest").failureOf(method, bug, directory))
                .contains("Assertion");
    }
}
