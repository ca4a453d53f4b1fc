package com.example.trending;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.statemachine.client.TypedShard;
import io.quorate.tests.junit.QuorateCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the application on three nodes, without Spring. */
class TrendingTest {

    @RegisterExtension
    final QuorateCluster cluster = QuorateCluster.of(node -> node.application(Trending::new)
            .initialShard("pages", Trending.NAME)
            .checkpointEvery(Duration.ofMillis(200), 1 << 20));

    @Test
    void scoresSurviveAPartitionAndARestartOfAllNodes() {
        var pages = TypedShard.of(cluster.client().shard(Trending.SHARD), Trending.COMMANDS, Trending.NUMBERS);
        var view = new Trending.Command(Trending.Action.VIEW, "home");
        assertEquals(1, pages.appendAndWait(view));

        cluster.partition(cluster.leader("pages"));
        assertEquals(2, pages.appendAndWait(view));

        cluster.heal();
        cluster.names().forEach(cluster::restart);
        assertEquals(3, pages.appendAndWait(view));
    }
}
