package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.KeyQueries;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.ExportWriter;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The files of a closed replica. */
record ClosedReplica(ShardDescriptor shard, GroupFiles files) implements ClosedGroup.Unordered {
    @Override
    public void copyTo(Path target) throws IOException {
        LinkedTrees.link(files.directory(), target);
    }

    @Override
    public long replay(ReplicaStore into) throws IOException {
        StoredKeys keys =
                new StoredKeys(into, ConflictPolicy.of(shard.consensus().options()));
        try {
            return replayWhole(keys);
        } catch (IOException e) {
            if (Files.isDirectory(files.log())) {
                String skipped = ReplicaLog.readIntact(Directory.onDisk(files.log()), batch -> {
                    if (!keys.applied().covers(batch.lastDot())) {
                        keys.applyDespiteGaps(batch);
                    }
                });
                keys.flush();
                if (!skipped.isEmpty()) {
                    throw new IOException(skipped, e);
                }
            }
            throw e;
        }
    }

    @Override
    public Optional<CombinableLog> combinable() {
        return Optional.of(new LogCombination(shard, files));
    }

    private long replayWhole(StoredKeys keys) throws IOException {
        Optional<ReplicaFile> file = ReplicaFile.read(files.replica());
        if (file.isPresent()) {
            LogIdentity identity = new LogIdentity(shard.cluster(), shard.shard(), shard.generation());
            try (ReplicaLog log = ReplicaLog.open(
                    Directory.onDisk(files.log()), identity, file.get().self(), ReplicaLog.LIMITS)) {
                log.replay(keys.applied(), keys::apply);
            } finally {
                keys.flush();
            }
        } else if (Files.exists(files.log())) {
            throw new IOException(files.replica() + " is missing");
        }
        return keys.applied().count();
    }

    /** Writes the keys as they are stored, with all siblings, so that no merge function is needed. */
    static void export(ReplicaStore.View state, OutputStream out) throws IOException {
        KeyQueries queries = new KeyQueries(ConflictPolicy.of(Map.of()), Optional.empty());
        VersionVector applied = StoredKeys.vectorOf(state.position());
        ExportWriter writer = new ExportWriter(out);
        Optional<MergeQuery.Scan> rest = Optional.of(MergeQuery.Scan.all(MergeQuery.View.STORED));
        while (rest.isPresent()) {
            MergeResult.Page page = (MergeResult.Page) queries.query(StoredKeys.keysOf(state), applied, rest.get());
            for (KeyState key : page.states()) {
                writer.write(key);
            }
            rest = page.next().map(rest.get()::continueAt);
        }
        writer.finish();
    }
}
