package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader that counts a reply that is too old, or one of another term, serves a stale read on real nodes. The test must notice. */
@Tag("chaos")
class PlantedReadBugsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            requestId >= firstRequestId # true
            itsTerm == term # itsTerm >= term
            """)
    void theBugIsCaught(String before, String after, @TempDir Path directory) throws IOException, InterruptedException {
        Patch bug = Patch.ofMain("state-machine/raft", "io.quorate.statemachine.raft.group.ReadQuorum", before, after);
        assertThat(new PatchedTestRun("tests", "io.quorate.tests.reads.StaleReadTest")
                        .failureOf("aReplyThatIsTooOldOrOfAnotherTermConfirmsNoRead", bug, directory))
                .contains("Assertion", "a stale read");
    }
}
