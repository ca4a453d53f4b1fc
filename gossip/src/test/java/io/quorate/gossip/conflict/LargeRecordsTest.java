package io.quorate.gossip.conflict;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.DataType;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.Sibling;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Writes that share the decoding of a large record. */
class LargeRecordsTest {
    private static final Bytes KEY = utf8("key");

    private static List<Bytes> names(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(i -> utf8("m" + i)).toList();
    }

    private static void applyAsOneBatch(KeyedReplica replica, List<KeyedReplica.Logged> writes) {
        for (KeyedReplica.Logged write : writes) {
            if (replica.isReadyFor(write)) {
                replica.state.apply(replica.store, write.dot(), write.seen(), write.write());
                replica.applied = replica.applied.with(write.dot());
                replica.log.add(write);
            }
        }
        replica.pending.removeIf(write -> replica.applied.covers(write.dot()));
        replica.state.finishBatch(replica.store);
    }

    @Example
    void aBurstOfAdditionsAndRemovalsDecodesItsSetOnce() {
        KeyedReplica replica = new KeyedReplica(1, "lww");
        replica.write(new UpdateSet(KEY, names(0, 5000), List.of()));
        long weight = KeyRecord.read(replica.store, Rows.of(Rows.RECORDS, KEY)).weight();

        for (int i = 0; i < 1000; i++) {
            replica.prepare(new UpdateSet(KEY, names(5000 + 2 * i, 2), names(i, 1)));
        }
        applyAsOneBatch(replica, List.copyOf(replica.pending));

        assertThat(replica.state.work()).isEqualTo(weight);
        assertThat(replica.get(KEY).orElseThrow().set()).isEqualTo(new TreeSet<>(names(1000, 6000)));
    }

    @Example
    void aRefusedWriteLeavesNoTraceInTheSharedRecord() {
        KeyedReplica replica = new KeyedReplica(1, "lww");
        replica.write(new UpdateSet(KEY, names(0, WriteLimits.MAX_MEMBERS), List.of()));

        assertThatThrownBy(() -> replica.prepare(new UpdateSet(KEY, names(-2, 2), names(0, 1))))
                .hasMessageContaining("would have 10001 members");
        replica.write(new UpdateSet(KEY, names(-1, 1), names(1, 1)));

        assertThat(replica.get(KEY).orElseThrow().set())
                .hasSize(WriteLimits.MAX_MEMBERS)
                .contains(utf8("m-1"), utf8("m0"))
                .doesNotContain(utf8("m-2"), utf8("m1"));
    }

    @Example
    void aPutVisitsManySiblingsOnlyIfItHasObservedOne() {
        Origin origin = new KeyedReplica(1, "siblings").origin;
        Origin other = new KeyedReplica(2, "siblings").origin;
        Cells cells = new Cells(new ArrayList<>());
        for (int i = 1; i <= 2 * Cells.FEW; i++) {
            cells.add(List.of(new Cell(DataType.VALUE, Bytes.EMPTY, KEY, new Dot(origin, i), i)));
        }
        VersionVector first = VersionVector.of(new Dot(origin, 1), new Dot(other, 1));

        assertThat(cells.mayHoldAnyOf(VersionVector.EMPTY::covers)).isFalse();
        assertThat(cells.mayHoldAnyOf(first::covers)).isTrue();
        cells.everything().removeIf(cell -> first.covers(cell.dot()));
        assertThat(cells.mayHoldAnyOf(first::covers)).isFalse();
        cells.add(List.of(new Cell(DataType.VALUE, Bytes.EMPTY, KEY, new Dot(other, 1), 1)));
        assertThat(cells.mayHoldAnyOf(first::covers)).isTrue();
    }

    @Property(tries = 10)
    void batchesGiveTheSameRowsAsSingleWritesAndWhatTheHistoryPrescribes(
            @ForAll long seed, @ForAll boolean lastWriterWins) {
        RandomGenerator random = new SplittableRandom(seed);
        String conflicts = lastWriterWins ? "lww" : "siblings";
        KeyedReplica one = new KeyedReplica(1, conflicts);
        KeyedReplica two = new KeyedReplica(2, conflicts);
        for (int round = 0; round < 12; round++) {
            KeyedReplica writer = random.nextBoolean() ? one : two;
            for (int i = 0; i < 5; i++) {
                try {
                    writer.prepare(command(random));
                } catch (WriteRefusedException e) {
                    assertThat(e.reason())
                            .isIn(
                                    WriteRefusedException.Reason.WRONG_TYPE,
                                    WriteRefusedException.Reason.TOO_MANY_SIBLINGS);
                }
            }
            applyAsOneBatch(writer, List.copyOf(writer.pending));
            if (random.nextInt(3) == 0) {
                applyAsOneBatch(writer, (writer == one ? two : one).log);
            }
        }
        applyAsOneBatch(one, two.log);
        KeyedReplica single = new KeyedReplica(3, conflicts);
        single.pull(one);

        assertThat(one.rows()).isEqualTo(single.rows());
        one.get(KEY)
                .ifPresent(state -> assertThat(List.<Object>of(
                                state.values().stream().map(Sibling::value).toList(),
                                state.counter(),
                                state.set(),
                                state.map()))
                        .isEqualTo(new HistoryModel(one.log, KEY, lastWriterWins).contents()));
    }

    private static MergeCommand command(RandomGenerator random) {
        int kind = random.nextInt(40);
        int count = random.nextInt(4) == 0 ? Cells.FEW + 1 : 3;
        List<Bytes> added = names(random.nextInt(100), count);
        List<Bytes> removed = names(random.nextInt(300), random.nextInt(5));
        if (kind == 0) {
            return new Delete(KEY);
        } else if (kind < 3) {
            return new Put(KEY, utf8("v" + random.nextInt()), Optional.of(VersionVector.EMPTY));
        } else if (kind < 10) {
            Map<Bytes, Bytes> fields = new TreeMap<>();
            added.forEach(name -> fields.put(name, utf8("v" + random.nextInt(10))));
            return new UpdateMap(KEY, fields, removed);
        }
        return new UpdateSet(KEY, added, removed);
    }
}
