package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.QueryGuard.Objection;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** The heap has 1000 MiB, each row has 1 MiB, and a young collection follows every 50 rows. {@code BusyHostTest} runs real collectors. */
class QueryGuardTest implements HostHeap {
    private static final long MIB = 1 << 20;

    private boolean concurrent;
    private long leftMib = 100;
    private long ownMib;
    private long othersMib;
    private long endedThreads;
    private long collections;
    private int waits;
    private Runnable duringWait = () -> {};

    @Override
    public boolean isConcurrent() {
        return concurrent;
    }

    @Override
    public long collections() {
        return collections;
    }

    @Override
    public Level level() {
        return new Level(1000 * MIB, leftMib * MIB, leftMib * MIB);
    }

    @Override
    public long allocatedBytes() {
        return ownMib * MIB;
    }

    @Override
    public Others others() {
        return new Others(othersMib * MIB, endedThreads);
    }

    @Override
    public boolean await(BooleanSupplier condition, long timeoutMillis) {
        waits++;
        duringWait.run();
        return condition.getAsBoolean();
    }

    private Optional<Objection> scan(int rows, IntConsumer afterRow) {
        QueryGuard guard = new QueryGuard(this);
        for (int row = 1; row <= rows; row++) {
            ownMib++;
            collections += row % 50 == 0 && !concurrent ? 1 : 0;
            Optional<Objection> objection = guard.count(MIB);
            if (objection.isPresent()) {
                return objection;
            }
            afterRow.accept(row);
        }
        return Optional.empty();
    }

    private void hostKeepsOneMib() {
        leftMib++;
        othersMib++;
    }

    @Test
    void growthInAHeapThatWasAlreadyNearlyFullIsLeftToASecondRun() {
        leftMib = 800;

        assertThat(scan(150, row -> leftMib++).orElseThrow())
                .matches(objection -> objection.reason().startsWith("keeps at least") && !objection.proven());
    }

    @Test
    void aQueryThatKeepsAFifthOfTheFreeHeapIsStoppedWithoutAWait() {
        Objection objection = scan(2000, row -> leftMib++).orElseThrow();

        assertThat(objection)
                .isEqualTo(
                        new Objection("keeps at least 200 MiB in the heap, of which 349 of 1000 MiB are in use", true));
        assertThat(waits).isZero();
    }

    @Test
    void aHostThatLoadsItsCacheStopsNoScan() {
        assertThat(scan(750, row -> hostKeepsOneMib())).isEmpty();
        assertThat(waits).isZero();
    }

    @Test
    void theSpaceThatACollectorWastesAroundTheHostsObjectsIsNotAttributedToTheQuery() {
        assertThat(scan(375, row -> {
                    hostKeepsOneMib();
                    leftMib++;
                }))
                .isEmpty();
    }

    @Test
    void whatThreadsHaveLoadedBeforeTheyEndedIsNotAttributedToTheQuery() {
        assertThat(scan(750, row -> {
                    leftMib++;
                    endedThreads++;
                }))
                .isEmpty();
    }

    @Test
    void aQueryWhoseLatestRowsReachTheOldGenerationIsNotStopped() {
        assertThat(scan(5000, row -> leftMib += row % 10 == 0 ? 1 : 0)).isEmpty();
    }

    @Test
    void aQueryThatKeepsItsRowsInABusyHostIsStoppedWhileHeapIsLeft() {
        Optional<Objection> objection = scan(2000, row -> {
            leftMib++;
            othersMib += 10;
        });

        assertThat(objection).map(Objection::proven).contains(false);
        assertThat(leftMib).isBetween(875L, 925L);
    }

    @Test
    void aScanWaitsUntilTheHostsGarbageIsCollected() {
        duringWait = () -> leftMib = 500;

        assertThat(scan(2000, row -> hostKeepsOneMib())).isEmpty();
        assertThat(waits).isEqualTo(4);
    }

    @Test
    void aHostThatHasFilledTheHeapStopsOnlyTheRunDuringWhichItDidSo() {
        assertThat(scan(2000, row -> hostKeepsOneMib())).map(Objection::proven).contains(false);
        assertThat(scan(2000, row -> {})).isEmpty();
    }

    @Test
    void aShortQueryIsNotBlamedForAFullHeap() {
        concurrent = true;

        assertThat(scan(5, row -> leftMib = 960)).isEmpty();
    }

    @Test
    void aConcurrentCollectorIsAwaitedBeforeTheHeapIsFullAndItsGarbageProvesNothing() {
        concurrent = true;
        duringWait = () -> leftMib = leftMib > 950 ? 100 : leftMib;
        assertThat(scan(2000, row -> leftMib++)).isEmpty();
        assertThat(waits)
                .as("one short wait in vain, and one for each collection")
                .isEqualTo(3);

        duringWait = () -> {};
        assertThat(scan(2000, row -> leftMib++)).map(Objection::proven).contains(false);
        assertThat(leftMib).isEqualTo(951);
    }

    @Test
    void aConcurrentCollectorThatFreesTooLittleStopsTheQueryWhileABusyHostHasRoom() {
        concurrent = true;
        duringWait = () -> collections++;

        assertThat(scan(2000, row -> leftMib++)).map(Objection::proven).contains(false);
        assertThat(leftMib).isEqualTo(801);
    }

    @Test
    void garbageThatOutlivesOneConcurrentCollectionStopsNoScan() {
        concurrent = true;
        duringWait = () -> {
            collections++;
            leftMib = waits % 2 == 0 ? 700 : leftMib;
        };

        assertThat(scan(2000, row -> leftMib++)).isEmpty();
    }

    @Test
    void aGrowingBufferIsStoppedBeforeAnyCollectionShowsIt() {
        Optional<Objection> objection = scan(2000, row -> ownMib += Integer.bitCount(row) == 1 ? 2L * row : 0);

        assertThat(objection)
                .contains(new Objection(
                        "has grown a buffer to 129 MiB in the heap, of which 100 of 1000 MiB are in use", true));
    }

    @Test
    void rowsThatCauseMuchGarbageAreNoBuffer() {
        assertThat(scan(2000, row -> ownMib += row == 1000 ? 900 : 200)).isEmpty();
    }
}
