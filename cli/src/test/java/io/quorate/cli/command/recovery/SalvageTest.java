package io.quorate.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.salvage.ClusterSalvage;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Writes that only fenced replicas have are kept, reported and readable. */
@Tag("integration")
class SalvageTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    private final List<String> addresses = LocalCluster.freeAddresses(3);

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @BeforeEach
    void createNodes() throws IOException {
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    @Test
    void writesOfALostMajorityThatRanAloneAreReportedUntilTheyAreDiscarded() throws IOException {
        nodes.restartAt(addresses, "");
        nodes.run("init --server " + String.join(",", addresses));
        for (String engine : List.of("raft", "paxos")) {
            nodes.run("shards create " + engine + " --consensus " + engine);
            nodes.eventually("kv put " + engine + " early checkpointed --concern all");
            nodes.run("snapshot take " + engine);
        }
        nodes.stop("n2");
        nodes.stop("n3");
        nodes.run("recover --lost n2,n3 --yes");
        nodes.stop("n1");
        start(2);
        start(3);
        nodes.run("kv put raft paid acknowledged");
        nodes.run("kv put paxos paid acknowledged");
        nodes.stop("n3");

        start(1);
        await().atMost(LocalCluster.TIMEOUT).until(() -> ids("").size() == 2);
        assertThatThrownBy(() -> start(3)).hasMessageContaining("quorate salvage");

        assertThat(ids("")).hasSize(4);
        nodes.eventually("kv get raft early");
        nodes.eventually("kv get paxos early");
        for (String id : ids("")) {
            CommandRun status = nodes.attempt("status");
            assertThat(status.status()).isEqualTo(ExitCode.PARTLY.status());
            assertThat(status.out()).contains("was set aside", "quorate salvage read");
            String source = id.contains("-n3-") ? " --data-directory " + directory.resolve("n3") : "";
            assertThat(read(id, source))
                    .contains(
                            "\"key\":\"early\",\"value\":\"checkpointed\"",
                            "\"key\":\"paid\",\"value\":\"acknowledged\"");
            assertThat(nodes.attempt("salvage discard " + id + " --json").status())
                    .isEqualTo(ExitCode.USAGE.status());
            nodes.run("salvage discard " + id + " --yes");
        }
        nodes.giveUpLostVoters();
        nodes.eventually("status");
        assertThat(ids(" --data-directory " + directory.resolve("n2"))).isEmpty();
        assertThat(ids(" --data-directory " + directory.resolve("n3"))).hasSize(2);
    }

    @Test
    void aLaterGenerationDoesNotDeleteTheWritesOfAnEarlierOne() throws IOException {
        start(1);
        nodes.run("init --voters 1");
        for (String engine : ENGINES) {
            nodes.run("shards create " + engine + " --replicas 1 --consensus " + engine);
            nodes.run("kv put " + engine + " early checkpointed");
            nodes.run("snapshot take " + engine);
            nodes.run("kv put " + engine + " late logged");

            nodes.host("n1").shards().remove(new ShardId(engine), Generation.FIRST.recovered());

            assertThat(nodes.replica("n1", engine)).isEmpty();
        }
        nodes.stop("n1");
        start(1);

        List<String> ids =
                await().atMost(LocalCluster.TIMEOUT).until(() -> ids(""), all -> all.size() == ENGINES.size());
        for (String id : ids.subList(1, 3)) {
            assertThat(read(id, "")).contains("checkpointed", "\"value\":\"logged\"", "\"outcome\":\"applied\"");
        }
        read(ids.get(0), "");
        nodes.run("shards create copy --replicas 1 --consensus gossip");
        nodes.run("kv load copy --input " + directory.resolve(ids.get(0)));
        assertThat(nodes.run("kv scan copy")).contains("checkpointed", "logged");
        assertThat(nodes.attempt("salvage discard ../shards --yes").status()).isEqualTo(ExitCode.NOT_FOUND.status());
    }

    @Test
    void aReplicaThatCannotBeCopiedIsNotDeleted() throws IOException {
        start(1);
        nodes.run("init --voters 1");
        nodes.run("shards create s --replicas 1");
        nodes.run("kv put s k kept");
        Files.createFile(directory.resolve("n1/set-aside"));

        assertThatThrownBy(() -> nodes.host("n1").shards().setAsideAll("a test"))
                .hasMessageContaining("cannot be set aside");
        assertThatThrownBy(() -> nodes.host("n1").shards().remove(new ShardId("s"), Generation.FIRST))
                .isInstanceOf(IOException.class);

        nodes.stop("n1");
        Files.delete(directory.resolve("n1/set-aside"));
        assertThat(directory.resolve("n1/shards/s.aside")).hasContent("a test");
        start(1);
        assertThat(nodes.replica("n1", "s")).isEmpty();
        await().atMost(LocalCluster.TIMEOUT).until(() -> ids("").size() == 1);
        assertThat(read(ids("").get(0), "")).contains("kept");
    }

    @Test
    void theStoredNotesOnReplicasAndArchivesAreRead() throws IOException {
        start(1);
        nodes.run("init --voters 1");
        store("salvage/s-n9-0123abcd", """
                {"replica":{"id":"s-n9-0123abcd","node":"n9","shard":{"name":"s","generation":1,"engine":"raft","application":"kv"},
                "lastLsn":7,"reason":"it was declared lost","unread":""},"address":"%s"}""".formatted(addresses.get(1)));
        store("ended-archive/s", "{\"shard\":\"s\",\"place\":\"/archives/s\"}");

        assertThat(nodes.run("salvage list")).contains("s-n9-0123abcd", "it was declared lost");
        assertThat(nodes.attempt("status").out())
                .contains("the replica of s on n9 was set aside", "its archive at /archives/s ends");
    }

    @Test
    void aNodeWhosePortIsClosedForAMomentStillCountsAsTheHolder() throws IOException {
        start(1);
        start(2);
        nodes.run("init --voters 1 --server " + addresses.get(0) + "," + addresses.get(1));
        nodes.run("shards create s --nodes n2");
        nodes.run("kv put s k v");
        nodes.host("n2").shards().remove(new ShardId("s"), Generation.FIRST.recovered());
        MetadataShard metadata = new MetadataShard(nodes.replica("n1", "meta").orElseThrow());
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> !metadata.list("salvage/", ObjectNode.class).isEmpty());
        SetAsideReplica replica =
                new SetAsideDirectory(directory.resolve("n2")).list().get(0);
        nodes.stop("n2");

        try (ClusterAdmin admin =
                new ClusterAdmin(addresses.subList(0, 1), Optional.empty(), LocalCluster.TIMEOUT, line -> {})) {
            ClusterSalvage salvage = new ClusterSalvage(
                    NodeModules.calls(admin),
                    waiting -> assertThatCode(() -> start(2)).doesNotThrowAnyException());

            assertThat(salvage.discard(replica)).as("what is left to do").isEmpty();
        }
        assertThat(ids(" --data-directory " + directory.resolve("n2"))).doesNotContain(replica.id());
    }

    private void store(String key, String document) throws IOException {
        new MetadataShard(nodes.replica("n1", "meta").orElseThrow())
                .replace(Document.absent(key).to(Json.MAPPER.readTree(document)));
    }

    private void start(int node) throws IOException {
        nodes.startAt("n" + node, addresses.get(node - 1));
    }

    private List<String> ids(String source) throws IOException {
        return Json.MAPPER.readTree(nodes.run("salvage list --json" + source)).findValuesAsString("id");
    }

    private String read(String id, String source) throws IOException {
        nodes.run("salvage read " + id + " --save " + directory.resolve(id) + source);
        return Files.readString(directory.resolve(id), StandardCharsets.ISO_8859_1);
    }
}
