package io.quorate.tests.solo;

import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The engine {@code solo}, for shards of one voter. It keeps one directory for each group. */
public final class SoloProvider implements EngineProvider {
    @Override
    public String name() {
        return "solo";
    }

    @Override
    public void check(ShardDescriptor shard) {
        if (shard.peers().size() != 1) {
            throw new IllegalArgumentException("consensus solo has exactly one member, not "
                    + shard.peers().size());
        }
    }

    @Override
    public ConsensusEngine start(EngineContext node) {
        return new SoloEngine(node);
    }

    private static final class SoloEngine implements ConsensusEngine {
        private final EngineContext node;
        private final Map<UUID, SoloGroup> groups = new ConcurrentHashMap<>();

        SoloEngine(EngineContext node) {
            this.node = node;
        }

        private Path directory(UUID group) {
            return node.directory().resolve(group.toString());
        }

        @Override
        public boolean holds(UUID group) {
            return Files.isDirectory(directory(group));
        }

        @Override
        public void open(ShardDescriptor shard, Start start) throws IOException {
            if (start == Start.JOIN) {
                throw new IOException("a shard of consensus solo cannot be joined");
            }
            DurableFiles.createDirectories(directory(shard.groupId()));
            SoloGroup group = new SoloGroup(shard.peers().get(0), directory(shard.groupId()));
            group.start(node.attach(shard, group));
            groups.put(shard.groupId(), group);
        }

        @Override
        public void close(UUID group) throws IOException {
            SoloGroup open = groups.remove(group);
            if (open != null) {
                open.close();
            }
        }

        @Override
        public void delete(UUID group) throws IOException {
            DurableFiles.deleteTree(directory(group));
            DurableFiles.syncDirectory(node.directory());
        }

        @Override
        public void close() throws IOException {
            for (UUID group : groups.keySet()) {
                close(group);
            }
        }
    }
}
