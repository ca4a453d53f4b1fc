package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LayeredStateTest {
    private final MemoryPlace place = new MemoryPlace();
    private final Random random = new Random(1);
    private final SortedMap<Bytes, Bytes> state = new TreeMap<>();
    private Optional<LayeredState> base = Optional.empty();
    private int runs;

    private static Bytes key(int number) {
        return Bytes.utf8("k" + (1_000_000 + number));
    }

    private void put(int number, int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        state.put(key(number), Bytes.wrap(value));
    }

    private LayeredState backUp() throws IOException {
        place.uploadedBytes = 0;
        LayeredState saved = SampleStates.write(place, "run-" + ++runs, base, SampleStates.parts(state));
        base = Optional.of(saved);
        return saved;
    }

    private Archive open(LayeredState saved) throws IOException {
        List<Peer> peers = List.of(new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:1", Role.VOTER));
        ShardDescriptor shard =
                new ShardDescriptor(new ClusterId(new UUID(0, 1)), new ShardId("s"), Generation.FIRST, "kv", peers);
        return RebuiltArchive.of(place, saved, shard, part -> {}, bytes -> {});
    }

    @Test
    void everyBackupReturnsThePartsThatTheNodeSent() throws IOException {
        IntStream.range(0, 200).forEach(number -> put(number, number % 50 == 0 ? 9000 : 100));
        for (int run = 0; run < 60; run++) {
            for (int change = random.nextInt(4); change > 0; change--) {
                int number = random.nextInt(5) * 50 + random.nextInt(3);
                if (random.nextInt(3) == 0) {
                    state.remove(key(number));
                } else {
                    put(number, random.nextInt(6) == 0 ? random.nextInt(14_000) : random.nextInt(3) * 20);
                }
            }
            if (run == 55) {
                state.clear();
            }
            assertThat(SampleStates.read(open(backUp()))).as("run %d", run).isEqualTo(SampleStates.parts(state));
        }
    }

    @Test
    void aRunUploadsLittleMoreThanTheChangedRowsWhereverTheyAre() throws IOException {
        IntStream.range(0, 5000).forEach(number -> put(2 * number, 100));
        backUp();
        long fullBytes = place.uploadedBytes;
        List<IntConsumer> changes = List.of(
                clustered -> put(4000 + 2 * clustered, 100),
                scattered -> put(200 * scattered, 100),
                inserted -> put(200 * inserted + 1, 100),
                removed -> state.remove(key(200 * removed + 2)));
        for (IntConsumer change : changes) {
            IntStream.range(0, 50).forEach(change);
            backUp();
            assertThat(place.uploadedBytes).isPositive().isLessThan(fullBytes / 50);
        }
        assertThat(backUp().layers()).as("an unchanged state adds no layer").hasSize(5);
    }

    /** Assumes the worst case, in which no two runs change the same row. */
    @Test
    void layersStayFewAndOnlyRareRunsUploadMoreThanAFifth() {
        long stateBytes = 1_000_000;
        for (long changedBytes : List.of(10L, 1000L, 10_000L, 30_000L)) {
            List<ObjectRun> layers = List.of(new ObjectRun("", 1, stateBytes));
            int fullCopies = 0;
            for (int run = 0; run < 300; run++) {
                List<ObjectRun> kept = new LayeredState(layers, layers.get(0), stateBytes, 0, List.of(), 0).base();
                long mergedBytes = layers.stream()
                        .skip(kept.size())
                        .mapToLong(ObjectRun::sizeBytes)
                        .sum();
                long uploadedBytes = kept.isEmpty() ? stateBytes : mergedBytes + changedBytes;
                fullCopies += kept.isEmpty() ? 1 : 0;
                assertThat(kept.isEmpty() || uploadedBytes < stateBytes / 5).isTrue();
                layers = new ArrayList<>(kept);
                layers.add(new ObjectRun("", 1, uploadedBytes));
                assertThat(layers).hasSizeLessThanOrEqualTo(LayeredState.MAX_LAYERS);
            }
            assertThat(fullCopies)
                    .as("with %d bytes per run", changedBytes)
                    .isLessThanOrEqualTo(changedBytes > 10_000 ? 10 : (int) (300 * changedBytes / stateBytes));
        }
    }

    @Test
    void theObjectsOfALargeStateCanBeReadAgainAfterAReadBrokeOff() throws IOException {
        IntStream.range(0, 1200).forEach(number -> put(number, 4000));
        Archive archive = open(backUp());
        assertThat(archive.manifest().pieces().get(0).objects()).isGreaterThan(2);

        assertThatThrownBy(() -> archive.read(archive.manifest().pieces().get(0), record -> {
                    throw new IOException("the member is gone");
                }))
                .hasMessage("the member is gone");

        assertThat(SampleStates.read(archive)).isEqualTo(SampleStates.parts(state));
    }

    @Test
    void aDamagedLayerIsFoundByAReaderAndDamagedDigestsByTheNextRun() throws IOException {
        IntStream.range(0, 100).forEach(number -> put(number, 100));
        backUp();
        put(5, 100);
        backUp();
        put(5, 100);
        LayeredState saved = backUp();
        for (String name : List.of("run-1/rows/0", "run-2/rows/0", "run-3/rows/0")) {
            Bytes intact = place.objects.remove(name);
            assertThatThrownBy(() -> open(saved)).hasMessageContaining(name);
            byte[] flipped = intact.toArray();
            flipped[flipped.length / 2] ^= 1;
            place.objects.put(name, Bytes.wrap(flipped));
            assertThatThrownBy(() -> open(saved)).hasMessageContaining(name);
            place.objects.put(name, intact);
            String digests = name.replace("rows", "digests");
            place.flipABit(digests);
            assertThatThrownBy(this::backUp).isInstanceOf(ArchiveDamagedException.class);
            place.flipABit(digests);
        }
        place.objects.put("run-3/rows/0", place.objects.get("run-2/rows/0"));
        assertThatThrownBy(() -> open(saved)).hasMessageContaining("do not add up");
    }

    @Test
    void aRunReadsOnlyTheDigestsOfEarlierLayers() throws IOException {
        IntStream.range(0, 1000).forEach(number -> put(number, 1024));
        long stateBytes = backUp().rowBytes();
        IntStream.range(0, 10).forEach(number -> put(100 * number, 1024));

        backUp();

        assertThat(place.downloadedBytes + place.uploadedBytes).isLessThan(stateBytes / 20);
    }

    @Test
    void rowsOutOfOrderAreRefused() {
        put(1, 10);
        List<ShippedState> parts = SampleStates.parts(state);

        assertThatThrownBy(() -> SampleStates.write(place, "run", base, List.of(parts.get(1), parts.get(0))))
                .hasMessageContaining("out of order");
    }
}
