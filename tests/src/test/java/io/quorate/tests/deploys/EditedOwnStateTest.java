package io.quorate.tests.deploys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.store.replica.outcome.RecordedState;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.ship.OutcomeDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An own state that a replay gives other writes, although it refuses nothing. A single replica has no peer to compare itself with. */
class EditedOwnStateTest {
    private static final ShardId SHARD = new ShardId("count");

    private final AtomicReference<CountingBuild> running = new AtomicReference<>(build(1, 1));

    @TempDir
    private Path directory;

    /** Each version hashes in a format of its own. */
    private static CountingBuild build(int version, long step) {
        return build(version, step, false);
    }

    private static CountingBuild build(int version, long step, boolean hasViews) {
        CountingBuild build = new CountingBuild(version, false, hasViews);
        build.step = step;
        return build;
    }

    private void killAndStart(LocalCluster nodes, CountingBuild build) throws IOException {
        nodes.stop("n1");
        running.set(build);
        nodes.start("n1");
    }

    private static String count(LocalCluster nodes) {
        return nodes.shard("n1", SHARD)
                .query(Bytes.EMPTY, ReadConsistency.EVENTUAL, LocalCluster.TIMEOUT)
                .join()
                .value()
                .utf8();
    }

    private static void awaitCount(LocalCluster nodes, String count) {
        await().atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(count(nodes)).isEqualTo(count));
    }

    private static void awaitHalted(LocalCluster nodes) {
        await().atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                nodes.shard("n1", SHARD).status().health().orElse(""))
                        .contains("another outcome", "before its restart"));
    }

    @Test
    @Tag("integration")
    void aReplayThatReachesAnotherDigestHaltsUntilTheOldBuildOrAnAcceptance() throws IOException {
        try (LocalCluster nodes =
                LocalCluster.embedded(directory, node -> running.get()).init(1)) {
            nodes.run("shards create count --replicas 1 --application " + CountingBuild.NAME);
            nodes.run("app append count x");
            Bookmark file = new Bookmark(nodes.data(1)
                    .resolve("shards/" + nodes.shard("n1", SHARD).descriptor().groupId() + ".digest"));
            await().atMost(LocalCluster.TIMEOUT).until(() -> !file.read().isEmpty());
            Bytes recorded = file.read();

            killAndStart(nodes, build(1, 2));
            awaitHalted(nodes);
            assertThatThrownBy(() -> count(nodes)).hasMessageContaining("another outcome");

            killAndStart(nodes, build(1, 1));
            awaitCount(nodes, "1");
            killAndStart(nodes, build(2, 1));
            awaitCount(nodes, "1");

            nodes.stop("n1");
            file.write(recorded);
            running.set(build(1, 2, true)); // Only its views have a digest.
            nodes.start("n1");
            awaitHalted(nodes);
            nodes.run("shards reconcile count --accept --yes");
            awaitCount(nodes, "2");
        }
    }

    @Test
    void aRecordedDigestKeepsItsFormat() {
        Bytes stored = Bytes.wrap(HexFormat.of().parseHex("010206000000000000000704046162"));

        assertThat(new RecordedState(new OutcomeDigest(1, 3, 7), 2, Bytes.utf8("ab")).encode())
                .isEqualTo(stored);
        assertThat(RecordedState.decode(stored).encode()).isEqualTo(stored);
    }
}
