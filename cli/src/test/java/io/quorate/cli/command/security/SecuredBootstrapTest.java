package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Forms a cluster from the nodes' files, with mutual TLS and roles. */
@Tag("integration")
class SecuredBootstrapTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final List<String> peers =
            FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();

    @TempDir
    private Path directory;

    @Test
    void everyNodesClientWritesAndAWipedNodeCanBeReplaced() throws IOException {
        TrialCredentials credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3");
        try (NodeDaemon n1 = start(1, "d1", credentials);
                NodeDaemon n2 = start(2, "d2", credentials)) {
            try (NodeDaemon n3 = start(3, "d3", credentials)) {
                List.of(n1, n2, n3).forEach(SecuredBootstrapTest::writeToAllVoters);
            }
            try (NodeDaemon wiped = start(3, "empty", credentials)) {
                assertThat(wiped.server().isReady()).isFalse();
                CommandRun.run("nodes replace n3 " + peers.get(2) + " --server " + peers.get(0)
                        + credentials.tokenOptions("operator"));
                writeToAllVoters(wiped);
                assertThat(wiped.node().identity().cluster())
                        .isEqualTo(n1.node().identity().cluster());
                assertThat(wiped.server().samples().get("quorate_apply_seconds_count"))
                        .anyMatch(sample -> sample.labels().containsValue("orders"));
            }
        }
    }

    private static void writeToAllVoters(NodeDaemon daemon) {
        daemon.node().awaitFormed(TIMEOUT);
        Bytes put = KvCommand.put(Bytes.utf8("k"), Bytes.EMPTY).encode();
        assertThat(daemon.node().client().shard(new ShardId("orders")).appendAndWait(put, WriteConcern.ALL, TIMEOUT))
                .isInstanceOfSatisfying(
                        AppendOutcome.Committed.class,
                        done -> assertThat(done.missing()).isEmpty());
    }

    private NodeDaemon start(int node, String disk, TrialCredentials credentials) throws IOException {
        String text = "node: n%d\nlisten: %s\ndataDirectory: %s\nbootstrap: {peers: %s, shards: [{name: orders}]}\n%s"
                .formatted(node, peers.get(node - 1), disk, peers, credentials.settings("n" + node));
        return NodeDaemon.start(
                ConfigFile.read(Files.writeString(directory.resolve(disk + ".yaml"), text)),
                ApplicationCatalog.builtIn());
    }
}
