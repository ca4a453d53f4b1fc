package io.quorate.tests.deploys;

import static io.quorate.tests.deploys.ShopCluster.ENGINES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.tests.deploys.Shop.Build;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks on both engines that every acknowledged write is there after each way on from a build that computes other outcomes. */
class EditedBuildTest {
    @TempDir
    private Path directory;

    private ShopCluster cluster(int size) throws IOException {
        return new ShopCluster(directory.resolve("east"), size);
    }

    private static void reconcile(ShopCluster shop, String options) {
        ENGINES.forEach(shard -> shop.nodes.run("shards reconcile " + shard + options));
    }

    @Test
    void afterAKillOnlyTheBuildThatAnsweredOrAnAcceptanceGoesOn() throws IOException {
        try (ShopCluster shop = cluster(1).withShards("n1")) {
            shop.order(2, "tea", true);
            shop.order(1, "gin", false);
            shop.order(3, "wine", true);
            shop.killAndStart("n1", Build.STRICT);

            shop.awaitHalted("n1", "before its restart");
            assertThatThrownBy(() -> shop.orders("n1", "raft")).hasMessageContaining("another outcome");
            assertThat(shop.nodes.advisedCommands("outcome_differs", "shards reconcile paxos"))
                    .containsExactly("shards reconcile paxos", "shards reconcile paxos --accept");
            shop.nodes.expect(ExitCode.REFUSED, "shards reconcile raft");

            shop.nodes.stopInOrder("n1");
            shop.swap("n1", Build.HARMLESS);
            shop.nodes.start("n1");
            shop.awaitOrders(5, "n1");
            shop.nodes.awaitHealthy();

            shop.killAndStart("n1", Build.STRICT);
            shop.awaitHalted("n1", "before its restart");
            reconcile(shop, " --accept --yes");
            shop.order(1, "tea", true);
            shop.awaitOrders(3, "n1");
            assertThat(shop.nodes.advisedCommands("possible_loss", "losses acknowledge"))
                    .hasSize(2);
            shop.killAndStart("n1", Build.STRICT);
            shop.awaitOrders(3, "n1");
        }
    }

    @Test
    @Tag("integration")
    void followersThatDifferFromTheLeaderHaltAndLoseNothingOnEitherWayOn() throws IOException {
        try (ShopCluster shop = cluster(3).withShards("n1", "n2", "n3")) {
            shop.lead("n1");
            List.of("n2", "n3").forEach(node -> shop.swap(node, Build.STRICT));
            shop.order(2, "tea", true);
            shop.order(1, "wine", true);
            shop.awaitHalted("n2", "the leader");
            shop.awaitHalted("n3", "the leader");
            assertThatThrownBy(() -> shop.nodes
                            .shard("n2", new ShardId("raft"))
                            .checkpoint(LocalCluster.TIMEOUT)
                            .join())
                    .hasMessageContaining("another outcome");
            shop.order(2, "wine", true);

            // The leader has the old build, and is outnumbered. One follower returns to that build, and one takes its
            // state.
            shop.killAndStart("n2", Build.FIRST);
            shop.awaitOrders(5, "n2");
            reconcile(shop, "");
            shop.awaitOrders(5, "n1", "n2", "n3");
            shop.nodes.awaitHealthy();

            // Now the leader has the new build, so its refusal counts.
            shop.lead("n3");
            shop.order(1, "wine", false);
            shop.order(1, "tea", true);
            shop.awaitHalted("n1", "the leader");
            shop.awaitHalted("n2", "the leader");
            shop.killAndStart("n2", Build.STRICT);
            shop.swap("n1", Build.STRICT);
            shop.awaitHalted("n2", "before its restart");
            reconcile(shop, "");
            shop.awaitOrders(6, "n1", "n2", "n3");
            shop.nodes.awaitHealthy();
            ENGINES.forEach(shard -> shop.nodes.run("verify " + shard));
        }
    }

    @Test
    @Tag("integration")
    void anAcceptanceGoesOnFromTheReplicaThatKeepsTheMostWrites() throws IOException {
        try (ShopCluster shop = cluster(3).withShards("n1", "n2", "n3")) {
            shop.order(3, "wine", true);
            shop.awaitOrders(3, "n3");
            ENGINES.forEach(shard -> shop.nodes
                    .shard("n3", new ShardId(shard))
                    .checkpoint(LocalCluster.TIMEOUT)
                    .join());
            shop.order(1, "wine", true);
            shop.order(2, "tea", true);
            shop.awaitOrders(6, "n1", "n2", "n3");
            shop.nodes.stopAll();
            List.of("n1", "n2", "n3").forEach(node -> shop.swap(node, Build.STRICT));
            shop.nodes.startAll(List.of("n2", "n3"));
            List.of("n2", "n3").forEach(node -> shop.awaitHalted(node, "before its restart"));
            shop.nodes.start("n1");

            reconcile(shop, " --accept --yes");
            shop.awaitOrders(5, "n1", "n2", "n3");
        }
    }

    @Test
    @Tag("integration")
    void aNewMemberGetsWhatAnEarlierBuildAcknowledgedAndRandomnessIsFound() throws IOException {
        try (ShopCluster shop = cluster(2).withShards("n1")) {
            shop.order(3, "wine", true);
            shop.nodes.stopInOrder("n1");
            List.of("n1", "n2").forEach(node -> shop.swap(node, Build.STRICT));
            shop.nodes.start("n1");
            shop.nodes.awaitHealthy();
            ENGINES.forEach(shard -> shop.nodes.run("peers add " + shard + " " + shop.nodes.address(2)));
            shop.awaitOrders(3, "n1", "n2");

            shop.lead("n1");
            List.of("n1", "n2").forEach(node -> shop.swap(node, Build.RANDOM));
            shop.order(1, "tea", true);
            shop.awaitHalted("n2", "not deterministic");
        }
    }

    @Test
    @Tag("integration")
    void aStandbyConfirmsNoOtherOutcomeAndAnArchiveIsRestoredByTheBuildsThatWroteIt() throws IOException {
        try (ShopCluster east = cluster(1).withShards("n1");
                ShopCluster west = new ShopCluster(directory.resolve("west"), 1)) {
            Path archive = directory.resolve("archive");
            east.nodes.run("archive start raft " + archive + " --flush 1s");
            for (String shard : ENGINES) {
                west.nodes.run("standby create " + shard + " --application shop --replicas 1 --consensus " + shard);
                east.nodes.run("standby attach " + shard + " " + west.nodes.address(1));
            }
            west.swap("n1", Build.STRICT);
            east.order(1, "tea", true);
            east.order(2, "wine", true);
            west.awaitHalted("n1", "the shard that acknowledged");
            west.killAndStart("n1", Build.FIRST);
            west.awaitOrders(3, "n1");

            List.of(east, west).forEach(site -> site.swap("n1", Build.STRICT));
            east.order(1, "wine", false);
            east.order(1, "tea", true);
            west.awaitOrders(4, "n1");
            east.nodes.run("archive stop raft --yes");

            String restore = "restore copy --replicas 1 --archive " + archive;
            assertThat(east.nodes.attempt(restore).err()).contains("another outcome");
            assertThat(east.nodes
                            .expect(ExitCode.PARTLY, restore.replace("copy", "lossy") + " --accept --json")
                            .out())
                    .containsPattern("\"complete\" *: *false");
            assertThat(east.orders("n1", "lossy")).isEqualTo(2);
            assertThat(east.nodes.advisedCommands("possible_loss", "losses acknowledge lossy"))
                    .hasSize(1);

            east.swap("n1", Build.FIRST);
            String advised = east.nodes.attempt(restore).err().replaceAll("(?s).*(--to-lsn \\d+ --pause).*", "$1");
            east.nodes.run(restore + " " + advised);
            east.swap("n1", Build.STRICT);
            east.nodes.run(restore + " --resume");
            assertThat(east.orders("n1", "copy")).isEqualTo(4);
        }
    }
}
