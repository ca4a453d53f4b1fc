package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.ManualShell;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.guides.ReadmeTest;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.manual.ManualPage;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gossip shards as a user sees them, on three nodes in this process. */
class GossipCommandsTest {
    private static final ManualPage PAGE = ManualPage.of("docs/gossip.md");
    private static final ShardId CARTS = new ShardId("carts");
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @BeforeEach
    void prepareNodes() {
        nodes = LocalCluster.daemons(directory);
    }

    @AfterEach
    void stopTheNodes() throws IOException {
        nodes.close();
    }

    private String at(int node, String arguments) {
        return nodes.run(arguments + " --server " + nodes.address(node));
    }

    private CommandRun attempt(int node, String arguments) {
        return nodes.attempt(arguments + " --server " + nodes.address(node), progress -> {});
    }

    private static String token(String written) {
        return written.substring(written.lastIndexOf(' ') + 1);
    }

    private QuorateClient client(int node) {
        return QuorateClient.create(ClientConfig.of(nodes.address(node)).withTimeout(TwoClusters.PATIENCE));
    }

    @Test
    void everyReplicaTakesWritesAndATokenShowsThemAtAnother() throws IOException {
        nodes.init(3).run("shards create carts --consensus gossip");
        for (int node = 1; node <= 3; node++) {
            String written = at(node, "kv put carts k" + node + " v" + node);
            assertThat(written).matches("on n\\d, concern quorum=2, token \\S+");
            assertThat(at(node % 3 + 1, "kv get carts k" + node + " --token " + token(written)))
                    .isEqualTo("v" + node);
        }
        nodes.run("shards create likes --consensus gossip");
        String foreign = token(at(1, "kv put likes k1 other"));
        assertThat(attempt(1, "kv get carts k1 --token " + foreign))
                .satisfies(run -> assertThat(run.status()).isEqualTo(ExitCode.REFUSED.status()))
                .satisfies(run -> assertThat(run.err()).contains("another shard"));
        assertThat(attempt(1, "kv cas carts k1 --expect v1 --set v2"))
                .satisfies(run -> assertThat(run.status()).isEqualTo(ExitCode.REFUSED.status()))
                .satisfies(run -> assertThat(run.err()).contains("compare-and-set", "use a counter"));
        assertThat(attempt(1, "kv get carts k1 --consistency linearizable").err())
                .contains("need a total order", "--token");
        assertThat(attempt(1, "conflicts list meta").err()).contains("this command is for gossip shards");
    }

    @Tag("integration")
    @Test
    void aLoneReplicaServesAfterARestartAndItsConflictsCanBeResolved() throws IOException {
        nodes.init(3).run("shards create carts --consensus gossip");
        for (int node = 1; node <= 3; node++) {
            at(node, "kv put carts ready" + node + " yes --concern all");
        }
        nodes.stopAll(List.of("n2", "n3"));
        String first = token(at(1, "kv put carts ann apples"));
        assertThat(attempt(1, "crdt counter carts visits --by 2 --concern majority --timeout 5s")
                        .status())
                .isEqualTo(ExitCode.PARTLY.status());
        nodes.stop("n1");
        nodes.start("n2");
        String second = at(2, "kv put carts ann pears");
        assertThat(second).startsWith("on n2, concern one,");
        at(2, "crdt counter carts visits --by 3");
        assertThat(attempt(2, "kv get carts ann --timeout 3s --token " + first).status())
                .isEqualTo(ExitCode.UNAVAILABLE.status());

        nodes.startAll(List.of("n1", "n3"));
        String listed = at(3, "conflicts list carts --token " + first + " --token " + token(second));
        assertThat(listed).contains("ann\tcontext ", "apples\tn1", "pears\tn2");
        // Without the context, a replica that lacks one of the writes may answer, and would leave it as a sibling.
        String context = token(listed.lines().findFirst().orElseThrow());
        String resolved = token(at(3, "conflicts resolve carts ann --set both --context " + context));
        assertThat(at(1, "conflicts list carts --token " + resolved)).doesNotContain("ann");
        assertThat(at(2, "kv get carts ann --token " + resolved)).isEqualTo("both");
        await().atMost(TwoClusters.PATIENCE)
                .untilAsserted(() -> assertThat(at(3, "kv get carts visits")).isEqualTo("5"));
    }

    @Tag("integration")
    @Test
    void theCommandsOfTheManualRunAndAnExportLoadsIntoAnotherShard() throws Exception {
        try (ManualShell shell = new ManualShell(directory, "/tmp/q")) {
            List<String> start = ReadmeTest.GUIDE.blocks("## Start three nodes", "sh");
            shell.run(start.get(0));
            shell.start("n2", "n3");
            shell.run(start.get(1).lines().limit(2).collect(Collectors.joining("\n")));
            for (String heading : List.of("## Write and read", "## Counters, sets and maps", "## Back up a shard")) {
                shell.run(PAGE.blocks(heading, "sh").get(0));
            }
            assertThat(shell.quorate("kv scan restored"))
                    .isEqualTo(shell.quorate("kv scan carts"))
                    .contains("ann\tapples", "visits\t5", "tags\tnew\tsale", "bob\tapples=3");

            String servers = " --timeout 60s --server " + System.getProperty("QUORATE_SERVER");
            Path export = directory.resolve("carts.export");
            assertThat(CommandRun.of(("kv export carts --save " + export + servers).split(" "))
                            .err())
                    .contains("exists");
            byte[] whole = Files.readAllBytes(export);
            Files.write(export, Arrays.copyOf(whole, whole.length - 1));
            shell.quorate("shards create empty --consensus gossip");
            assertThat(CommandRun.of(("kv load empty --input " + export + servers).split(" "))
                            .err())
                    .contains("truncated", "nothing was loaded");
            assertThat(shell.quorate("kv scan empty")).startsWith("(0 entries");

            InputStream standardInput = System.in;
            System.setIn(new ByteArrayInputStream(whole));
            try {
                assertThat(CommandRun.of(("kv load empty --input -" + servers).split(" "))
                                .out())
                        .startsWith("loaded ")
                        .doesNotStartWith("loaded 0");
            } finally {
                System.setIn(standardInput);
            }
        }
    }

    @Tag("integration")
    @Test
    void aJavaClientMovesToAnotherReplicaAndReadsItsOwnWrites() throws IOException {
        nodes.init(3).run("shards create carts --consensus gossip");
        try (QuorateClient client = client(1)) {
            KvClient kv = KvClient.of(client.shard(CARTS));
            KvWritten first = kv.withConcern(WriteConcern.ALL).put(KEY, Bytes.utf8("one"));
            assertThatThrownBy(() ->
                            kv.withConsistency(ReadConsistency.LINEARIZABLE).get(KEY))
                    .hasMessageContaining("token");
            assertThatThrownBy(() -> MultiMasterClient.of(client.shard(CARTS)).increment(KEY, 1))
                    .isInstanceOfSatisfying(
                            KvWriteException.class,
                            refused -> assertThat(refused.mayHaveHappened()).isFalse());
            assertThat(client.orderedWriter(CARTS)
                            .append(KvCommand.delete(KEY).encode())
                            .join())
                    .isInstanceOf(Rejected.class);

            NodeId used = first.receipt().orElseThrow().replica();
            nodes.stop(used.value());

            SessionToken token = SessionToken.parse(first.token().toString());
            assertThat(kv.after(token).get(KEY).orElseThrow().value().utf8()).isEqualTo("one");
            assertThat(kv.scan(KvQuery.prefix(Bytes.EMPTY), 10))
                    .extracting(KvEntry::key)
                    .containsExactly(KEY);
            assertThat(kv.delete(KEY).receipt().orElseThrow().replica()).isNotEqualTo(used);
            assertThat(kv.get(KEY)).isEmpty();
        }
    }
}
