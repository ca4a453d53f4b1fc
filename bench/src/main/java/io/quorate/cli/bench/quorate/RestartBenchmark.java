package io.quorate.cli.bench.quorate;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.topology.Consensus;
import java.io.IOException;

/** Kills all three nodes of {@link IdleBenchmark} and then one, and measures how soon the shards take writes again. */
final class RestartBenchmark {
    private static final int NODES = Quorate.SERVERS;

    private RestartBenchmark() {}

    static IdleReport.Restart run(NodeProcesses nodes, Consensus consensus, int shards)
            throws IOException, InterruptedException {
        for (int node = 1; node <= NODES; node++) {
            nodes.kill(node);
        }
        long began = System.nanoTime();
        for (int node = 1; node <= NODES; node++) {
            nodes.restart(node);
        }
        for (int node = 1; node <= NODES; node++) {
            nodes.awaitListening(node);
        }
        double ports = secondsSince(began);
        IdleBenchmark.writeToEach(nodes, shards / 2, shards / 2 + 1);
        double first = secondsSince(began);
        IdleBenchmark.writeToEach(nodes, 0, shards);
        double all = secondsSince(began);

        try (QuorateClient client = nodes.client(NODES, IdleBenchmark.TIMEOUT)) {
            IdleBenchmark.writeToEach(
                    client, 0, shards); // The client then knows all leaders, as a running service does.
            nodes.kill(1);
            long killed = System.nanoTime();
            IdleBenchmark.writeToEach(client, 0, shards);
            return new IdleReport.Restart(consensus.engine(), shards, ports, first, all, secondsSince(killed));
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
