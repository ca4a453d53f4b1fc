package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.wal.log.EntryKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every replica of a split's half loses the same record of its log. */
@Tag("integration")
class LostPromotionTest {
    private static void split(DamagedCluster cluster) throws IOException {
        cluster.create("s", "raft", "kv");
        cluster.run("kv put s apple red");
        cluster.run("kv put s plum blue");
        Path route = Files.writeString(cluster.directory.resolve("route"), "routes: {all: {ranges: [{shard: s}]}}");
        cluster.run("topology apply " + route + " --yes");
        cluster.run("shards split s --at m --into sa,sb --yes");
        cluster.run("shards remove s --yes");
        cluster.run("kv put sa banana yellow");
    }

    /** Damages the first record of a kind in the first half, and rebuilds that. */
    private static void lose(DamagedCluster cluster, EntryKind kind) {
        cluster.run("verify sa");
        String group = cluster.descriptor("sa").groupId().toString();
        cluster.stopAll();
        for (Machine node : cluster.nodes) {
            Path log = Disk.tree(node.directory.resolve("raft").resolve(group))
                    .filter(file -> file.getFileName().toString().matches("log_(inprogress_)?0.*"))
                    .findFirst()
                    .orElseThrow();
            StringBuilder bytes = new StringBuilder(Disk.contents(log));
            int at = LogRecords.in(bytes.toString(), List.of(kind)).get(0).end() - 1;
            bytes.setCharAt(at, (char) (bytes.charAt(at) ^ 1));
            Disk.rewrite(log, bytes.toString());
        }
        cluster.start(cluster.nodes);
        await().atMost(Waiting.LIMIT)
                .until(() -> !cluster.setAside(cluster.nodes.get(0)).isEmpty());
        Reply rebuilt = cluster.attempt("salvage rebuild sa --yes --timeout 60s");
        assertThat(rebuilt.text())
                .contains("a standby or an archive of this shard may have writes", "shard sa serves again");
    }

    @Test
    void aRepeatedSplitGivesAHalfItsPromotionAndItsKeysAgain() throws IOException {
        try (DamagedCluster cluster = new DamagedCluster()) {
            split(cluster);
            lose(cluster, EntryKind.PROMOTE);
            assertThat(cluster.attempt("status").text()).contains("has not finished", "quorate shards split s ");

            cluster.run("shards split s --yes");

            assertThat(cluster.run("kv get sa apple")).contains("red");
            cluster.run("kv put sa cherry red");
            assertThat(cluster.attempt("kv put sa plum green").text()).contains("sb");
            assertThat(cluster.attempt("kv get sa plum").ok()).isFalse();
            assertThat(cluster.attempt("status").text()).doesNotContain("shards split", "standby promote");
        }
    }

    @Test
    void aHalfThatHasLostItsCopyIsReported() throws IOException {
        try (DamagedCluster cluster = new DamagedCluster()) {
            split(cluster);
            lose(cluster, EntryKind.SHIPPED);

            assertThat(cluster.salvage(cluster.setAside(cluster.nodes.get(0)).get(0)))
                    .contains("banana");
            assertThat(cluster.attempt("status").text()).contains("the recovery has lost its state");
        }
    }
}
