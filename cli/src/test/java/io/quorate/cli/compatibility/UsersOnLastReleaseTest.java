package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Forwards requests to a node of release 0.9, as the HTTP port of this build does when that node leads. */
@Tag("release")
class UsersOnLastReleaseTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final String CAUSE = "runs release 0.9, which has no end users";

    private final String server = "127.0.0.1:" + FreePorts.pick(1).getFirst();

    @TempDir
    private Path directory;

    @Test
    void theReleaseGetsTheRequestsOfATokenAndNoneOfAUser() throws Exception {
        Build release = Build.release(directory);
        Path config = Files.writeString(
                directory.resolve("n1.yaml"), "{node: n1, listen: '%s', dataDirectory: n1}".formatted(server));
        Path out = directory.resolve("n1.out");
        Process node = release.start(
                out, directory.resolve("n1.log"), Build.MAIN, "node", "--config", "" + config, "--end-with-parent");
        try (QuorateClient client = QuorateClient.create(ClientConfig.of(server).withTimeout(Duration.ofSeconds(3)))) {
            eventually().until(() -> Files.readString(out).contains("n1"));
            release.run("init --voters 1 --server " + server, directory);
            release.run("shards create orders --replicas 1 --server " + server, directory);
            ShardClient shard = ClientWorkers.direct(client, new ShardId("orders"));
            KvClient worker = KvClient.of(ClientWorkers.forwardedFor(shard, "worker"));
            KvClient user = KvClient.of(ClientWorkers.forwardedFor(shard, "login|ann"));

            eventually().ignoreExceptions().untilAsserted(() -> worker.put(KEY, Bytes.utf8("of the worker")));
            assertThatThrownBy(() -> user.put(KEY, Bytes.utf8("of the user"))).hasMessageContaining(CAUSE);
            assertThatThrownBy(() -> user.get(KEY)).hasMessageContaining(CAUSE);
            assertThat(worker.get(KEY).orElseThrow().value()).isEqualTo(Bytes.utf8("of the worker"));
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }
}
