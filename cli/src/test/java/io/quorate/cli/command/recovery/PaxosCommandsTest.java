package io.quorate.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The commands that make a shard from a copy of another one, with Paxos on both sides. */
@Tag("integration")
class PaxosCommandsTest {
    private static final int NODES = 3;
    private static final List<String> HALVES = List.of("low", "high");

    /** Long enough to be erasure-coded. */
    private static final String LARGE = "x".repeat(100_000);

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @Test
    void restoredAndSplitShardsKeepTheirEngineAndEveryWriteAcrossARestart() throws IOException {
        try (LocalCluster cluster = LocalCluster.daemons(directory)) {
            nodes = cluster;
            nodes.init(NODES);
            nodes.apply(
                    "{shards: {whole: {voters: 3, consensus: paxos}}, routes: {users: {ranges: [{shard: whole}]}}}");
            nodes.run("kv put users alice 1");
            nodes.run("snapshot take whole");

            restore();
            split();

            assertAllWritesArePresent();
            nodes.stopAll();
            nodes.startAll(NODES);
            assertAllWritesArePresent();
            assertThat(nodes.run("topology show"))
                    .containsPattern("restored:(\\n    .*)*\\n    consensus: paxos")
                    .containsPattern("low:(\\n    .*)*\\n    consensus: paxos")
                    .containsPattern("high:(\\n    .*)*\\n    coding: 2");
        }
    }

    private void restore() throws IOException {
        Path archive = directory.resolve("archive");
        nodes.run("archive start whole " + archive + " --flush 1s");
        long wanted =
                json(nodes.run("kv put users bob early --json")).path("lsn").asLong();
        nodes.run("kv put users bob late");
        await("both writes are archived").atMost(TwoClusters.PATIENCE).untilAsserted(() -> {
            JsonNode listed =
                    json(CommandRun.run("archive list " + archive + " --json").out());
            assertThat(listed.path("end").asLong()).isGreaterThan(wanted);
        });
        nodes.run("restore restored --consensus paxos --archive " + archive + " --to-lsn " + wanted);
        nodes.run("kv put restored carol 3");
    }

    private void split() {
        nodes.run("standby create low --consensus paxos");
        nodes.run("standby create high --consensus paxos --coding 2");
        HALVES.forEach(half ->
                nodes.run("standby attach whole " + nodes.servers(NODES) + " --as " + half + " --name " + half));
        awaitCopies();
        nodes.run("kv put users zoe " + LARGE);
        nodes.run("standby demote whole --yes");
        awaitCopies();
        HALVES.forEach(half -> nodes.run("standby promote " + half + " --yes"));
        nodes.apply("routes: {users: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        nodes.run("kv put users dave 4");
        nodes.run("kv put users yann 5");
    }

    private void assertAllWritesArePresent() {
        assertThat(values("restored", "alice", "bob", "carol")).containsExactly("1", "early", "3");
        assertThat(values("users", "alice", "bob", "zoe")).containsExactly("1", "late", LARGE);
        assertThat(nodes.run("kv get low dave")).isEqualTo("4");
        assertThat(nodes.run("kv get high yann")).isEqualTo("5");
        CommandRun stale = CommandRun.of("kv", "put", "whole", "alice", "2", "--server", nodes.servers(NODES));
        assertThat(stale.status()).as("%s", stale).isNotZero();
        assertThat(stale.err()).containsIgnoringCase("standby");
    }

    /** Reads on followers, which must have the state, too. */
    private List<String> values(String shard, String... keys) {
        return List.of(keys).stream()
                .map(key -> nodes.run("kv get " + shard + " " + key + " --read-from secondary"))
                .toList();
    }

    private void awaitCopies() {
        await("both halves have everything")
                .atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> assertThat(nodes.run("standby list whole"))
                        .containsPattern("(?m)^low .*, 0 entries behind")
                        .containsPattern("(?m)^high .*, 0 entries behind"));
    }

    private static JsonNode json(String text) throws IOException {
        return LocalCluster.ONE_OBJECT.readTree(text);
    }
}
