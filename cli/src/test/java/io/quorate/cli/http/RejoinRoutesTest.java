package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.Main;
import io.quorate.cli.process.FreePorts;
import io.quorate.failover.recovery.SalvageAdmin;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rejoin over HTTP, on one node that has both the former primary and its successor. */
@Tag("integration")
class RejoinRoutesTest {
    private String address;
    private QuorateServer server;
    private ClusterAdmin admin;
    private ApiCaller api;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<Integer> ports = FreePorts.pick(2);
        address = "127.0.0.1:" + ports.get(0);
        String http = "127.0.0.1:" + ports.get(1);
        server = QuorateServer.builder(
                        QuorateNode.builder("n1", address, directory).memory(RocksDbMemory.local()))
                .http(http)
                .failover()
                .drainTimeout(Duration.ofMillis(1))
                .start();
        api = new ApiCaller(HttpClient.newHttpClient(), "http://" + http, new OpenApiDocument(), Map.of());
        admin = ClusterAdmin.of(address);
        admin.init(1);
        eventually(() -> api.get("replication/health").expect(200, "\"nodesUp\":1"));
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        server.close();
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion::run);
    }

    private void quorate(String line) {
        assertThat(Main.commandLine().execute((line + " --server " + address).split(" ")))
                .as(line)
                .isZero();
    }

    @Test
    void aRejoinSetsTheFormerPrimaryAside(@TempDir Path directory) throws IOException {
        api.post("shards", "{'name':'former','nodes':['n1']}").expect(201);
        api.post("shards", "{'name':'heir','nodes':['n1'],'standby':true}").expect(201);
        api.get("shards/former/rejoin").expect(409, "a primary");
        quorate("standby attach former " + address + " --as heir");
        quorate("kv put former shipped 1");
        eventually(() -> quorate("kv get heir shipped --consistency eventual"));
        quorate("slots pause former standby");
        quorate("kv put former unshipped 2");
        quorate("standby promote heir --yes");
        eventually(() -> api.get("shards/former/rejoin").expect(200));
        String version = api.get("shards/former/rejoin").at("/version");

        api.post("shards/former/rejoin", "{}").expect(400, "NOT_CONFIRMED");
        api.post("shards/former/rejoin", "{'version':'other','confirm':true}").expect(409, "preview");
        String id = api.post("shards/former/rejoin", "{'version':'" + version + "','confirm':true}")
                .expect(202)
                .at("/id");
        eventually(() -> api.get("operations/" + id).expect(200, "is a standby that waits for its primary"));

        SalvageAdmin salvage = SalvageAdmin.of(admin, line -> {});
        String copy = api.get("operations/" + id).at("/result/report/setAside");
        assertThat(salvage.list()).extracting(SalvageAdmin.Replica::id).containsExactly(copy);
        assertThat(salvage.save(copy, directory.resolve("saved")).unread()).isEmpty();
        assertThat(directory.resolve("saved")).content().contains("unshipped");
        assertThatThrownBy(() -> salvage.save(copy, directory.resolve("saved")))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(salvage.discard(copy)).isEmpty();
    }
}
