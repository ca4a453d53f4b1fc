package io.quorate.failover.operations.salvage;

import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Where set-aside replicas are found: in a running cluster, or in one data directory. Blocking. */
public sealed interface SalvageSource {
    static SalvageSource of(ClusterAdmin admin, Consumer<String> progress) {
        return new InCluster(NodeModules.calls(admin), progress);
    }

    /** Returns nothing unless it is the data directory of a node, and can be read. */
    static Optional<SalvageSource> in(Path dataDirectory) {
        return Files.isReadable(dataDirectory.resolve("shards")) || Files.isReadable(dataDirectory.resolve("set-aside"))
                ? Optional.of(new OnDisk(new SetAsideDirectory(dataDirectory)))
                : Optional.empty();
    }

    List<SetAsideReplica> list();

    void read(SetAsideReplica replica, OutputStream out) throws IOException;

    /** Deletes what it can reach of a replica, and returns what is left to do, if anything. */
    Optional<String> discard(SetAsideReplica replica) throws IOException;

    /** Reads a replica into a file, which appears only when it is complete and durable. */
    default void save(SetAsideReplica replica, Path file) throws IOException {
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "salvage", ".partial");
        try {
            try (OutputStream bytes = Files.newOutputStream(partial)) {
                read(replica, bytes);
            }
            DurableFiles.syncFile(partial);
            DurableFiles.move(partial, file.toAbsolutePath());
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    default SetAsideReplica find(String id) {
        return list().stream()
                .filter(replica -> replica.id().equals(id))
                .findFirst()
                .orElseThrow(() -> SalvageOperations.unknown(id));
    }

    /** The data directory of a node, which need not run. */
    record OnDisk(SetAsideDirectory directory) implements SalvageSource {
        @Override
        public List<SetAsideReplica> list() {
            return directory.list();
        }

        @Override
        public void read(SetAsideReplica replica, OutputStream out) throws IOException {
            try (RocksDbStateStoreFactory stores = RocksDbStateStoreFactory.lan()) {
                Files.copy(directory.export(replica.id(), stores), out);
            }
        }

        @Override
        public Optional<String> discard(SetAsideReplica replica) throws IOException {
            directory.discard(replica.id());
            return Optional.of("if 'quorate status' still names it, repeat this without --data-directory");
        }
    }

    /** The nodes of a cluster, and the reports in its metadata. */
    record InCluster(ClusterCalls calls, Consumer<String> progress) implements SalvageSource {
        @Override
        public List<SetAsideReplica> list() {
            Census all = calls.everybody();
            List<String> silent =
                    all.silent().stream().map(Census.Silent::address).toList();
            if (all.nodes().isEmpty()) {
                throw new AdminException(
                        AdminError.UNREACHABLE,
                        "no node answers at " + String.join(", ", silent)
                                + "; for a stopped node, use --data-directory");
            }
            silent.forEach(address -> progress.accept("the node at " + address + " does not answer"));
            return all.setAside();
        }

        @Override
        public void read(SetAsideReplica replica, OutputStream out) throws IOException {
            ClusterSalvage salvage = new ClusterSalvage(calls, progress);
            String address = salvage.addressOf(replica)
                    .orElseThrow(() -> new AdminException(AdminError.UNREACHABLE, ClusterSalvage.elsewhere(replica)));
            salvage.read(address, replica, out);
        }

        @Override
        public Optional<String> discard(SetAsideReplica replica) {
            return new ClusterSalvage(calls, progress).discard(replica);
        }
    }
}
