package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A cluster in this JVM that also has an application with its own state, and whose commands a test can intercept at each step. */
final class BackupCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Calls to the place {@code allowed/mount} hang while a test holds this. */
    final Semaphore mount = new Semaphore(1);

    private final Path directory;
    private final List<String> addresses = MovableNodes.freeAddresses(5);
    private final Map<Integer, QuorateServer> running = new TreeMap<>();

    /** The nodes are named after the directory, with numbers from 1. */
    BackupCluster(Path directory, int nodes) throws IOException {
        this.directory = Files.createDirectories(directory);
        for (int node = 1; node <= nodes; node++) {
            start(node);
        }
        run("init --voters " + nodes);
    }

    String address(int node) {
        return addresses.get(node - 1);
    }

    String servers() {
        return running.keySet().stream().map(this::address).collect(Collectors.joining(","));
    }

    /** Starts or restarts a node. */
    void start(int node) {
        stop(node);
        String name = directory.getFileName().toString() + node;
        NodeBuilder builder = QuorateNode.builder(name, address(node), directory.resolve(name))
                .applications(ApplicationCatalog.builtIn().with(Notebook::new))
                .memory(RocksDbMemory.local())
                .raft(RatisSettings.manyShards());
        try {
            running.put(
                    node,
                    QuorateServer.builder(builder)
                            .failover()
                            .backups(backupSettings(name))
                            .drainTimeout(Duration.ofMillis(1))
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Allows the directory {@code allowed} beside the cluster's. Below it, each node sees its own {@code unshared}. */
    private BackupSettings backupSettings(String node) {
        return new BackupSettings(
                List.of(directory.resolveSibling("allowed").toString()),
                place -> {
                    ArchiveStore store =
                            new DirectoryArchiveStore(Path.of(place, place.endsWith("unshared") ? node : ""));
                    return place.endsWith("mount") ? hangingWith(store) : store;
                },
                Optional.empty());
    }

    /** As on a hard NFS mount, a call that hangs ignores interrupts. */
    private ArchiveStore hangingWith(ArchiveStore store) {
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

    int metadataLeader() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> running.keySet().stream()
                                .filter(node -> running.get(node)
                                        .node()
                                        .host()
                                        .flatMap(host -> host.find(ShardId.METADATA))
                                        .filter(replica -> replica.status().leads())
                                        .isPresent())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the highest value of a metric on any node. */
    double metric(String name) {
        return running.values().stream()
                .flatMap(server -> server.samples().get(name).stream())
                .mapToDouble(QuorateServer.Sample::value)
                .max()
                .orElseThrow();
    }

    void stop(int node) {
        try {
            if (running.containsKey(node)) {
                running.remove(node).close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command, which waits while the hook handles each line of its progress. */
    CommandRun attempt(String line, Consumer<String> hook) {
        String[] words =
                (line + (line.contains("--timeout") ? "" : " --timeout 60s") + " --server " + servers()).split(" ");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        PrintWriter watched = new PrintWriter(err, true) {
            @Override
            public void println(String text) {
                super.println(text);
                hook.accept(text);
            }
        };
        int status = Main.commandLineFor(words)
                .setOut(new PrintWriter(out, true))
                .setErr(watched)
                .execute(words);
        return new CommandRun(status, out.toString().strip(), err.toString());
    }

    CommandRun expect(ExitCode code, String line) {
        CommandRun run = attempt(line, text -> {});
        assertThat(run.status()).as("%s: %s", line, run).isEqualTo(code.status());
        return run;
    }

    String run(String line) {
        return expect(ExitCode.OK, line).out();
    }

    void apply(String topology) {
        try {
            run("topology apply --yes " + Files.writeString(directory.resolve("topology.yaml"), topology));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<HostedShard> replicas(String shard) {
        return running.values().stream()
                .flatMap(server -> server.node().host().flatMap(host -> host.find(new ShardId(shard))).stream())
                .toList();
    }

    /** Waits until all members of each shard agree, and returns the shards' engines and digests. */
    Map<String, String> digests(List<String> shards) {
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

    void awaitHealthy() {
        await().atMost(TIMEOUT).untilAsserted(() -> run("status"));
    }

    /** Stops all nodes, and deletes their data. */
    @Override
    public void close() throws IOException {
        List.copyOf(running.keySet()).forEach(this::stop);
        DurableFiles.deleteTree(directory);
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
