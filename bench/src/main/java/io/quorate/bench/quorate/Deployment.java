package io.quorate.bench.quorate;

import io.quorate.bench.system.LaunchSettings;
import io.quorate.bench.system.ServerProcess;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Where the shards of a benchmark run: on its own nodes, or on a user's cluster. */
public interface Deployment {
    /** Returns what differs from three local nodes with their defaults, for the report. */
    Map<String, String> settings();

    /** Whether the data is in the benchmark's directory. */
    boolean isLocal();

    /** Provides the shards for one run. If it fails, it removes what it has created. */
    Shards open(LaunchSettings launch, QuorateSetup setup, Consensus consensus, String application)
            throws IOException, InterruptedException;

    /**
     * The shards of one run.
     *
     * @param clients how to connect: once for each replica of a gossip shard, and otherwise once
     * @param servers the processes whose CPU time is measured
     * @param cleanup removes what was created for the run
     */
    record Shards(
            List<ShardId> ids,
            List<ClientConfig> clients,
            ClusterAdmin admin,
            List<ServerProcess> servers,
            Runnable cleanup)
            implements AutoCloseable {
        @Override
        public void close() {
            try {
                admin.close();
            } finally {
                cleanup.run();
            }
        }
    }
}
