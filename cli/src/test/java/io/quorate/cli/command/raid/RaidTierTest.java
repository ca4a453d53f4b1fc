package io.quorate.cli.command.raid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.DiskUsage;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Old log that a slot holds back moves to stripes, and is read there as before. */
@Tag("integration")
class RaidTierTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final ShardId EVENTS = new ShardId("events");
    /** Two segments and a part of a third. */
    private static final int ENTRIES = 750;

    private static final int VALUE_BYTES = 200_000;

    @TempDir
    private Path directory;

    private long keptBytes(int node) throws IOException {
        Path committed = directory.resolve("n" + node);
        try (Stream<Path> files = Files.walk(committed)) {
            return files.filter(file -> file.toString().endsWith(".wal"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private static int read(ClusterAdmin admin, Lsn from) {
        int entries = 0;
        LogSlice slice = admin.tail(EVENTS, from, Duration.ZERO);
        while (!slice.entries().isEmpty()) {
            for (LogEntry entry : slice.entries()) {
                assertThat(entry.payload().length()).isGreaterThanOrEqualTo(VALUE_BYTES);
                entries++;
            }
            slice = admin.tail(EVENTS, slice.next(), Duration.ZERO);
        }
        return entries;
    }

    private static void assertConversionCanBeGivenUp(StripedStore store) throws IOException {
        StripedObject segment = store.survey().objects().published().get(0);
        InputStream broken = InputStream.nullInputStream();
        broken.close();
        assertThatThrownBy(
                        () -> store.write(new NewObject(segment.name(), segment.form(), Optional.of(segment)), broken))
                .hasMessageContaining("closed");
        assertThat(store.survey().objects().drafts()).isEmpty();
        assertThat(store.find(segment.name())).contains(segment);
    }

    /** A node fails while a segment is written anew by somebody who would do with two of three copies. */
    private void assertNotReplacedByFewerChunks(StripedStore store) throws IOException {
        StripedObject segment = store.survey().objects().published().get(0);
        NewObject copies = new NewObject(
                        segment.name(), new StripeForm(Redundancy.parse("raid1:3"), 1 << 20), Optional.of(segment))
                .besideACopy();
        InputStream losesAFile = new InputStream() {
            @Override
            public int read() throws IOException {
                try (Stream<Path> files = Files.walk(directory.resolve("n3").resolve("chunks"))) {
                    for (Path part : files.filter(file -> file.toString().endsWith(".part"))
                            .toList()) {
                        Files.delete(part);
                    }
                }
                return -1;
            }
        };
        assertThatThrownBy(() -> store.write(copies, new SequenceInputStream(losesAFile, store.read(segment))))
                .hasMessageContaining("2 of 3 nodes are left, and raid1:3 needs 3 at least");
        assertThat(store.survey().objects().drafts()).isEmpty();
        assertThat(store.find(segment.name())).contains(segment);
    }

    @Test
    void logThatIsHeldBackMovesToStripesAndIsReadThere() throws Exception {
        try (LocalCluster cluster = LocalCluster.withShards(directory, "");
                ClusterAdmin admin = ClusterAdmin.of(cluster.servers(3).split(","))) {
            JsonNode created = cluster.json(ExitCode.OK, "slots", "create", "events", "reader");
            Lsn first = new Lsn(created.path("lsn").asLong() + 1);
            try (QuorateClient client = QuorateClient.create(
                    ClientConfig.of(cluster.servers(3).split(",")).withTimeout(PATIENCE))) {
                append(client.shard(EVENTS));
            }
            cluster.json(ExitCode.OK, "raid", "tier", "events", "--redundancy", "raid5:2+1", "--copies", "0B");
            await().atMost(PATIENCE)
                    .until(() -> cluster.json(ExitCode.OK, "raid", "status", "events")
                                    .path("files")
                                    .size()
                            == 2);
            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                    .untilAsserted(() -> {
                        cluster.json(
                                ExitCode.OK,
                                "snapshot",
                                "take",
                                "events"); // members hear of what was committed a little later
                        for (int node = 1; node <= 3; node++) {
                            assertThat(keptBytes(node))
                                    .as("the open segment is left")
                                    .isLessThan(70_000_000);
                        }
                    });
            assertThat(DiskUsage.ofChunks(directory)
                            / cluster.json(ExitCode.OK, "raid", "status", "events")
                                    .path("bytes")
                                    .asDouble())
                    .isBetween(1.5, 1.55);
            assertThat(read(admin, first)).isEqualTo(ENTRIES);
            JsonNode slot = cluster.json(ExitCode.OK, "slots", "list", "events")
                    .path("slots")
                    .path(0);
            assertThat(slot.path("heldBytes").asLong()).isGreaterThan((long) ENTRIES * VALUE_BYTES);
            cluster.assertFails(
                    ExitCode.REFUSED,
                    "is the shard's own log",
                    "raid",
                    "delete",
                    "events",
                    cluster.json(ExitCode.OK, "raid", "status", "events")
                            .path("files")
                            .path(0)
                            .path("name")
                            .asString(),
                    "--yes");
            try (ClusterObjects objects = admin.objects(EVENTS)) {
                assertConversionCanBeGivenUp(objects.store());
                assertNotReplacedByFewerChunks(objects.store());
            }
            cluster.json(ExitCode.OK, "slots", "drop", "events", "reader", "--yes");
            await().atMost(PATIENCE)
                    .until(() -> cluster.json(ExitCode.OK, "raid", "status", "events")
                            .path("files")
                            .isEmpty());
        }
    }

    private static void append(ShardClient shard) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(1).nextBytes(value);
        Bytes command = LogCommand.append(Bytes.wrap(value)).encode();
        for (int sent = 0; sent < ENTRIES; sent += 16) {
            assertThat(Stream.generate(() -> shard.append(command))
                            .limit(Math.min(16, ENTRIES - sent))
                            .toList())
                    .allSatisfy(outcome -> assertThat(outcome.join()).isInstanceOf(AppendOutcome.Committed.class));
        }
    }
}
