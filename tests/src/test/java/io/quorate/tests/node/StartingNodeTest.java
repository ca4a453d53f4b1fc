package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's port is open while it opens its Paxos shards. Clients wait for those, and do not take them for unknown. */
@Tag("integration")
class StartingNodeTest {
    private static final List<ShardId> SHARDS =
            IntStream.range(0, 8).mapToObj(i -> new ShardId("s" + i)).toList();

    private volatile CompletableFuture<Void> mayOpen = CompletableFuture.completedFuture(null);

    @TempDir
    Path directory;

    /** The threads that open shards wait here. The starting thread also makes applications, but before the port is open. */
    private Application slowLedger(String address) {
        if (NodeProcesses.canConnect(Integer.parseInt(address.substring(address.indexOf(':') + 1)))) {
            mayOpen.join();
        }
        return new Ledger();
    }

    @Test
    void aShardThatIsNotOpenYetIsUnavailableAndNotUnknown() throws Exception {
        AtomicReference<String> address = new AtomicReference<>();
        try (LocalCluster nodes =
                LocalCluster.embedded(directory, name -> mayOpen.isDone() ? new Ledger() : slowLedger(address.get()))) {
            nodes.startAll(1);
            address.set(nodes.address(1));
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(1);
                SHARDS.forEach(
                        shard -> admin.typed().createShard(shard, Ledger.NAME, List.of(), 1, Consensus.of("paxos")));
            }
            nodes.stop(1);

            mayOpen = new CompletableFuture<>();
            FutureTask<?> start = new FutureTask<>(() -> nodes.start(1));
            new Thread(start).start();
            try (QuorateClient client = nodes.client()) {
                CompletableFuture<AppendOutcome> write =
                        client.shard(SHARDS.get(0)).append(Bytes.utf8("entry"));
                try {
                    assertThatThrownBy(() -> client.shard(new ShardId("absent")).queryAndWait(Bytes.EMPTY))
                            .isInstanceOfSatisfying(
                                    ReadUnavailableException.class,
                                    refusal -> assertThat(refusal.reason()).isEqualTo(RejectReason.UNKNOWN_SHARD));
                    assertThat(start).isNotDone();
                } finally {
                    mayOpen.complete(null);
                    start.get();
                }
                assertThat(write.join()).isInstanceOf(AppendOutcome.Committed.class);
            }
        }
    }

    @Test
    void aShardWhoseOnlyReplicaIsDamagedIsNotUnknownEither() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory).init(1)) {
            nodes.run("shards create orders --replicas 1");
            nodes.run("kv put orders apple red");
            nodes.run("snapshot take orders");
            nodes.stop(1);
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path table :
                        files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                    if (new String(Files.readAllBytes(table), StandardCharsets.ISO_8859_1).contains("apple")) {
                        Files.writeString(table, "apple");
                    }
                }
            }
            nodes.start(1);

            assertThat(nodes.expect(ExitCode.UNAVAILABLE, "kv get orders apple --timeout 5s")
                            .err())
                    .contains("which is damaged");
        }
    }
}
