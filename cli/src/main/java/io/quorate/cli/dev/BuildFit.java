package io.quorate.cli.dev;

import io.quorate.cli.dev.Build.Service;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.lifecycle.ShardFiles;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.tables.SchemaEdits;
import io.quorate.tables.TableApplication;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a build fits the newest checkpoints of a node's shards.
 *
 * @param edits for each application whose schema redeclares the stored version, what it changes
 * @param conflicts why the build cannot continue with the data; empty if it can
 */
record BuildFit(Map<String, Set<String>> edits, Set<String> conflicts) {
    private static final Logger log = LoggerFactory.getLogger(BuildFit.class);

    /** @param inForce the apply version of each application that has shards */
    static BuildFit of(Build build, Map<String, Integer> inForce, Path dataDirectory) throws IOException {
        BuildFit fit = new BuildFit(new HashMap<>(), new LinkedHashSet<>());
        for (Service service : build.services()) {
            versionConflict(service, inForce.getOrDefault(service.name(), service.version()))
                    .ifPresent(fit.conflicts::add);
        }
        for (ShardDescriptor shard : ShardFiles.toOpen(dataDirectory)) {
            if (fit.conflicts.isEmpty()
                    && build.names().contains(shard.application())
                    && build.create(shard.application()) instanceof TableApplication tables) {
                ShardFiles.newestCheckpoint(dataDirectory, shard).ifPresent(stored -> fit.compare(tables, stored));
            }
        }
        return fit;
    }

    private static Optional<String> versionConflict(Service service, int inForce) {
        String shards = "the shards of " + service.name() + " are at version " + inForce;
        if (service.version() < inForce) {
            return Optional.of(shards + ", and this build ends at " + service.version() + "; versions never go down");
        } else if (service.oldestVersion() > inForce) {
            return Optional.of(shards + ", and this build's oldestVersion() is " + service.oldestVersion());
        }
        return Optional.empty();
    }

    private void compare(TableApplication application, Path checkpoint) {
        try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
                StateStore store = stores.openToRead(checkpoint)) {
            StateView view = store.view(Keyspace.USER);
            SchemaEdits.Comparison found = SchemaEdits.compare(application, view);
            if (!found.differences().isEmpty()) {
                edits.computeIfAbsent(application.name(), _ -> new LinkedHashSet<>())
                        .addAll(found.differences());
            }
            conflicts.addAll(found.conflicts());
            if (found.conflicts().isEmpty()) {
                application.incompatibility(view).ifPresent(conflicts::add);
            }
        } catch (StateStoreException e) { // The replica makes the same check when it opens.
            log.warn("the new build was not compared with {}: {}", checkpoint, e.getMessage());
        }
    }
}
