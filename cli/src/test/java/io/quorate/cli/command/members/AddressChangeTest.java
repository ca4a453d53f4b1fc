package io.quorate.cli.command.members;

import static io.quorate.cli.fixture.LocalCluster.freeAddresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Nodes that restart at other addresses with their data. */
@Tag("integration")
class AddressChangeTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final List<String> NO_SEEDS = List.of();

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private final List<String> written = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private List<String> bootstrap(int count, Optional<TlsFiles> tls) throws IOException {
        List<String> addresses = freeAddresses(count);
        nodes = LocalCluster.daemons(
                        directory,
                        "drain: 1ms\n"
                                + tls.map(files -> "tls: {certificate: %s, key: %s, ca: %s}"
                                                .formatted(files.certificate(), files.privateKey(), files.trusted()))
                                        .orElse(""))
                .askingFirstNode()
                .withOptions(tls.map(files -> "--tls-ca %s --tls-cert %s --tls-key %s"
                                .formatted(files.trusted(), files.certificate(), files.privateKey()))
                        .orElse(""));
        nodes.restartAt(addresses, "");
        nodes.run("init --server " + String.join(",", addresses));
        return addresses;
    }

    private void createShards(String members) {
        ENGINES.forEach(
                engine -> nodes.run("shards create " + engine + " --consensus " + engine + " --nodes " + members));
    }

    /** Every replica must take a new write, and no earlier one may be missing. */
    private void assertAllTakePart(String key) {
        awaitSettled(nodes);
        written.add(key);
        for (String shard : ENGINES) {
            nodes.eventually("kv put " + shard + " " + key + " value --concern all");
            assertThat(nodes.run("kv scan " + shard)).contains(written);
        }
    }

    @Test
    void underTlsOneNodeMovesThenAllSwapThenAllMoveAndRestart() throws Exception {
        List<String> first = bootstrap(4, Optional.of(TestCertificates.make(directory, "own", "EC")));
        createShards("n1,n2,n3");
        Path file = Files.writeString(directory.resolve("file"), "striped ".repeat(10_000));
        nodes.run("raid put raft file " + file + " --redundancy raid0:4 --chunk 4KiB");
        assertAllTakePart("unmoved");

        nodes.stop("n3");
        nodes.startAt("n3", freeAddresses(1).get(0));
        assertAllTakePart("one-moved");

        nodes.restartAt(List.of(first.get(1), nodes.address("n3"), first.get(3), first.get(0)), "");
        assertAllTakePart("swapped");

        List<String> next = freeAddresses(4);
        nodes.restartAt(next, "");
        assertThat(nodes.attempt("status --server " + String.join(",", next)).out())
                .contains("n1 has moved from " + first.get(1) + " to " + next.get(0), "'seeds'");
        nodes.stop("n4");
        nodes.startAt("n4", next.get(3), "seeds: " + next);
        assertAllTakePart("all-moved");

        nodes.restartAt(next, "");
        for (String shard : ENGINES) {
            nodes.run("peers add " + shard + " " + next.get(1));
            nodes.run("peers add " + shard + " " + next.get(3));
            nodes.run("peers remove " + shard + " n3");
        }
        nodes.run("shards create later --replicas 4");
        assertAllTakePart("restarted");
        nodes.run("raid get raft file --save " + directory.resolve("read"));
        assertThat(directory.resolve("read")).hasSameBinaryContentAs(file);
    }

    @Test
    void theOnlyNodeMovesWithoutABookWhileAnotherClusterTakesItsAddress() throws IOException {
        List<String> old = bootstrap(1, Optional.empty());
        createShards("n1");
        assertAllTakePart("unmoved");
        nodes.stop("n1");
        Files.delete(directory.resolve("n1/ADDRESSES")); // as the first release leaves a directory
        List<String> next = freeAddresses(1);

        try (LocalCluster strangers = LocalCluster.daemons(directory.resolve("strangers"), "drain: 1ms")
                .askingFirstNode()) {
            strangers.restartAt(old, "seeds: " + next);
            strangers.run("init");
            strangers.run("shards create raft --replicas 1");
            nodes.restartAt(next, "seeds: " + old);

            assertAllTakePart("elsewhere");
            awaitSettled(strangers);
            assertThat(strangers.run("kv scan raft")).doesNotContain(written);
        }
    }

    @Test
    void aNodeAtTheAddressOfADeadMemberIsNotTakenForIt() throws IOException {
        List<String> first = bootstrap(4, Optional.empty());
        nodes.run("shards create four --replicas 4");
        nodes.run("shards create three --nodes n1,n2,n3");
        nodes.run("shards create gossip --consensus gossip --nodes n1,n2,n3");
        awaitSettled(nodes);
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(first.get(0)).withTimeout(LocalCluster.TIMEOUT))) {
            KvClient three = KvClient.of(client.shard(new ShardId("three")));
            three.put(Bytes.utf8("key"), Bytes.utf8("value"));
            nodes.stop("n2");
            nodes.stop("n3");
            nodes.startAt("n2", first.get(2));
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> !nodes.run("shards list --json").contains(first.get(1)));
            nodes.eventually("leader transfer three n2");
            three.put(Bytes.utf8("key"), Bytes.utf8("the client follows"));
        }

        assertThat(nodes.run("leader balance --dry-run")).doesNotContain("n3");
        assertThat(nodes.attempt("status").out()).contains("3 of 4 nodes up", "n3 does not answer");
        assertThat(nodes.attempt("kv put three key value --concern all --timeout 2s")
                        .status())
                .as("concern all")
                .isNotZero();
        assertThat(nodes.attempt("peers remove three n1 --timeout 3s").status()).isEqualTo(ExitCode.REFUSED.status());
        try (AdminClient olderCommand = new AdminClient(Optional.empty())) {
            ObjectNode close =
                    AdminJson.write(nodes.replica("n2", "three").orElseThrow().descriptor());
            assertThatThrownBy(() -> olderCommand.call(first.get(2), "shard.close", close, LocalCluster.TIMEOUT))
                    .hasMessageContaining("[n2, n3]");
        }
        for (String shard : List.of("three", "gossip")) {
            nodes.run("peers remove " + shard + " n3");
            assertThat(nodes.replica("n2", shard))
                    .as("n2's replica of " + shard)
                    .isPresent();
        }

        nodes.eventually("leader transfer four n1");
        nodes.run("kv put four key value");
        nodes.stop("n4");
        assertThat(nodes.attempt("kv put four key lost --timeout 2s").status())
                .as("a write on two voters of four")
                .isNotZero();
    }

    /** Waits until the cluster is healthy, and its status and metadata name each node at its current address only. */
    private static void awaitSettled(LocalCluster cluster) {
        await("current addresses").atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            for (String command : List.of("status", "nodes list", "shards list")) {
                List<JsonNode> peers = LocalCluster.ONE_OBJECT
                        .readTree(cluster.run(command + " --json"))
                        .findParents("address");
                assertThat(peers).as(command).isNotEmpty().allSatisfy(peer -> {
                    String node =
                            peer.path(peer.has("id") ? "id" : "peer").asString().split("\\.")[0];
                    assertThat(cluster.running()).containsKey(node);
                    assertThat(peer.path("address").asString()).isEqualTo(cluster.address(node));
                });
            }
        });
    }
}
