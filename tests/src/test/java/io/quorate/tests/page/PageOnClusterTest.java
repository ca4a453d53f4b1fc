package io.quorate.tests.page;

import static io.quorate.tests.page.Browser.action;
import static io.quorate.tests.page.Browser.shard;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The page of n1 in a cluster of three processes. Each change is also checked over gRPC. */
@Tag("release")
class PageOnClusterTest {
    private static final ShardId ORDERS = new ShardId("orders");
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private final int port = FreePorts.pick(1).get(0);

    @TempDir
    Path directory;

    @Test
    void anOperatorWatchesAndChangesACluster() throws Exception {
        try (Browser browser = new Browser();
                NodeProcesses nodes =
                        new NodeProcesses(ProcessCluster.open(directory, false), 3, JVM, "", this::withHttp);
                ClusterAdmin admin =
                        new ClusterAdmin(nodes.addresses(3), Optional.empty(), Duration.ofMinutes(2), line -> {})) {
            nodes.launchAll(3);
            Browser.eventually(() -> {
                browser.open(port);
                assertThat(browser.texts(".brand")).isNotEmpty();
            });
            createCluster(browser, admin);
            addReplica(browser, admin);
            transferLeadership(browser, admin);
            switchMaintenanceByKeyboard(browser, FailoverAdmin.of(admin));
            killLeader(browser, nodes);
            removeReplica(browser, admin);

            nodes.kill(2);
            browser.awaitText("h1", "2 shards are down");
            nodes.kill(1);
            browser.awaitText("h1", "Stale: no current data from n1");
            assertThat(browser.texts("tr.shard th")).containsExactly("meta", "orders");
            browser.assertNoOutsideRequestOrError();
        }
    }

    private JavaProcessSpec withHttp(JavaProcessSpec node) {
        try {
            if (node.name().equals("n1")) {
                Files.writeString(directory.resolve("n1.yaml"), "http: 127.0.0.1:" + port, StandardOpenOption.APPEND);
            }
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void createCluster(Browser browser, ClusterAdmin admin) {
        browser.awaitText("#verdict code", "quorate init");
        admin.init(3);
        browser.awaitText("#shards code", "quorate shards create");
        admin.typed().placeNode(new NodeId("n3"), "west");
        admin.typed().createShard(ORDERS, "kv", NodeProcesses.ids(1, 2), 2);
        browser.awaitText("#nodes", "Zone west");
        browser.awaitText(shard("orders"), "Healthy", "Raft");
    }

    private static void addReplica(Browser browser, ClusterAdmin admin) {
        browser.click(shard("orders") + " button");
        confirm(browser, "Add a replica to orders", "n3 receives a full copy");
        browser.awaitText(shard("orders") + " .replicas", "n3");
        assertThat(members(admin)).containsExactlyInAnyOrder("n1", "n2", "n3");
    }

    private static void transferLeadership(Browser browser, ClusterAdmin admin) {
        confirm(browser, "Make n3 the leader of orders", "pause briefly");
        browser.awaitText(shard("orders") + " .leader", "n3");
        assertThat(admin.typed().leader(ORDERS).leader().orElseThrow().toString())
                .startsWith("n3");
    }

    private static void switchMaintenanceByKeyboard(Browser browser, FailoverAdmin failover) {
        browser.tabTo(action("Start maintenance of n2"));
        browser.press(Keys.ENTER);
        browser.awaitText("dialog[open]", "leaders stay on n2");
        browser.press(Keys.TAB, Keys.ENTER);
        browser.awaitText(":focus", "End maintenance");
        assertThat(failover.policy().maintenance()).containsExactly(new NodeId("n2"));
        browser.press(Keys.ENTER, Keys.TAB, Keys.ENTER);
        browser.awaitText(":focus", "Start maintenance");
        assertThat(failover.policy().maintenance()).isEmpty();
    }

    private static void killLeader(Browser browser, NodeProcesses nodes) {
        browser.awaitText("h1", "The cluster is healthy");
        long began = System.nanoTime();
        nodes.kill(3);
        browser.awaitText(".node.bad", "n3");
        System.out.printf(
                "The page showed the killed node after %d ms; the target is 5000 ms.%n",
                (System.nanoTime() - began) / 1_000_000);
        browser.awaitText("#problems", "Node n3", "Shard orders");
        browser.awaitText("h1", "The cluster is degraded");
    }

    private static void removeReplica(Browser browser, ClusterAdmin admin) {
        confirm(browser, "Remove n3 from orders", "2 voters, 2 working");
        browser.awaitAbsent(action("Remove n3 from orders"));
        assertThat(members(admin)).containsExactlyInAnyOrder("n1", "n2");
    }

    private static void confirm(Browser browser, String title, String consequence) {
        browser.click(action(title));
        browser.awaitText("dialog[open]", title, consequence);
        browser.click("#confirm");
        browser.awaitAbsent("dialog[open]");
    }

    private static List<String> members(ClusterAdmin admin) {
        return admin.members(ORDERS).roles().keySet().stream()
                .map(NodeId::toString)
                .toList();
    }
}
