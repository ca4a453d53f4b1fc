package io.quorate.gossip.conflict;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyedStateTest {
    private static final Bytes KEY = utf8("k");
    private static final long DAY_MILLIS = 86_400_000;

    private KeyedReplica a = new KeyedReplica(1, "lww");
    private KeyedReplica b = new KeyedReplica(2, "lww");

    private void use(String conflicts) {
        a = new KeyedReplica(1, conflicts);
        b = new KeyedReplica(2, conflicts);
    }

    private static Put put(String value) {
        return new Put(KEY, utf8(value));
    }

    private static Put sibling(String value) {
        return new Put(KEY, utf8(value), Optional.of(VersionVector.EMPTY));
    }

    private static UpdateSet add(Stream<String> elements) {
        return new UpdateSet(KEY, elements.map(Bytes::utf8).toList(), List.of());
    }

    private static void assertRefused(KeyedReplica replica, MergeCommand command, Reason reason, String message) {
        WriteRefusedException refusal =
                catchThrowableOfType(WriteRefusedException.class, () -> replica.prepare(command));
        assertThat(refusal).hasMessageContaining(message);
        assertThat(refusal.reason()).isEqualTo(reason);
    }

    @Test
    void aWriteWinsOverOneThatItSawEvenAfterARestartWithASlowerClock() {
        a.nowMillis += 30_000;
        a.write(put("first"));
        b.pull(a);
        b.restart();
        b.write(put("second"));
        a.pull(b);
        assertThat(a.values(KEY)).containsExactly("second");
    }

    @Test
    void aTombstoneStopsAnOlderPutAndIsCollectedOnlyWhenStable() {
        b.write(put("old"));
        a.nowMillis++;
        a.write(new Delete(KEY));
        assertThat(a.state.collect(a.store, b.applied, 10, a.nowMillis)).isZero();
        a.exchange(b);
        assertThat(a.get(KEY)).isEmpty();
        assertThat(a.summary().tombstones()).isOne();
        assertThat(a.state.collect(a.store, a.applied, 10, a.nowMillis)).isOne();
        assertThat(a.summary().tombstones()).isZero();
        assertThat(a.summary().digest()).isEqualTo(b.summary().digest());
    }

    @Test
    void aReceiverDelaysAWriteFromADayAhead() {
        a.nowMillis += DAY_MILLIS;
        Bytes write = a.write(put("early")).write();
        b.state.observeClock(a.origin, a.nowMillis);
        a.state.observeClock(b.origin, a.nowMillis);
        assertThat(b.state.delayMillis(a.origin, write, b.nowMillis)).isEqualTo(DAY_MILLIS - 60_000);
        assertThat(b.state.delayMillis(a.origin, write, b.nowMillis + DAY_MILLIS - 60_000))
                .isZero();
        a.nowMillis -= DAY_MILLIS;
        assertRefused(a, put("late"), Reason.CLOCK_DRIFT, "86400000 ms behind a write");
    }

    @Test
    void onceTheClocksAgreeAWriteFromADayAheadSpreadsAndRaisesOnlyTheStampsOfItsKey() {
        a.nowMillis += DAY_MILLIS;
        Bytes write = a.write(put("early")).write();
        a.nowMillis -= DAY_MILLIS;
        b.state.observeClock(a.origin, a.nowMillis);
        assertThat(b.state.delayMillis(a.origin, write, b.nowMillis)).isZero();
        b.pull(a);
        b.write(new MergeCommand.Delete(KEY));
        a.pull(b);
        a.state.collect(a.store, a.applied, 10, a.nowMillis);

        a.write(put("later"));
        a.write(new Put(utf8("other"), utf8("z")));
        b.pull(a);
        assertThat(b.values(KEY)).containsExactly("later");
        assertThat(KeyState.timeMillis(b.get(utf8("other")).orElseThrow().stamp()))
                .isEqualTo(a.nowMillis);
    }

    @Test
    void aPutThatArrivesAfterItsTombstoneWasCollectedIsWrittenAgainAlsoAfterARestart() {
        KeyedReplica restored = new KeyedReplica(3, "lww");
        restored.nowMillis -= 1_000;
        a.write(new MergeCommand.Delete(KEY));
        a.state.collect(a.store, a.applied, 10, a.nowMillis);
        a.restart();
        restored.write(put("late"));
        a.exchange(restored);
        assertThat(restored.values(KEY)).isEmpty();
        assertThat(Stream.of(Rows.COLLECTED, Rows.of(Rows.LATE, KEY))
                        .map(row -> HexFormat.of()
                                .formatHex(a.store.get(row).orElseThrow().toArray())))
                .containsExactly(
                        "01018bcfe56800000002046e3100000000000000010002",
                        "01046e3300000000000000030002018bcfe56800000002046e3100000000000000010002");

        a.restart();
        assertThat(a.state.repairs(a.store, VersionVector.EMPTY)).isEmpty();
        a.apply(new KeyedReplica.Logged(
                new Dot(a.origin, 2),
                a.applied,
                a.state.repairs(a.store, a.applied).get(0)));
        restored.pull(a);
        assertThat(restored.values(KEY)).containsExactly("late");
        assertThat(restored.summary().digest()).isEqualTo(a.summary().digest());
        assertThat(a.state.repairs(a.store, a.applied)).isEmpty();
        assertThat(KeyQueries.awaitsRepair(a.store)).isFalse();
    }

    @Test
    void aReplicaThatIsAheadOfMostPeersRefusesWritesUntilItsClockIsCorrected() {
        Origin third = new KeyedReplica(3, "lww").origin;
        a.state.observeClock(b.origin, a.nowMillis - DAY_MILLIS);
        a.state.observeClock(third, a.nowMillis);
        a.write(put("one slow peer does not matter"));
        a.nowMillis += DAY_MILLIS;
        assertRefused(a, put("x"), Reason.CLOCK_DRIFT, "ahead of 2 of the 2 replicas");
        a.nowMillis -= DAY_MILLIS;
        a.write(put("corrected"));
        assertThat(a.values(KEY)).containsExactly("corrected");

        a.nowMillis += DAY_MILLIS;
        a.state.tick(61_000);
        a.write(put("old readings do not count"));
    }

    @Test
    void siblingsAreListedUntilAWriteWithTheirContextResolvesThem() {
        use("siblings");
        a.write(put("x"));
        a.write(new Put(utf8("other"), utf8("z")));
        b.write(put("y"));
        a.pull(b);
        assertThat(a.values(KEY)).containsExactly("y", "x");
        KeyState conflict = a.scan(MergeQuery.View.CONFLICTS).get(0);
        Put resolution = new Put(KEY, utf8("xy"), Optional.of(conflict.context()));
        assertRefused(b, resolution, Reason.BEHIND, "has not applied all writes of the context");
        b.pull(a);
        b.write(resolution);
        assertThat(b.values(KEY)).containsExactly("xy");
        assertThat(b.scan(MergeQuery.View.CONFLICTS)).isEmpty();
    }

    @Test
    void twoClientsThatAlternateAtOneReplicaLeaveTwoSiblings() {
        use("siblings");
        VersionVector[] contexts = {VersionVector.EMPTY, VersionVector.EMPTY};
        for (int i = 0; i < 20; i++) {
            a.write(new Put(KEY, utf8("v" + i), Optional.of(contexts[i % 2])));
            contexts[i % 2] = a.get(KEY).orElseThrow().context();
        }
        assertThat(a.values(KEY)).containsExactly("v19", "v18");
    }

    @Test
    void theSiblingLimitCountsPendingWritesAndNeverRefusesARemoteOne() {
        use("siblings");
        for (int i = 0; i < 4; i++) {
            a.prepare(sibling("a" + i));
            b.write(sibling("b" + i));
        }
        assertRefused(a, sibling("more"), Reason.TOO_MANY_SIBLINGS, "5 siblings, and the limit is 4");
        a.flush();
        a.pull(b);
        assertThat(a.values(KEY)).hasSize(8);
        a.write(put("one"));
        a.write(sibling("two"));
        assertThat(a.values(KEY)).containsExactly("two", "one");
    }

    @Test
    void theMergeFunctionMergesOnReadAndMakesRoomAtTheLimit() {
        use("merge:letters");
        "abcdefghij".chars().forEach(letter -> a.write(sibling(Character.toString(letter))));
        b.write(put("z"));
        a.pull(b);
        assertThat(a.values(KEY)).containsExactly("abcdefghijz");
        assertThat(a.scan(MergeQuery.View.CONFLICTS)).isEmpty();
        assertThat(a.scan(MergeQuery.View.STORED).get(0).values()).hasSize(3);
    }

    @Test
    void aMergeFunctionThatThrowsOrIsMissingLeavesSiblings() {
        for (String conflicts : List.of("merge:letters", "merge:missing")) {
            use(conflicts);
            List.of("a", "!", "b", "c").forEach(value -> a.write(sibling(value)));
            assertRefused(a, sibling("d"), Reason.TOO_MANY_SIBLINGS, "limit is 4");
            assertThat(a.values(KEY)).containsExactly("c", "b", "!", "a");
            assertThat(a.scan(MergeQuery.View.CONFLICTS)).hasSize(1);
        }
        assertThatThrownBy(() -> MergeFunctions.require(a.policy))
                .hasMessageContaining("no merge function 'missing' on this node, which has [letters")
                .hasMessageContaining("NoSuchFunction");
    }

    /** The threads of gRPC are shared, and have the context class loader of the thread that started them. */
    @Test
    void aMergeFunctionIsFoundOnAThreadWhoseContextClassLoaderSeesNoLibrary() {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            assertThat(MergeFunctions.require(ConflictPolicy.of(Map.of(ConflictPolicy.CONFLICTS, "merge:letters"))))
                    .isPresent();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Test
    void aPutAtTheSiblingLimitLearnsWhyTheMergeFunctionMadeNoRoom() {
        use("merge:letters");
        List.of("a", "b", "c", "d").forEach(value -> a.write(sibling(value)));
        assertRefused(a, sibling("!"), Reason.TOO_MANY_SIBLINGS, "IllegalArgumentException: not a letter");
    }

    @Test
    void aDeletedCounterKeepsOnlyConcurrentIncrements() {
        a.write(new Increment(KEY, 100));
        b.pull(a);
        b.write(new Delete(KEY));
        a.write(new Increment(KEY, 1));
        a.exchange(b);
        assertThat(a.get(KEY).orElseThrow().counter()).hasValue(1);
        assertThat(b.get(KEY)).isEqualTo(a.get(KEY));
        assertRefused(a, new Increment(KEY, Long.MAX_VALUE), Reason.TOO_LARGE, "overflows the counter");
    }

    @Test
    void incrementsThatAreNotAppliedYetCountTowardsAnOverflow() {
        a.prepare(new Increment(KEY, 5));
        a.prepare(new Increment(KEY, -5));
        a.prepare(new Increment(KEY, Long.MAX_VALUE));
        assertRefused(a, new Increment(KEY, 1), Reason.TOO_LARGE, "overflows the counter");
        a.write(new Increment(KEY, -1));
        a.write(new Increment(KEY, 1));
        assertThat(a.get(KEY).orElseThrow().counter()).hasValue(Long.MAX_VALUE);
    }

    @Test
    void aKeyThatIsUsedAsTwoTypesKeepsBothUntilOneIsChosen() {
        a.write(new Increment(KEY, 3));
        assertRefused(a, add(Stream.of("x")), Reason.WRONG_TYPE, "of type [counter], not a set");
        b.write(add(Stream.of("x")));
        a.pull(b);
        KeyState both = a.scan(MergeQuery.View.CONFLICTS).get(0);
        assertThat(both.types()).containsExactly(DataType.COUNTER, DataType.SET);
        assertRefused(a, new Keep(KEY, DataType.MAP, both.context()), Reason.WRONG_TYPE, "not a map");
        a.write(new Keep(KEY, DataType.SET, both.context()));
        b.pull(a);
        assertThat(b.get(KEY).orElseThrow().types()).containsExactly(DataType.SET);
    }

    @Test
    void aKeyThatGrewBeyondItsLimitThroughConcurrentWritesCanStillShrink() {
        a.write(add(IntStream.range(0, 10_000).mapToObj(i -> "a" + i)));
        assertRefused(a, add(Stream.of("more")), Reason.TOO_LARGE, "10001 members");
        b.write(add(Stream.of("x", "y")));
        a.pull(b);
        a.write(new UpdateSet(KEY, List.of(), List.of(utf8("x"))));
        assertThat(a.get(KEY).orElseThrow().set()).hasSize(10_001);
        assertRefused(a, new Put(KEY, Bytes.wrap(new byte[(1 << 20) + 1])), Reason.TOO_LARGE, "1048577 bytes");
    }

    @Test
    void pendingGrowthDoesNotRefuseAWriteThatShrinksTheKey() {
        a.write(add(IntStream.range(0, 9_999).mapToObj(i -> "a" + i)));
        a.prepare(add(Stream.of("last")));
        b.write(add(Stream.of("x", "y")));
        a.pull(b);
        a.prepare(new UpdateSet(KEY, List.of(), List.of(utf8("absent"))));
        assertRefused(a, add(Stream.of("more")), Reason.TOO_LARGE, "10003 members");
    }

    @Test
    void aScanPagesThroughItsRangeAndSkipsDeletedKeys() {
        List.of("a", "b", "c", "d", "e").forEach(key -> a.write(new Put(utf8(key), utf8(key))));
        a.write(new Delete(utf8("b")));
        MergeQuery.Scan scan = new MergeQuery.Scan(utf8("a"), Optional.of(utf8("e")), 2, MergeQuery.View.ALL);
        MergeResult.Page first = (MergeResult.Page) a.query(scan);
        MergeResult.Page second =
                (MergeResult.Page) a.query(scan.continueAt(first.next().orElseThrow()));
        assertThat(first.states()).extracting(KeyState::key).containsExactly(utf8("a"), utf8("c"));
        assertThat(second.states()).extracting(KeyState::key).containsExactly(utf8("d"));
        assertThat(second.next()).isEmpty();
    }

    @Test
    void restoringAStateTwiceGivesItsContentsOnce() {
        use("siblings");
        a.write(sibling("x"));
        a.write(sibling("y"));
        b.write(new Increment(KEY, 5));
        a.pull(b);
        Restore restore = new Restore(a.scan(MergeQuery.View.STORED).get(0));
        KeyedReplica target = new KeyedReplica(3, "siblings");
        target.write(restore);
        target.write(restore);
        assertThat(target.values(KEY)).containsExactly("y", "x");
        assertThat(target.get(KEY).orElseThrow().counter()).hasValue(5);
        assertRefused(new KeyedReplica(4, "lww"), restore, Reason.TOO_MANY_SIBLINGS, "conflicts=siblings");
    }

    @Test
    void aPlainPutReadsTheStoreOnlyIfItMayLose() {
        List<Bytes> reads = new ArrayList<>();
        KeyStore counting = new KeyStore() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                reads.add(key);
                return a.store.get(key);
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor) {
                reads.add(from);
            }

            @Override
            public void put(Bytes key, Bytes value) {
                a.store.put(key, value);
            }

            @Override
            public void delete(Bytes key) {
                a.store.delete(key);
            }
        };
        Dot dot = new Dot(a.origin, 1);
        a.state.apply(counting, dot, a.applied, a.state.prepare(counting, put("v").encode(), dot, a.applied, 1));
        assertThat(reads).isEmpty();

        b.nowMillis = 0;
        KeyedReplica.Logged older = b.write(put("older"));
        a.state.apply(counting, older.dot(), older.seen(), older.write());
        assertThat(reads).hasSize(1);
        assertThat(a.values(KEY)).containsExactly("v");
    }
}
