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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** The operations that change a cluster too much for other tests to share it. Node n1 has all shards, and n2 has none. */
final class SpareClusterChecks implements AutoCloseable {
    private final List<QuorateServer> servers = new ArrayList<>();
    private final List<String> addresses =
            FreePorts.pick(6).stream().map(port -> "127.0.0.1:" + port).toList();
    private final String address = addresses.get(0);
    private final Path directory;
    private final ClusterAdmin admin = ClusterAdmin.of(address);
    private final ApiCaller api;

    private SpareClusterChecks(Path directory, OpenApiDocument document) {
        this.directory = directory;
        this.api = new ApiCaller(HttpClient.newHttpClient(), "http://" + addresses.get(3), document, Map.of());
    }

    static void run(Path directory, OpenApiDocument document) throws IOException {
        try (SpareClusterChecks checks = new SpareClusterChecks(directory, document)) {
            checks.start();
            checks.rebalanceDrainAndReplace();
            checks.rejoin();
        }
    }

    private void start() throws IOException {
        for (int i = 0; i < 3; i++) {
            String name = "n" + (i + 1);
            servers.add(QuorateServer.builder(QuorateNode.builder(name, addresses.get(i), directory.resolve(name))
                            .memory(RocksDbMemory.local()))
                    .http(addresses.get(3 + i))
                    .failover()
                    .drainTimeout(Duration.ofMillis(1))
                    .start());
        }
        admin.init(1);
        admin.addNode(addresses.get(1));
        eventually(() -> api.get("replication/health").expect(200, "\"nodesUp\":2"));
    }

    @Override
    public void close() throws IOException {
        admin.close();
        for (QuorateServer server : servers) {
            server.close();
        }
    }

    private void rebalanceDrainAndReplace() {
        awaitDone(api.post("rebalance", ""), "balanced");
        awaitDone(api.post("nodes/n2/drain", ""), "node n2 is drained");
        awaitDone(
                api.post("nodes/n2/replace", "{'address':'" + addresses.get(2) + "','confirm':true}"),
                "\"removed\":true");
    }

    private void awaitDone(ApiCaller.Exchange started, String result) {
        String id = started.expect(202).at("/id");
        eventually(() ->
                api.get("operations/" + id).expect(200, "\"state\":\"done\"").expect(200, result));
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion::run);
    }

    private void quorate(String line) {
        assertThat(Main.commandLine().execute((line + " --server " + address).split(" ")))
                .as(line)
                .isZero();
    }

    private void rejoin() throws IOException {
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
