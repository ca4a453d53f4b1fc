package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.SalvageAdmin;
import io.quorate.statemachine.node.ClusterAdmin;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;

/** The operations that change a cluster too much for other tests to share it. Node n1 has all shards, and n2 has none. */
record SpareClusterChecks(LocalCluster nodes, ApiCaller api) {
    static void run(Path directory, OpenApiDocument document) throws IOException {
        try (LocalCluster nodes = LocalCluster.servers(directory, node -> {}).askingFirstNode()) {
            nodes.startAll(3);
            nodes.run("init --voters 1");
            nodes.run("nodes add " + nodes.address(2));
            ApiCaller api =
                    new ApiCaller(HttpClient.newHttpClient(), "http://" + nodes.httpAddress("n1"), document, Map.of());
            eventually(() -> api.get("replication/health").expect(200, "\"nodesUp\":2"));
            SpareClusterChecks checks = new SpareClusterChecks(nodes, api);
            checks.rebalanceDrainAndReplace();
            try (ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
                checks.rejoin(SalvageAdmin.of(admin, line -> {}), directory);
            }
        }
    }

    private void rebalanceDrainAndReplace() {
        awaitDone(api.post("rebalance", ""), "balanced");
        awaitDone(api.post("nodes/n2/drain", ""), "node n2 is drained");
        awaitDone(
                api.post("nodes/n2/replace", "{'address':'" + nodes.address(3) + "','confirm':true}"),
                "\"removed\":true");
    }

    private void awaitDone(ApiCaller.Exchange started, String result) {
        String id = started.expect(202).at("/id");
        eventually(() ->
                api.get("operations/" + id).expect(200, "\"state\":\"done\"").expect(200, result));
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(LocalCluster.TIMEOUT).untilAsserted(assertion::run);
    }

    private void rejoin(SalvageAdmin salvage, Path directory) throws IOException {
        api.post("shards", "{'name':'former','nodes':['n1']}").expect(201);
        api.post("shards", "{'name':'heir','nodes':['n1'],'standby':true}").expect(201);
        api.get("shards/former/rejoin").expect(409, "a primary");
        nodes.run("standby attach former " + nodes.address(1) + " --as heir");
        nodes.run("kv put former shipped 1");
        eventually(() -> nodes.run("kv get heir shipped --consistency eventual"));
        nodes.run("slots pause former standby");
        nodes.run("kv put former unshipped 2");
        nodes.run("standby promote heir --yes");
        eventually(() -> api.get("shards/former/rejoin").expect(200));
        String version = api.get("shards/former/rejoin").at("/version");

        api.post("shards/former/rejoin", "{}").expect(400, "NOT_CONFIRMED");
        api.post("shards/former/rejoin", "{'version':'other','confirm':true}").expect(409, "preview");
        String id = api.post("shards/former/rejoin", "{'version':'" + version + "','confirm':true}")
                .expect(202)
                .at("/id");
        eventually(() -> api.get("operations/" + id).expect(200, "is a standby that waits for its primary"));

        String copy = api.get("operations/" + id).at("/result/report/setAside");
        assertThat(salvage.list()).extracting(SalvageAdmin.Replica::id).containsExactly(copy);
        assertThat(salvage.save(copy, directory.resolve("saved")).unread()).isEmpty();
        assertThat(directory.resolve("saved")).content().contains("unshipped");
        assertThatThrownBy(() -> salvage.save(copy, directory.resolve("saved")))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(salvage.discard(copy)).isEmpty();
    }
}
