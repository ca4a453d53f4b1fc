package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class IdempotencyLifetimeTest {
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    private Path directory;

    @Test
    void replicasStandbysRestoresAndHalvesKeepTheLifetimeThroughARestart() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory).init(2)) {
            nodes.run("shards create orders --nodes n1,n2");
            nodes.run("shards create whole --nodes n1,n2 --consensus paxos");
            nodes.apply("routes: {users: {ranges: [{shard: whole}]}}");
            assertThat(nodes.run("shards idempotency orders")).contains("for 24h");
            nodes.run("standby create spare --nodes n2");
            nodes.run("standby attach orders " + nodes.address(2) + " --as spare");

            assertThat(nodes.run("shards idempotency orders --lifetime 7d")).contains("for 7d");
            nodes.run("shards idempotency users --lifetime 1w");

            nodes.run("shards split whole --into low,high --at m --yes");
            nodes.run("backup create " + directory.resolve("backup"));
            nodes.run("shards remove high --yes --force");
            nodes.run("backup restore " + directory.resolve("backup") + " --only high");
            nodes.run("snapshot take low");
            awaitLifetime(nodes, "spare", 1);
            nodes.stopAll();
            nodes.startAll(2);

            awaitLifetime(nodes, "orders", 2);
            awaitLifetime(nodes, "spare", 1);
            awaitLifetime(nodes, "low", 2);
            awaitLifetime(nodes, "high", 2);
            assertThat(nodes.json(ExitCode.OK, "shards", "idempotency", "spare")
                            .path("lifetimeMillis")
                            .asLong())
                    .isEqualTo(WEEK.toMillis());
            assertThat(refusal(nodes, ExitCode.REFUSED, "spare --lifetime 8d"))
                    .contains("set the lifetime on its primary");
        }
    }

    @Test
    void refusalsNameTheStepThatHelpsAndChangeNothing() throws IOException {
        ShardId early = new ShardId("early");
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            FirstReleaseInit.run(nodes.start(1).address());
            nodes.run("shards create early --replicas 1");
            assertThat(refusal(nodes, ExitCode.REFUSED, "early --lifetime 7d"))
                    .contains("need 14", "quorate shards upgrade");
            nodes.run("shards upgrade meta");
            nodes.run("shards upgrade early");
            nodes.run("shards create carts --replicas 1 --consensus gossip");

            assertThat(refusal(nodes, ExitCode.REFUSED, "carts --lifetime 7d")).contains("is a gossip shard");
            assertThat(refusal(nodes, ExitCode.REFUSED, "meta --lifetime 7d")).contains("cluster's own");
            assertThat(refusal(nodes, ExitCode.USAGE, "early --lifetime 91d")).contains("from 1m to 90d");
            assertThat(refusal(nodes, ExitCode.USAGE, "early --lifetime 1m")).contains("instead of 24h", "--yes");
            assertThat(nodes.shard("n1", early)
                            .append(new IdempotencyLifetime(WEEK).record(), WriteConcern.MAJORITY, LocalCluster.TIMEOUT)
                            .join())
                    .isInstanceOfSatisfying(
                            Rejected.class, why -> assertThat(why.reason()).isEqualTo(RejectReason.INVALID));
            try (ClusterAdmin admin = nodes.admin()) {
                assertThatThrownBy(() -> admin.typed().setIdempotencyLifetime(early, Duration.ofSeconds(59)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("from 1 minute to 90 days");
                assertThat(admin.typed().idempotencyLifetime(early)).isEqualTo(Duration.ofHours(24));

                nodes.run("shards idempotency early --lifetime 1m --yes");

                assertThat(admin.typed().idempotencyLifetime(early)).isEqualTo(Duration.ofMinutes(1));
            }
        }
    }

    private static String refusal(LocalCluster nodes, ExitCode code, String arguments) {
        return nodes.expect(code, "shards idempotency " + arguments).err();
    }

    private static void awaitLifetime(LocalCluster nodes, String shard, int replicas) {
        await(shard)
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.replicas(shard))
                        .map(ManagedShard::idempotencyLifetime)
                        .isEqualTo(Collections.nCopies(replicas, WEEK)));
    }
}
