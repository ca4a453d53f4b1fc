package io.quorate.tests.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine cannot tell a lost log from a new shard, so the node must keep a peer from voting without its memory. */
@Tag("integration")
class LostPaxosLogTest {
    @TempDir
    Path directory;

    @Test
    void aPeerNeitherBootstrapsARemovedShardAgainNorVotesWithoutItsAcceptorLog() throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())
                .using(Consensus.of("paxos"))) {
            cluster.awaitLeader(cluster.found(1, "kept", Ledger.NAME));
            ShardDescriptor removed = cluster.bootstrap(1, "removed", Ledger.NAME);
            cluster.awaitLeader(removed);
            cluster.host("n1").remove(removed);
            assertThatThrownBy(() -> cluster.host("n1").found(removed)).hasMessageContaining("was removed");

            cluster.stop("n1");
            DurableFiles.deleteTree(cluster.directory("n1").resolve("engines"));
            cluster.start("n1");
            assertThat(cluster.host("n1").shards().all()).isEmpty();
            assertThat(cluster.host("n1").shards().damaged().reasons().get("kept"))
                    .contains("memory of its votes");
            assertThatThrownBy(() -> cluster.host("n1").join(removed)).hasMessageContaining("could not be read");
        }
    }
}
