package io.quorate.tests.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.topology.ShardDescriptor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis takes two thresholds from one key. They differ only as long as its server reads the key before it asks for a state machine. */
@Tag("integration")
@RaftOnly("reads the settings of Ratis")
class PauseThresholdsTest {
    @Test
    void newAndReopenedGroupsGetTheShortThresholdAndThePauseMonitorKeepsItsDefault(@TempDir Path directory) {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), config -> config.withRaft(RatisSettings.lan()))) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            assertThresholds(cluster.leader(shard));

            cluster.stop("n1");
            cluster.start("n1");

            assertThresholds(cluster.leader(shard));
        }
    }

    private static void assertThresholds(ManagedShard replica) {
        assertThat(replica)
                .extracting("group.view", type(RaftView.class))
                .extracting(RaftView::division, type(RaftServer.Division.class))
                .extracting("sleepDeviationThreshold", "proxy.pauseMonitor.sleepDeviationThreshold")
                .containsExactly(
                        TimeDuration.valueOf(100, TimeUnit.MILLISECONDS),
                        RaftServerConfigKeys.SLEEP_DEVIATION_THRESHOLD_DEFAULT);
    }
}
