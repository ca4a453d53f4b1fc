package io.quorate.cli.command;

import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogStatus;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/** Servers that take backups, and also have an application with its own state. */
public final class BackupCluster extends LocalCluster {
    /** Calls to the place {@code allowed/mount} hang while a test holds this. */
    public final Semaphore mount;

    /** Starts a cluster. The nodes are named after the directory, with numbers from 1. */
    public BackupCluster(Path directory, int nodes) throws IOException {
        this(directory, new Semaphore(1));
        named(directory.getFileName().toString()).init(nodes);
    }

    private BackupCluster(Path directory, Semaphore mount) {
        super(
                directory,
                NodeStarter.servers(node -> QuorateServer.builder(
                                node.applications(ApplicationCatalog.builtIn().with(Notebook::new))
                                        .raft(RatisSettings.manyShards()))
                        .failover()
                        .backups(backupSettings(directory, node.node().value(), mount))));
        this.mount = mount;
    }

    /** Allows the directory {@code allowed} beside the cluster's. Below it, each node sees its own {@code unshared}. */
    private static BackupSettings backupSettings(Path directory, String node, Semaphore mount) {
        return new BackupSettings(
                List.of(directory.resolveSibling("allowed").toString()),
                place -> {
                    ArchiveStore store =
                            new DirectoryArchiveStore(Path.of(place, place.endsWith("unshared") ? node : ""));
                    return place.endsWith("mount") ? hangingWith(store, mount) : store;
                },
                Optional.empty());
    }

    /** As on a hard NFS mount, a call that hangs ignores interrupts. */
    private static ArchiveStore hangingWith(ArchiveStore store, Semaphore mount) {
        return (ArchiveStore) Proxy.newProxyInstance(
                ArchiveStore.class.getClassLoader(),
                new Class<?>[] {ArchiveStore.class},
                (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() == ArchiveStore.class) {
                        mount.acquireUninterruptibly();
                        mount.release();
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    public int metadataLeader() {
        String name = await().atMost(TIMEOUT)
                .until(
                        () -> replicas("meta").stream()
                                .map(ManagedShard::status)
                                .filter(LogStatus::leads)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow()
                .self()
                .node()
                .value();
        return Integer.parseInt(name.replaceAll("\\D", ""));
    }

    /** Returns the highest value of a metric on any node. */
    public double metric(String name) {
        return running().values().stream()
                .flatMap(node -> node.server().samples().get(name).stream())
                .mapToDouble(QuorateServer.Sample::value)
                .max()
                .orElseThrow();
    }

    /** Waits until all members of each shard agree, and returns the shards' engines and digests. */
    public Map<String, String> digests(List<String> shards) {
        Map<String, String> digests = new TreeMap<>();
        try (ClusterAdmin admin = ClusterAdmin.of(servers().split(","))) {
            for (String shard : shards) {
                ShardId id = new ShardId(shard);
                List<Optional<String>> agreed = await(shard)
                        .atMost(TIMEOUT)
                        .until(
                                () -> admin.typed().digests(id).values().stream()
                                        .map(result -> result.reply().map(AdminReplies.Digest::sha256))
                                        .distinct()
                                        .toList(),
                                found -> found.size() == 1 && found.get(0).isPresent());
                digests.put(
                        shard, admin.find(id).consensus() + " " + agreed.get(0).orElseThrow());
            }
        }
        return digests;
    }

    /** Stops all nodes, and deletes their data. */
    @Override
    public void close() throws IOException {
        super.close();
        DurableFiles.deleteTree(directory());
    }

    private static final class Notebook implements StatefulApplication {
        @Override
        public String name() {
            return "notebook";
        }

        @Override
        public OwnState open(ShardId shard, Path saved) {
            return new Notes(new StringBuilder());
        }
    }

    private record Notes(StringBuilder text) implements MemoryState {
        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) {
            text.append(entry.payload().utf8());
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(text.toString());
        }

        @Override
        public Optional<Bytes> digest() {
            return Optional.of(query(Bytes.EMPTY));
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeUTF(text.toString());
        }

        @Override
        public void readFrom(DataInputStream in) throws IOException {
            text.append(in.readUTF());
        }
    }
}
