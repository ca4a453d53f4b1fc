package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case breaks one rule of the row cache or of its write-back, and expects the test of that rule to fail. */
@Tag("chaos")
class PlantedRowCacheBugsTest {
    private static final String MODULE = "state-machine/store";
    private static final String PACKAGE = "io.quorate.statemachine.rocksdb.";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{3}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            RowStripe # if (value.isEmpty()) { replace(slot, write.sequence()); # if (value.isEmpty()) { # writesAndSmallRefusals
            RowStripe # row.from() <= sequence && isValid # isValid # writesAndSmallRefusals
            RowWrites # long next = latestSequence + 1 # long next = latestSequence # writesAndSmallRefusals
            RowStripe # isCurrent.test(sequence) # true # writesAndSmallRefusals
            StagedParts # store.writePart(ranges, part, encoded) # store.writePart(ranges, new StateBatch(), encoded) # spills
            StagedParts # writePart(DeletedRanges.NONE, restored, # writePart(DeletedRanges.NONE, new StateBatch(), # refusedSpills
            StagedParts # writePart(DeletedRanges.NONE, restored, # writePart(DeletedRanges.NONE, new StateBatch(), # failedSpills
            RowWrites # if (!ranges.isEmpty()) # if (false) # deletedRanges
            RowWrites # if (cache.isEmpty() || !readByKey) # if (cache.isEmpty() || !readByKey || changes.size() >= 100 \
            && changes.values().stream().noneMatch(Optional::isPresent)) # trims
            RowCache # owners.incrementAndGet() # Math.min(2, owners.incrementAndGet()) # installedCheckpoints
            RowCache # owners.incrementAndGet() # Math.min(2, owners.incrementAndGet()) # restores
            RowCache # owners.incrementAndGet() # Math.min(2, owners.incrementAndGet()) # sleepingStores
            RowCache # owners.incrementAndGet() # Math.min(2, owners.incrementAndGet()) # reusedNames
            """)
    void theModelCatchesAnOutdatedRow(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf("RowCacheModelTest", method, type, before, after)).contains(" reads ");
    }

    @ParameterizedTest(name = "{3}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            RowStripe # && isNeeded(old, owner, write.sequence()) # && false # viewsThatStayOpen
            RowStripe # if (!rows.isPinned(row)) # if (true) # viewsThatStayOpen
            RowStripe # && !rows.isPinned(rowIn(slot)) # && true # viewsThatStayOpen
            RowWrites # && !owner.hasViewIn(0, deferredUntil) # && true # viewsThatStayOpen
            RowStripe # owner.hasViewIn(row.from(), sequence) ? # false ? # viewsThatStayOpen
            RowSegments # boolean pinned = isPinned(row); # boolean pinned = row.until() == CachedRow.DIRTY; # viewsThatStayOpen
            RowSegments # if (!isPinned(row)) # if (row.until() != CachedRow.DIRTY) # viewsThatStayOpen
            RowWrites # deferredUntil = sequence; # deferredUntil = 0; # viewsThatStayOpen
            RocksDbView # database.points().deferred(key, sequence).orElse(stored) # stored # viewsThatStayOpen
            RocksDbView # checked(visitor, cursor.sequence()) # checked(visitor, database.rows().latestSequence()) # viewsThatStayOpen
            PointReads # keyspace == Keyspace.USER ? deferred(key, sequence) # false ? deferred(key, sequence) # viewsThatStayOpen
            DirtyRows # : ranges.all() # : DeletedRanges.NONE.all() # rangesOverDirtyRows
            RowStripe # && isValid(old, owner, key) && # && # rangesOverDirtyRows
            RowOwner # hideBefore(sequence); # deletions = new Deletions(floor(), List.of()); # rangesOverDirtyRows
            RocksDbStateStore # writeBack.suspend(); database.flush(true); # database.flush(true); # sleepingStores
            RocksDbStateStore # writeDirtyRows(); pace.update(this); # pace.update(this); # installedCheckpoints
            """)
    void theModelCatchesALostDeferredRow(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf("RowCacheModelTest", method, type, before, after)).contains(" reads ");
    }

    @ParameterizedTest(name = "{3}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            RowWrites # if (dirtyBytes() > 0) { snapshots.lock(); } # ; # aSnapshotDuringAWriteNeverMissesADirtyRow
            CommittedReads # rows.isReliable(sequence) # true # aReadWithoutASnapshotDuringAWriteNeverMissesADirtyRow
            ParallelReads # database.rows().isReliable(sequence) # true # aReadWithoutASnapshotDuringAWriteNeverMissesADirtyRow
            RowWrites # snapshots.lock(); try { latestSequence = sequence; # dirty.orElseThrow().written(rows, sequence); \
            snapshots.lock(); try { latestSequence = sequence; # aSnapshotThatAWriteBackOvertakesKeepsItsDirtyRows
            WriteBack # return RowWrites.WRITE_THROUGH; # ; # aCheckpointHasTheRowsThatAreWrittenWhileItWaits
            RowWrites # rescue(write); # ; # aFailedWriteLeavesTheDirtyRowsToTheReaders
            RowWrites # new Rescued(changedSequence, # new Rescued(0, # aFailedWriteLeavesOlderSnapshotsAsTheyWere
            RowWrites # && rescued.isEmpty() # && true # aReadThatAFailedWriteHasOvertakenIsRepeated
            RowWrites # refuse(new RocksDBException("an earlier write has failed")); # ; # theFirstDeferredRowsOfAFailedWriteAreNeverRead
            StoreDatabase # rows.refuse(new RocksDBException("changed rows could not be written")); # ; \
            # aFailedWriteBackLeavesTheRowsToTheReadersAndMakesNoCheckpoint
            RowOwner # Math.max(next, floor()) # next # aLaterRangeDoesNotUncoverTheRowsOfAFailedWrite
            RowStripe # if (isLatest(rowIn(slot), owner, key)) # if (false) # anOfferedRowDoesNotReplaceADirtyOne
            ParallelReads # if (found[i] != null) { # if (found[i] == null) { database.points().offer(missed.get(i), Bytes.EMPTY, sequence); } \
            else { # aKeyThatAFetchHasLeftOutIsStillFound
            DirtyBudget # Math.min(maxRowBytes, spareDiskBytes / FREE_DISK_PER_BYTE) # maxRowBytes # aDiskWithoutSpareRoomDefersNothing
            """)
    void aTestOfOneMomentCatchesTheBug(String type, String before, String after, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf("DeferredRowsTest", method, type, before, after)).contains("Assertion");
    }

    @ParameterizedTest(name = "{4}: {1}")
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            RowWrites # return !writing && # return # PointReadsTest # aReaderThatIsOvertakenByAWriteDoesNotCacheItsRow
            RowOwner # hideBefore(sequence); # ; # PointReadsTest # aDeletedRangeHidesOnlyItsOwnRowsHoweverManyRangesFollow
            RowWrites # owner.hideBefore(write.sequence() + 1); # ; # PointReadsTest # theRowsOfAFailedWriteAreNeverRead
            RowSegments # boolean pinned = isPinned(row); # boolean pinned = false; # RowCacheTest # dirtyRowsOutlastAnyFlood
            RowSegments # if (!isPinned(row)) # if (true) # RowCacheTest # dirtyRowsOutlastAnyFlood
            RowSegments # if (!pinned[0]) # if (true) # RowCacheTest # theIndexTakesNoSegmentThatHasADirtyRow
            RowStripe # replace(slot, rowIn(slot).until()); # replace(slot, sequence); # RowCacheTest \
            # anOfferedRowDoesNotUnpinTheVersionThatASnapshotNeeds
            RocksDbStateStore # writeDirtyRows(); checkNotFailed(); # checkNotFailed(); # HotKeysTest \
            # aPurgeLeavesNoOverwrittenValueAndNoDeletedKeyInAnyFile
            RocksDbStateStore # hotKeys.get().erase(); # ; # HotKeysTest # aPurgeLeavesNoOverwrittenValueAndNoDeletedKeyInAnyFile
            """)
    void aTestOfOneRuleCatchesTheBug(String type, String before, String after, String test, String method)
            throws IOException, InterruptedException {
        assertThat(failureOf(test, method, type, before, after)).contains("Assertion");
    }

    private String failureOf(String test, String method, String type, String before, String after)
            throws IOException, InterruptedException {
        Patch bug = Patch.ofMain(MODULE, PACKAGE + type, before, after);
        return new PatchedTestRun(MODULE, PACKAGE + test).failureOf(method, bug, directory);
    }
}
