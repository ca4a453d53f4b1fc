package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rows of a replica's transition table are weakened one at a time, and the search of all event sequences must name the fault. */
@Tag("chaos")
class PlantedReplicaStateBugsTest {
    private static final String MODULE = "state-machine/shard";
    private static final String TABLE = "io.quorate.statemachine.shard.lifecycle.ReplicaState";

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            Stage.PRELOADING) && closed # Stage.PRELOADING) # REMOVE is allowed despite IN_USE
            OPEN -> isStored() && closed # OPEN -> isStored() # OPEN is allowed despite IN_USE
            has(Mark.LEAVING) || has # has # is allowed despite SET_ASIDE
            in(Run.OPENING).without(Mark.RELEASING) # in(Run.OPENING) # a proof outlives an opening
            WAKE -> run == Run.IDLE # WAKE -> isStored() && !isBusy() # it serves without having been opened
            """)
    void theBugIsCaught(String before, String after, String fault, @TempDir Path directory)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain(MODULE, TABLE, before, after);

        assertThat(new PatchedTestRun(MODULE, TABLE + "Test")
                        .failureOf("noSequenceOfEventsBreaksAnInvariantOrLeadsToADeadEnd", bug, directory))
                .contains(fault);
    }
}
