package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case plants a bug in the storage of idempotency keys, and expects a test to fail. */
@Tag("chaos")
class PlantedAnswerBugsTest {
    private static final String MODULE = "state-machine/store";
    private static final String PACKAGE = "io.quorate.statemachine.";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            StoredAnswers # timeMillis() < expiredAge(nowMillis) # timeMillis() <= expiredAge(nowMillis)
            StoredAnswers # first = serial.find(key.get()); # ;
            StoredAnswers # results.dropOldest(nowMillis - age); # results.dropOldest(nowMillis - age / 2);
            SegmentedAnswers # live.getFirst().lastMillis() # live.getFirst().firstMillis()
            SegmentedAnswers # segment >= firstLive(); # segment > firstLive();
            SegmentedAnswers # sweptMillis = in.u64(); # sweptMillis = in.u64() + Integer.MAX_VALUE;
            """)
    void theModelCatchesTheBug(String type, String before, String after) throws IOException, InterruptedException {
        String method = "answersMatchAMapAndRowsDoNotDependOnBatches";
        assertCaught("store.replica.AnswerModelTest", method, "store.replica." + type, before, after);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            SegmentedAnswers # segment >= oldest && # segment >= firstLive() && \
            # anErasureReachesBothFormatsAndDroppedSegmentsAndSparesLaterResults
            SegmentedAnswers # nowMillis - sweptMillis >= SWEEP_MILLIS # false # eachEntryOfAQuietShardDeletesExpiredRows
            StoredAnswers # if (limited) { serial.makeRoom # if (true) { serial.makeRoom \
            # aFullShardTakesKeysAfterItsUpgradeAndKeepsTheOldOnesUntilTheyExpire
            """)
    void aTestOfOneRuleCatchesTheBug(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertCaught("store.replica.SegmentedAnswersTest", method, "store.replica." + type, before, after);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            StoreDatabase # answers.afterWrite(batch.changes(Keyspace.SYSTEM)); # ;
            AnswerSegmentFilter # unscanned = more ? # unscanned = false ?
            AnswerSegmentFilter # mayHave |= # mayHave =
            """)
    void aFilterThatMissesAKeyIsCaught(String type, String before, String after)
            throws IOException, InterruptedException {
        String method = "noStoredKeyIsMissedWhileTheFilterIsBuiltGrowsAndIsBuiltAgain";
        assertCaught("rocksdb.AnswerFilterTest", method, "rocksdb." + type, before, after);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            KeyLayout # ANSWER_SEGMENTS = 0x50; # ANSWER_SEGMENTS = 0x31; # mergingNewRowsLeavesTheTablesOfAnOlderSegmentAlone
            KeyLayout # && bound.equals(AnswerKeys.SEGMENTS) # && false # scansSeeOneOrderedKeyspaceWithoutThePosition
            RocksDbView # if (wanted[0]) # if (true) # scansSeeOneOrderedKeyspaceWithoutThePosition
            """)
    void aWrongLayoutIsCaught(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertCaught("rocksdb.AnswerLayoutTest", method, "rocksdb." + type, before, after);
    }

    private void assertCaught(String test, String method, String type, String before, String after)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain(MODULE, PACKAGE + type, before, after);
        assertThat(new PatchedTestRun(MODULE, PACKAGE + test).failureOf(method, bug, directory))
                .contains("Assertion");
    }
}
