package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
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

/** Where {@code quorate salvage} finds replicas: in a running cluster, or in one data directory. */
sealed interface SalvageSource {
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
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND, SalvageOperations.unknown(id).getMessage()));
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
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        "no node answers at " + String.join(", ", silent)
                                + "; for a stopped node, use --data-directory");
            }
            silent.forEach(address -> progress.accept("the node at " + address + " does not answer"));
            return all.setAside();
        }

        @Override
        public void read(SetAsideReplica replica, OutputStream out) throws IOException {
            String address =
                    addressOf(replica).orElseThrow(() -> new CommandFailure(ExitCode.UNAVAILABLE, elsewhere(replica)));
            progress.accept("node " + replica.node() + " reads the replica");
            long offset = 0;
            byte[] bytes;
            SalvageOperations.Page page;
            do {
                page = calls.call(
                        address, SalvageOperations.READ, request(replica, offset), AdminProtocol.MOST_TIMEOUT);
                bytes = page.base64().toArray();
                out.write(bytes);
                offset += bytes.length;
                if (offset >> 26 != (offset - bytes.length) >> 26) {
                    progress.accept("saved " + (offset >> 20) + " of " + (page.sizeBytes() >> 20) + " MiB");
                }
            } while (offset < page.sizeBytes());
        }

        @Override
        public Optional<String> discard(SetAsideReplica replica) {
            Optional<String> address = addressOf(replica);
            address.ifPresent(
                    at -> calls.call(at, SalvageOperations.DISCARD, request(replica, 0), AdminProtocol.MOST_TIMEOUT));
            try {
                calls.onMetadata(SalvageOperations.FORGET, request(replica, 0));
            } catch (AdminException e) {
                if (address.isEmpty() || !e.error().equals("UNKNOWN_OPERATION")) {
                    throw e;
                }
                return Optional.of("if 'quorate status' names it after all nodes are upgraded, repeat this");
            }
            return address.isPresent()
                    ? Optional.empty()
                    : Optional.of("only the report is deleted, because " + elsewhere(replica));
        }

        private static String elsewhere(SetAsideReplica replica) {
            return "no running node has the files; if the disk of " + replica.node()
                    + " still exists, repeat this there with --data-directory";
        }

        private static SalvageOperations.Request request(SetAsideReplica replica, long offset) {
            return new SalvageOperations.Request(replica.id(), offset);
        }

        /** Finds the running node that has a replica. A removed node is known only by its report. */
        private Optional<String> addressOf(SetAsideReplica replica) {
            return calls.everybody().nodes().stream()
                    .filter(node -> node.setAside().contains(replica))
                    .map(node -> node.address())
                    .filter(address -> holds(address, replica))
                    .findFirst()
                    .or(() -> Optional.of(reportedAddress(replica)).filter(address -> holds(address, replica)));
        }

        private String reportedAddress(SetAsideReplica replica) {
            return calls.onMetadata(SalvageOperations.LOCATE, request(replica, 0))
                    .address();
        }

        private boolean holds(String address, SetAsideReplica replica) {
            try {
                calls.call(address, SalvageOperations.HOLDS, request(replica, 0));
                return true;
            } catch (AdminException absent) {
                return false; // A caller without the role is refused again when it asks for the report.
            }
        }
    }
}
