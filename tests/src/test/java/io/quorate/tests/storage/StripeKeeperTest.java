package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a shard's leader does for its striped objects without being asked. The shard has one member, so nobody else ever leads. */
@Tag("chaos")
class StripeKeeperTest {
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid6:2+2"), 4096);
    private static final int STRIPES = 20;

    private final byte[] content = new byte[STRIPES * FORM.stripeBytes()];
    private StripedCluster cluster;
    private StripedObject object;

    @BeforeEach
    void writeAnObject(@TempDir Path directory) throws IOException {
        cluster = new StripedCluster(directory, 1, Ledger::new);
        cluster.startHolders();
        new Random(1).nextBytes(content);
        object = cluster.store().write(new NewObject("a", FORM, Optional.empty()), new ByteArrayInputStream(content));
        cluster.lookAfter(0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String holder(int seat) {
        return object.seats().get(seat).place().node().value();
    }

    private List<Path> files(int seat) throws IOException {
        try (Stream<Path> files =
                Files.walk(cluster.nodes.directory(holder(seat)).resolve("chunks"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private long measured(String name) {
        Metric metric = cluster.leader().metrics().getMetrics().get("quorate.stripe." + name + ";shard=s1");
        return metric instanceof Gauge<?> gauge
                ? ((Number) gauge.getValue()).longValue()
                : ((Counter) metric).getCount();
    }

    private void assertReadFromTheFirstTwoSeats() throws IOException {
        cluster.nodes.stop(holder(2));
        cluster.nodes.stop(holder(3));
        StripedStore store = cluster.store();
        assertThat(store.read(store.find("a").orElseThrow())).hasBinaryContent(content);
    }

    @Test
    void aHolderThatIsSilentForTenMinutesIsReplacedAndEmptiedAndServesAsASpare() throws IOException {
        cluster.nodes.stop(holder(0));
        for (int minute = 0; minute < 10; minute++) {
            cluster.lookAfter(1);
            assertThat(measured("missing.seats")).isOne();
        }
        assertThat(cluster.store().find("a")).as("it may come back").contains(object);
        cluster.lookAfter(1);
        assertThat(measured("missing.seats")).isZero();
        assertThat(cluster.store().find("a").orElseThrow().nodes()).doesNotContain(new NodeId(holder(0)));

        cluster.startHolders();
        assertThat(files(0)).hasSize(1);
        cluster.lookAfter(10);
        assertThat(files(0)).isEmpty();

        cluster.use(holder(0), ChunkUse.SPARE);
        cluster.use(holder(1), ChunkUse.NONE);
        cluster.nodes.stop(holder(2));
        cluster.lookAfter(10);
        assertThat(measured("missing.seats")).isOne();
        assertThat(files(0)).as("the spare may be needed").isEmpty();
        cluster.startHolders();
        cluster.lookAfter(10);
        assertThat(measured("missing.seats")).isZero();
        assertThat(files(0)).hasSize(1);
        assertThat(files(1)).isEmpty();
        assertReadFromTheFirstTwoSeats();
    }

    @Test
    void aRebuildOfManyTurnsIsBegunOnceAndMeasuredAllAlong() throws IOException {
        long bytes = Files.size(files(0).get(0));
        Files.delete(files(0).get(0));
        List<Long> missingWhenBegun = new ArrayList<>();
        cluster.before(Operation.BEGIN, () -> missingWhenBegun.add(measured("missing.seats")));
        cluster.before(Operation.WRITE, () -> cluster.pass(1));
        cluster.lookAfter(1);
        assertThat(measured("missing.seats")).isOne();
        assertThat(measured("rebuilt.bytes")).isStrictlyBetween(0L, bytes);

        cluster.lookUntil("it is rebuilt", () -> measured("missing.seats") == 0);
        assertThat(missingWhenBegun).containsExactly(1L);
        assertThat(measured("rebuilt.bytes")).isEqualTo(bytes);
        assertReadFromTheFirstTwoSeats();
    }

    @Test
    void aScrubOfDaysRepairsTheLastChunkAndIsMeasuredAllAlong() throws IOException {
        Path file = files(0).get(0);
        byte[] intact = Files.readAllBytes(file);
        byte[] damaged = intact.clone();
        damaged[damaged.length - 1] ^= 1;
        Files.write(file, damaged);
        cluster.before(Operation.READ, () -> cluster.pass(60));
        for (int turn = 1; turn < STRIPES; turn++) {
            cluster.lookAfter(60);
            assertThat(measured("scrubbed.chunks")).as("a stripe in each turn").isEqualTo(4L * turn);
        }
        cluster.lookAfter(0);
        assertThat(measured("damages")).isOne();
        assertThat(file).hasBinaryContent(intact);
    }
}
