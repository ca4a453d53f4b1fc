package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.StateCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the shard files of a data directory without its lock. A running node replaces them atomically, so each is read whole. */
public final class ShardFiles {
    private ShardFiles() {}

    /**
     * Returns the shards that a start must be able to open. Damaged files are left out, because a node starts without their replicas.
     *
     * @throws io.quorate.wal.log.CorruptFormatException if a file is of a newer version
     */
    public static List<ShardDescriptor> toOpen(Path dataDirectory) throws IOException {
        Path directory = HostDirectory.locate(dataDirectory).resolve("shards");
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return ShardFile.readAll(directory, (shard, damage) -> {}).stream()
                .filter(file -> file.state() == ShardFile.State.OPEN)
                .map(ShardFile::descriptor)
                .toList();
    }

    /** Returns the checkpoint from which a start would open a shard. A running node may delete it at any time. */
    public static Optional<Path> newestCheckpoint(Path dataDirectory, ShardDescriptor shard) throws IOException {
        return new CheckpointStorage(HostDirectory.checkpointsOf(HostDirectory.locate(dataDirectory), shard))
                .newest()
                .map(StateCheckpoint::directory);
    }
}
