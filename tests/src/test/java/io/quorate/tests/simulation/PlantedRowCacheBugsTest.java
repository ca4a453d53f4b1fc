package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case lets the row cache miss one kind of change, and expects the test of that kind to read a wrong row. */
@Tag("chaos")
class PlantedRowCacheBugsTest {
    private static final String MODULE = "state-machine/store";
    private static final String PACKAGE = "io.quorate.statemachine.rocksdb.";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{3}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            RowStripe # return; } remove(slot); # return; } return; # writesAndSmallRefusals
            RowStripe # stamp >>> 1 <= newest # true # writesAndSmallRefusals
            PointReads # latestSequence + 1 # latestSequence # writesAndSmallRefusals
            RowStripe # isCurrent.test(sequence) # true # writesAndSmallRefusals
            StagedParts # store.writePart(ranges, part, encoded) # store.writePart(ranges, new StateBatch(), encoded) # spills
            StagedParts # writePart(DeletedRanges.NONE, restored, # writePart(DeletedRanges.NONE, new StateBatch(), # refusedSpills
            StagedParts # writePart(DeletedRanges.NONE, restored, # writePart(DeletedRanges.NONE, new StateBatch(), # failedSpills
            PointReads # if (!ranges.all().isEmpty()) # if (false) # deletedRanges
            PointReads # change(cache.get(), changes, next); # if (changes.size() < 100 || changes.values().stream() \
            .anyMatch(Optional::isPresent)) change(cache.get(), changes, next); # trims
            PointReads # cache.map(RowCache::newOwner).orElse(0L) # db.getName().hashCode() # installedCheckpoints
            PointReads # cache.map(RowCache::newOwner).orElse(0L) # db.getName().hashCode() # restores
            PointReads # cache.map(RowCache::newOwner).orElse(0L) # db.getName().hashCode() # sleepingStores
            PointReads # cache.map(RowCache::newOwner).orElse(0L) # db.getName().hashCode() # reusedNames
            """)
    void theModelCatchesTheBug(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf("RowCacheModelTest", method, type, before, after)).contains(" reads key-");
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            PointReads # return !writing && # return # aReaderThatIsOvertakenByAWriteDoesNotCacheItsRow
            PointReads # > MAX_RANGES) { takeNewOwner(); # > MAX_RANGES) { # aDeletedRangeHidesOnlyItsOwnRowsHoweverManyRangesFollow
            StoreDatabase # points.afterFailedWrite(); # points.afterWrite(points.latestSequence()); # theRowsOfAFailedWriteAreNeverRead
            """)
    void aTestOfOneRaceCatchesTheBug(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf("PointReadsTest", method, type, before, after)).contains("Assertion");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            StoreDatabase # answers.afterWrite(changes.changes(Keyspace.SYSTEM)); # ;
            AnswerFilter # unscanned = rest; # unscanned = Optional.empty();
            """)
    void aFilterThatMissesAnIdempotencyKeyIsCaught(String type, String before, String after)
            throws IOException, InterruptedException {
        String method = "noStoredKeyIsMissedWhileTheFilterIsBuiltGrowsAndIsBuiltAgain";
        assertThat(failureOf("AnswerFilterTest", method, type, before, after)).contains("Assertion");
    }

    private String failureOf(String test, String method, String type, String before, String after)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain(MODULE, PACKAGE + type, before, after);
        return new PatchedTestRun(MODULE, PACKAGE + test).failureOf(method, bug, directory);
    }
}
