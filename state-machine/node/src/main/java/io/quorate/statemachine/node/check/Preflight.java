package io.quorate.statemachine.node.check;

import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.node.watch.OutboxFile;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.GrpcWiring;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import io.quorate.statemachine.raft.compat.RatisCompatibility;
import io.quorate.statemachine.rocksdb.NativeLibrary;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.lifecycle.ShardFiles;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.AotCache;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the results of checks on a node's settings. {@code node --check} runs all of them. Every node runs those whose faults would not
 * fail its start, and logs the results. Blocking, and not thread-safe.
 */
public final class Preflight {
    private static final Logger log = LoggerFactory.getLogger(Preflight.class);

    /**
     * What keeps a node from starting, or from being reached.
     *
     * @param setting the key at the top level of the node's file
     */
    public record Problem(String setting, String message) {}

    private final List<Problem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, InetSocketAddress> ports = new LinkedHashMap<>();

    /** Runs checks for a node that has started, and logs what they find. A name server or a hung mount then delays only their thread. */
    public static void logInBackground(NodeId node, ThreadOwner threads, Consumer<Preflight> checks) {
        threads.task(node + "-start-check", Stop.INTERRUPT, () -> {
                    Preflight found = new Preflight();
                    checks.accept(found);
                    found.problems.forEach(problem -> log.warn("[{}] {}", node, problem.message()));
                    found.warnings.forEach(warning -> log.warn("[{}] {}", node, warning));
                })
                .start();
    }

    public List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Returns what an operator should know, although the node may start. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public void warn(String warning) {
        warnings.add(warning);
    }

    private void refuse(String setting, String message) {
        problems.add(new Problem(setting, message));
    }

    /**
     * Checks that an address belongs to this machine, and overlaps with none of the earlier ones.
     *
     * @param mustBeFree whether to warn if it cannot be bound now. That is no problem, because its holder may stop before the node starts
     */
    public void port(String setting, InetSocketAddress address, boolean mustBeFree) {
        String text = address.getHostString() + ":" + address.getPort();
        ports.forEach((other, taken) -> {
            if (overlap(address, taken)) {
                refuse(setting, text + " overlaps with '" + other + "': choose another port");
            }
        });
        ports.put(setting, address);
        Optional<String> foreign = bindFailure(new InetSocketAddress(address.getAddress(), 0));
        if (foreign.isPresent()) {
            refuse(setting, address.getHostString() + " is not an address of this machine (" + foreign.get() + ")");
        } else if (mustBeFree) {
            bindFailure(address)
                    .ifPresent(why -> warn("a start would fail now, because " + text + ", which '" + setting
                            + "' names, cannot be bound: " + why));
        }
    }

    private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() == other.getPort()
                && (one.equals(other)
                        || one.getAddress().isAnyLocalAddress()
                        || other.getAddress().isAnyLocalAddress());
    }

    private static Optional<String> bindFailure(InetSocketAddress address) {
        try {
            GrpcWiring.requireFree(address);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(NodeProblems.describe(e));
        }
    }

    /** Checks the host at which others reach the node. It need not resolve yet, since an orchestrator may publish it later. */
    public void advertised(String host) {
        try {
            if (InetAddress.getByName(host).isAnyLocalAddress()) {
                refuse("advertise", "other nodes cannot connect to '" + host + "', which is a wildcard address");
            }
        } catch (UnknownHostException e) {
            warn("the advertised host '" + host + "' has no address yet; other nodes reach this one once it has");
        }
    }

    /** Checks that peers can accept the node's certificate for its advertised host. */
    public void certificate(TlsFiles files, String host) {
        NodeCertificate certificate =
                new NodeCertificate(TlsManagers.keys(files), TlsManagers.trust(files), files.mutual());
        certificate.problems(host).forEach(text -> refuse("tls", text));
        certificate.distrust().ifPresent(this::warn);
    }

    /** Checks that RocksDB's native library loads, which needs a temporary directory that allows execution. */
    public void nativeLibrary() {
        try {
            NativeLibrary.load();
        } catch (StateStoreException e) {
            refuse("dataDirectory", NodeProblems.describe(e));
        }
    }

    /** Checks that the Ratis on the class path is the one that a node accepts. */
    public void ratis() {
        try {
            RatisCompatibility.checkForNode();
        } catch (IOException e) {
            refuse("node", e.getMessage());
        }
    }

    /** Checks that the JVM does not run the classes of other jars from an AOT cache. */
    public void aotCache() {
        try {
            AotCache.check();
        } catch (IOException e) {
            refuse("node", e.getMessage());
        }
    }

    /** Checks the data directory's identity, permissions and free space. It returns false if the directory cannot be opened at all. */
    public boolean dataDirectory(Path path, NodeId node, long reserveBytes) {
        Path directory = path.toAbsolutePath().normalize();
        try {
            NodeDirectory.check(directory, node);
            new OutboxFile(directory).check();
            checkSpace(directory, reserveBytes);
            return true;
        } catch (IOException | DataDirectoryException e) {
            refuse("dataDirectory", NodeProblems.describe(e));
            return false;
        }
    }

    /** A node that has been formatted starts on a full disk, so that an operator can remove shards. */
    private void checkSpace(Path directory, long reserveBytes) throws IOException {
        long free = Files.getFileStore(DurableFiles.nearestExisting(directory)).getUsableSpace();
        if (free == 0 && Files.notExists(directory.resolve("NODE"))) {
            refuse("dataDirectory", "the disk of " + directory + " is full, so a new node cannot be created there");
        } else if (free < reserveBytes) {
            warn("the disk of " + directory + " has " + free + " bytes free, less than the reserve of " + reserveBytes
                    + ", so the node refuses writes");
        }
    }

    /** Checks that this build can read the description of each stored shard, and has an application that fits its last checkpoint. */
    public void storedShards(Path dataDirectory, ApplicationCatalog applications) {
        try {
            for (ShardDescriptor shard : ShardFiles.toOpen(dataDirectory)) {
                if (!applications.names().contains(shard.application())) {
                    refuse(
                            "applications",
                            "the stored shard " + shard.shard() + " needs the application '" + shard.application()
                                    + "', but this node has only " + applications.names());
                } else if (applications.create(shard.application()) instanceof Inspectable application) {
                    ShardFiles.newestCheckpoint(dataDirectory, shard)
                            .ifPresent(checkpoint -> storedState(shard, application, checkpoint));
                }
            }
        } catch (NoSuchFileException e) {
            warn("the stored shards were not checked, because " + e.getFile() + " has just been removed");
        } catch (IOException | CorruptFormatException e) {
            refuse("dataDirectory", NodeProblems.describe(e));
        }
    }

    private void storedState(ShardDescriptor shard, Inspectable application, Path checkpoint) {
        if (Files.notExists(checkpoint.resolve("CURRENT"))) { // A witness has no store.
            return;
        }
        try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
                StateStore store = stores.openToRead(checkpoint)) {
            application
                    .incompatibility(store.view(Keyspace.USER))
                    .ifPresent(why -> refuse("applications", "shard " + shard.shard() + " would halt: " + why));
        } catch (StateStoreException e) {
            warn("the state of shard " + shard.shard() + " was not checked: " + NodeProblems.describe(e));
        }
    }

    /**
     * Warns of each place for archives or backups that is a directory which cannot be written or created. A node starts without such a
     * place, and may only have to read it. S3 is not contacted.
     */
    public void places(String setting, List<String> places) {
        for (String place : places) {
            if (!place.startsWith("s3://")) {
                Path existing = DurableFiles.nearestExisting(Path.of(place));
                if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
                    warn("nothing can be written to " + place + ", which '" + setting + "' lists, because " + existing
                            + " is not a writable directory");
                }
            }
        }
    }
}
