package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.cluster.SmallDisk;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node on a {@link SmallDisk}. The tests know no place where space could stay: they look at the whole directory, and at {@code status}. */
@Tag("integration")
class SmallDiskTest {
    private static final long DISK_BYTES = 256 << 20;
    private static final int VALUE_BYTES = 50_000;

    record Key(String name) {}

    record Note(String name, byte[] body) {}

    record Copy(byte[] body) {}

    sealed interface Call<R> extends Request<R> {}

    record Churn(String name, byte[] body) implements Call<Void> {}

    record Mail(String name, byte[] body) implements Call<Void> {}

    record Expire(String name, byte[] body) implements Call<Void> {}

    private static final Table<Key, Note> NOTES = Table.of("notes", Key.class, Note.class);
    private static final Outbox<Copy> COPIES = Outbox.of("copies", Copy.class);
    private static final Schema SCHEMA = Schema.builder("notes", Call.class)
            .table(NOTES)
            .outbox(COPIES)
            .command(Churn.class, (it, state) -> {
                state.put(NOTES, new Note(it.name(), noise(state.random())));
                state.emit(COPIES, new Copy(noise(state.random())));
                state.send(new Mail("to " + it.name(), noise(state.random())));
                state.schedule(NOTES, new Key(it.name()), Duration.ofMillis(100), new Expire(it.name(), it.body()));
                return null;
            })
            .message(Mail.class, (it, state) -> {
                state.put(NOTES, new Note("mail", it.body()));
                return null;
            })
            .timer(Expire.class, (it, state) -> {
                state.delete(NOTES, new Key(it.name()));
                return null;
            })
            .build();

    private final RandomGenerator random = new SplittableRandom(1);

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private QuorateClient client;
    private SmallDisk disk;

    private static byte[] noise(RandomGenerator random) {
        byte[] bytes = new byte[VALUE_BYTES];
        random.nextBytes(bytes);
        return bytes;
    }

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.daemons(directory, name -> new TableApplication(SCHEMA));
        nodes.start(1, "diskReserve: 32MiB\ncheckpoint: {interval: 1h}\n");
        nodes.run("init");
        disk = new SmallDisk(nodes, 1, DISK_BYTES);
        client = QuorateClient.of(nodes.address(1));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        nodes.close();
    }

    /** The writer waits long before the disk is full, so the space must return without that, and a slow machine changes nothing. */
    private void awaitRoom() {
        await("the node releases space")
                .pollDelay(Duration.ZERO)
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> disk.usedBytes() < DISK_BYTES / 8 * 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void churnOfRowsMessagesEventsAndTimersStaysWithinTheDisk(String engine) {
        nodes.run("shards create notes --application notes --consensus " + engine);
        TableClient notes = TableClient.of(SCHEMA, client.shard(new ShardId("notes")));

        // Each command leaves about ten copies of a value, so these fill the disk twice.
        for (int i = 0; i < 2 * DISK_BYTES / VALUE_BYTES / 10; i++) {
            notes.call(new Churn("note " + i, noise(random)));
            if (i % 20 == 0) {
                notes.deliverBatches(COPIES, events -> {});
                awaitRoom();
            }
        }

        nodes.eventually("status");
        assertThat(disk.peakBytes()).isLessThan(DISK_BYTES);
    }

    @Test
    void overwrittenKeysOfAGossipShardStayWithinTheDisk() {
        nodes.run("shards create keys --consensus gossip");
        KvClient keys = KvClient.of(client.shard(new ShardId("keys")));

        for (int i = 0; i < DISK_BYTES / VALUE_BYTES; i++) {
            keys.put(Bytes.utf8("key " + i % 100), Bytes.wrap(noise(random)));
            if (i % 100 == 0) {
                awaitRoom();
            }
        }

        nodes.eventually("status");
        assertThat(disk.peakBytes()).isLessThan(DISK_BYTES);
    }

    @Test
    void anOutboxIsDrainedWhileTheDiskIsFull() throws IOException {
        nodes.run("shards create notes --application notes");
        TableClient notes = TableClient.of(SCHEMA, client.shard(new ShardId("notes")));
        notes.call(new Churn("note", noise(random)));
        Files.write(nodes.data(1).resolve("foreign"), new byte[(int) (DISK_BYTES - disk.usedBytes() - (24 << 20))]);
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.attempt("status").out()).contains("disk_full"));

        assertThat(notes.deliver(COPIES, event -> {})).isEqualTo(1);
        assertThat(nodes.run("tables list notes")).contains("copies: 0 pending events");
    }

    @Test
    void aFullDiskRecoversByTheStepsThatStatusNames() throws IOException {
        nodes.run("shards create keys");
        nodes.run("slots create keys away");
        KvClient keys = KvClient.of(client.shard(new ShardId("keys")));
        int count = 1000;
        for (int i = 0; i < count; i++) {
            keys.put(Bytes.utf8("key " + i), Bytes.wrap(noise(random)));
        }
        nodes.run("snapshot take keys");
        Files.write(nodes.data(1).resolve("foreign"), new byte[140 << 20]);

        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.attempt("status").out())
                        .contains("shard_down", "disk_full", "MiB of other files", "MiB of shard keys")
                        .contains("MiB of log for the slots of shard keys", "quorate slots list keys", "delete rows")
                        .doesNotContain("recover"));
        nodes.run("slots drop keys away --yes");
        for (int i = 0; i < count; i++) {
            keys.delete(Bytes.utf8("key " + i));
        }

        nodes.eventually("status");
        nodes.run("kv put keys apple red");
    }
}
