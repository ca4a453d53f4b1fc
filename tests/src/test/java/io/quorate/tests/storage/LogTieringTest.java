package io.quorate.tests.storage;

import static io.quorate.tests.cluster.StripedCluster.PATIENCE;
import static io.quorate.tests.cluster.StripedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.SealedSegment.Range;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.Draft;
import io.quorate.wal.stripe.StripeCommand.Tier;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a leader moves log that has piled up. One story, since segments of 64 MiB take long to fill. */
@Tag("chaos")
class LogTieringTest {
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid5:4+1"), 1 << 20);
    private static final int SEGMENTS = 8;

    @TempDir
    Path directory;

    private StripedCluster cluster;
    private List<Range> segments;

    @Test
    void logThatHasPiledUpGoesTwoSegmentsAtOnceInOrderAndWithoutAPause() throws IOException {
        try (StripedCluster one = new StripedCluster(directory, 1, KvApplication::new)) {
            cluster = one;
            cluster.commit(leader -> leader.changeSlot(SlotCommand.of(SlotCommand.Operation.CREATE, "s"), PATIENCE));
            fill();
            List<Integer> checksums = checksums();
            cluster.commit(leader -> leader.changeObject(new Tier(Optional.of(new TierPolicy(FORM, 0))), PATIENCE));

            assertNothingIsMovedBehindADamagedCopy();
            assertTheSecondIsGivenUpIfTheFirstFailsAtItsEnd();
            assertAllGoAlthoughTurnsEnd();

            for (int i = 0; i < SEGMENTS; i++) {
                StripedObject striped = objects().find(name(i)).orElseThrow();
                assertThat(Bytes.wrap(cluster.store().read(striped).readAllBytes())
                                .crc32c())
                        .isEqualTo(checksums.get(i));
            }
        }
    }

    private void fill() {
        byte[] value = new byte[15_000];
        new Random(1).nextBytes(value);
        Bytes put = KvCommand.put(Bytes.utf8("k"), Bytes.wrap(value)).encode();
        try (QuorateClient client = cluster.nodes.client(UnaryOperator.identity())) {
            for (long sent = 0; sent < (SEGMENTS << 26) + (1 << 24); sent += 100L * value.length) {
                IntStream.range(0, 100)
                        .mapToObj(i -> client.shard(cluster.shard.shard()).append(put))
                        .toList()
                        .forEach(outcome -> assertThat(outcome.join()).isInstanceOf(Committed.class));
            }
        }
        segments = patiently("sealed segments")
                .until(() -> cluster.leader().shipping().keptSegments(), kept -> kept.size() == SEGMENTS);
    }

    private List<Integer> checksums() throws IOException {
        Integer[] checksums = new Integer[SEGMENTS];
        for (int i = 0; i < SEGMENTS; i++) {
            try (BlockFile file = cluster.leader().shipping().open(segments.get(i))) {
                checksums[i] = Bytes.wrap(file.read(0, (int) file.size())).crc32c();
            }
        }
        return List.of(checksums);
    }

    private Listing objects() {
        return cluster.leader().objects();
    }

    private String name(int segment) {
        return new ColdSegment(
                        segments.get(segment).first(), segments.get(segment).last())
                .name();
    }

    private Optional<Lsn> versionOfDraft(int segment) {
        return objects().drafts().stream()
                .map(Draft::object)
                .filter(draft -> draft.name().equals(name(segment)))
                .map(StripedObject::version)
                .findFirst();
    }

    private void assertNothingIsLeftOfTheAttempt() {
        patiently("the second is given up").until(() -> objects().drafts().isEmpty() && noneIsMoving());
        assertThat(objects().published()).isEmpty();
    }

    private static boolean noneIsMoving() {
        return Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("tiering-"));
    }

    private void assertNothingIsMovedBehindADamagedCopy() throws IOException {
        flipABitOfTheFirst();
        cluster.lookAfter(2);
        assertNothingIsLeftOfTheAttempt();
        flipABitOfTheFirst();
    }

    private void flipABitOfTheFirst() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.nodes.directory("n1").resolve("committed"));
                RandomAccessFile first = new RandomAccessFile(
                        files.filter(file -> file.toString().endsWith(".wal"))
                                .sorted()
                                .findFirst()
                                .orElseThrow()
                                .toFile(),
                        "rw")) {
            first.seek(1 << 25);
            int old = first.read();
            first.seek(1 << 25);
            first.write(old ^ 1);
        }
    }

    /** The first is held up until all full stripes of the second are sent, which it can only be if they go at once. */
    private void assertTheSecondIsGivenUpIfTheFirstFailsAtItsEnd() {
        CompletableFuture<Void> secondIsSent = new CompletableFuture<>();
        long last = segments.get(1).bytes() / FORM.stripeBytes() - 1;
        cluster.beforeEach(Operation.WRITE, request -> {
            if (request.number() == last
                    && versionOfDraft(1).equals(Optional.of(request.file().version()))) {
                secondIsSent.complete(null);
            }
        });
        cluster.beforeEach(Operation.FINISH, request -> {
            if (versionOfDraft(0).equals(Optional.of(request.file().version()))) {
                secondIsSent.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
                throw new IllegalStateException("the first segment fails, as the test wants it");
            }
        });
        cluster.lookAfter(2);
        assertThat(secondIsSent).isCompleted();
        assertNothingIsLeftOfTheAttempt();
    }

    /** Each segment takes longer than a turn. The last four are few enough to go slowly, one by one. */
    private void assertAllGoAlthoughTurnsEnd() {
        Set<Integer> draftsAtTheEnd = ConcurrentHashMap.newKeySet();
        cluster.before(Operation.WRITE, () -> {
            Listing now = objects();
            if (now.published().size() >= SEGMENTS - 2) {
                draftsAtTheEnd.add(now.drafts().size());
            }
        });
        cluster.beforeEach(Operation.FINISH, request -> {
            if (request.file().seat() == 0) {
                cluster.pass(1);
            }
        });
        cluster.lookAfter(2);
        assertThat(objects().published()).hasSize(SEGMENTS);
        assertThat(draftsAtTheEnd).containsExactly(1);
    }
}
