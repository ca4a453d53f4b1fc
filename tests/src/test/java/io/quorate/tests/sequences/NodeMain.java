package io.quorate.tests.sequences;

import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RowCaching;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Starts a node with small buffers, in the test's JVM or as a process of its own. */
public final class NodeMain {
    static final String STARTED = "the node has started";

    /** The directory, beside the data directories, below which a schedule may write. */
    static final String SCHEDULED = "scheduled";

    /** Polls are most of what an idle node does, so they are rare here. */
    private static final HealthSettings HEALTH = new HealthSettings(
            Duration.ofSeconds(2),
            Duration.ofSeconds(4),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofMinutes(1));

    private NodeMain() {}

    /** Takes the node's name, address, data directory and build, and runs until the parent process ends. */
    public static void main(String[] args) throws IOException {
        start(
                args[0],
                args[1],
                Path.of(args[2]),
                Optional.empty(),
                () -> new TableKeys(Integer.parseInt(args[3]), Set.of()));
        System.out.println(STARTED);
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    static QuorateServer start(
            String name,
            String address,
            Path directory,
            Optional<BootstrapPlan> bootstrap,
            Supplier<Application> tables)
            throws IOException {
        NodeBuilder node = QuorateNode.builder(name, address, directory)
                .applications(
                        ApplicationCatalog.of(List.of(KvApplication::new, OwnKeys::new, BankApplication::new, tables)))
                .memory(RocksDbMemory.local())
                .rowCache(RowCaching.VERIFY)
                .archivePlaces(List.of("/"))
                .raft(RatisSettings.manyShards().withElectionTimeout(Duration.ofSeconds(1), Duration.ofMillis(1400)));
        bootstrap.ifPresent(plan -> {
            node.bootstrap(plan.peers());
            plan.shards()
                    .forEach(shard -> node.initialShard(shard.name().value(), shard.application(), shard.engine()));
        });
        return QuorateServer.builder(node)
                .failover(HEALTH)
                .backups(BackupSettings.directories(List.of(directory.resolveSibling(SCHEDULED))))
                .drainTimeout(Duration.ofMillis(1))
                .start();
    }
}
