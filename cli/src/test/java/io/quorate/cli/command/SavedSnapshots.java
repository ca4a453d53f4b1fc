package io.quorate.cli.command;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.node.ShardSnapshot;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.SnapshotFile;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Carries snapshots between clusters of one node, which cannot hold a striped file. */
public record SavedSnapshots(LocalCluster nodes, Path directory) {
    /** Creates a shard with one write, and saves its snapshot in a file of its name. */
    public void save(String shard, String server) throws IOException {
        nodes.run("shards create " + shard + " --replicas 1 --server " + server);
        nodes.run("kv put " + shard + " first written --server " + server);
        try (ClusterAdmin admin = ClusterAdmin.of(server);
                ShardSnapshot state = new ShardSnapshot(admin, new ShardId(shard))) {
            Files.copy(state, directory.resolve(shard));
        }
    }

    public void restore(String shard, String server, UnaryOperator<ShardRestore> options) throws IOException {
        try (ClusterAdmin admin = ClusterAdmin.of(server);
                BlockFile file = Directory.onDisk(directory).open(shard)) {
            ShardRestore steps = options.apply(new ShardRestore(
                    admin,
                    SnapshotFile.find(file).orElseThrow(),
                    Optional.empty(),
                    ArchiveRestore.Until.END,
                    (lsn, bytes) -> {}));
            ShardRecord reserved = steps.reserve(new ShardId(shard), List.of(), 1);
            steps.load(reserved);
            steps.open(reserved);
        }
    }
}
