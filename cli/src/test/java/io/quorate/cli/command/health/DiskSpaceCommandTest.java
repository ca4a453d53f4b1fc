package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reserve that is larger than any disk makes a node's disk count as full. */
@Tag("integration")
class DiskSpaceCommandTest {

    private static final String FULL = "drain: 1s\ndiskReserve: 1000000GiB\n";
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int VALUE_BYTES = 400_000;

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.daemons(directory).init(3);
    }

    private static Bytes value() {
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        return Bytes.wrap(value);
    }

    private void awaitRefusal(String command, String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                nodes.attempt(command + " --timeout 500ms").err())
                        .contains("DISK_FULL", text));
    }

    private List<Path> largeTables() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> !file.startsWith(directory.resolve("n3"))
                            && file.toString().matches(".*\\.(sst|blob)")
                            && file.toFile().length() > VALUE_BYTES)
                    .toList();
        }
    }

    @Test
    void whatFreesSpaceWorksBelowTheReserve() throws IOException {
        try (QuorateClient client = QuorateClient.of(nodes.address(1))) {
            for (String engine : ENGINES) {
                nodes.run("shards create " + engine + " --consensus " + engine);
                KvClient.of(client.shard(new ShardId(engine)))
                        .withConcern(WriteConcern.ALL)
                        .put(Bytes.utf8("large"), value());
                nodes.run("kv put " + engine + " apple 3 --concern all");
                nodes.run("snapshot take " + engine);
            }
        }
        Path file = Files.writeString(directory.resolve("file"), "striped");
        nodes.run("raid put raft file " + file + " --redundancy raid5:2+1");
        nodes.start(1, FULL);
        nodes.start(2, FULL);
        nodes.stop(3);
        assertThat(largeTables()).isNotEmpty();

        awaitRefusal("shards create more --nodes n1,n2", "reserve");
        nodes.run("raid delete raft file --yes");
        for (String engine : ENGINES) {
            awaitRefusal("kv put " + engine + " apple 4", "reserve");
            nodes.run("kv delete " + engine + " large");
            nodes.run("peers remove " + engine + " n3");
        }
        await().atMost(TIMEOUT)
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(() -> assertThat(largeTables()).isEmpty());
        nodes.start(1, FULL);
        for (String engine : ENGINES) {
            assertThat(nodes.run("kv get " + engine + " apple")).isEqualToIgnoringNewLines("3");
            nodes.run("shards remove " + engine + " --yes");
        }
    }

    /** Only n2 is short of space, and it leads neither shard. */
    @Test
    void aDeadVoterOrReaderStopsItsOwnShardAndIsNamed() throws IOException {
        nodes.run("shards create witnessed --nodes n1,n3");
        nodes.run("peers add witnessed " + nodes.address(2) + " --role witness");
        nodes.run("shards create read --nodes n1 --consensus paxos");
        nodes.run("peers add read " + nodes.address(2));
        nodes.run("slots create read away");
        nodes.run("slots create read limited --max-bytes 1000000");
        nodes.start(2, FULL);
        nodes.stop(3);

        nodes.run("leader transfer read n1");
        awaitRefusal("shards create named --nodes n1,n2", "the disk of n2 has no room for shard named");
        assertThat(nodes.attempt("peers remove read n1").err()).contains("DISK_FULL", "no writes without n1");
        writeUntilRefused("witnessed", "peers remove");
        writeUntilRefused("read", "slot 'away'");
        assertThat(nodes.attempt("status --json").out()).contains("log_retained", "slot_invalidated", "slot 'limited'");
        assertThat(nodes.attempt("log tail read --slot limited").err()).contains("invalidated");

        nodes.run("kv delete read large");
        nodes.run("peers remove witnessed n3");
        nodes.run("slots drop read away --yes");
        nodes.run("kv put read apple 3");
        nodes.run("kv put witnessed apple 3");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.attempt("status --json").out()).doesNotContain("log_retained"));
    }

    private void writeUntilRefused(String shard, String holder) {
        nodes.run("kv put " + shard + " apple 1");
        Bytes value = value();
        try (QuorateClient client = QuorateClient.of(nodes.address(1))) {
            KvClient keys = KvClient.of(client.shard(new ShardId(shard)));
            for (int i = 0; i < 400; i++) {
                CompletableFuture<KvWritten> put = keys.putAsync(Bytes.utf8("large"), value);
                if (put.thenApply(written -> false)
                                .completeOnTimeout(true, 1, TimeUnit.SECONDS)
                                .join()
                        && nodes.attempt("status").out().contains("shard " + shard + ": writes are refused")) {
                    break;
                }
            }
        }
        awaitRefusal("kv put " + shard + " apple 2", holder);
    }
}
