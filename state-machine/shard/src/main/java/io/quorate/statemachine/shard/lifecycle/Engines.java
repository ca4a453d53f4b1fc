package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.BundledEngines;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The engines that a node has: Raft, and those on its class path. Each is started when a shard first needs it. Thread-safe. */
final class Engines {
    private final Map<String, EngineProvider> providers = new TreeMap<>();
    private final Map<String, ConsensusEngine> started = new ConcurrentHashMap<>();
    private final Function<String, ? extends EngineContext> contexts;
    private final HostDirectory directory;
    private boolean closed;

    /** @throws IllegalArgumentException if two providers have the same name */
    Engines(List<EngineProvider> found, HostDirectory directory, Function<String, ? extends EngineContext> contexts) {
        this.contexts = contexts;
        this.directory = directory;
        for (EngineProvider provider : found) {
            EngineProvider other = providers.put(provider.name(), provider);
            if (other != null) {
                throw new IllegalArgumentException("two consensus engines are named '" + provider.name() + "': "
                        + other.getClass().getName() + " and "
                        + provider.getClass().getName());
            }
        }
    }

    /** Returns the built-in provider, those that service files list, and the {@link BundledEngines}. */
    static List<EngineProvider> discover(EngineProvider builtIn) {
        List<EngineProvider> found = new ArrayList<>(List.of(builtIn));
        found.addAll(BundledEngines.withListed());
        return found;
    }

    Set<String> names() {
        return Collections.unmodifiableSet(providers.keySet());
    }

    /** @throws IllegalArgumentException if this node lacks the shard's engine, or that engine refuses the shard */
    void check(ShardDescriptor shard) {
        EngineProvider provider = providers.get(shard.consensus().engine());
        if (provider == null) {
            throw new IllegalArgumentException(lacking(shard.consensus().engine()));
        }
        provider.check(shard);
    }

    private String lacking(String engine) {
        return "no consensus engine '" + engine + "' on this node; it has " + names();
    }

    /** Returns a shard's engine, and starts it if need be. */
    ConsensusEngine of(ShardDescriptor shard) throws IOException {
        String name = shard.consensus().engine();
        if (!providers.containsKey(name)) {
            throw new IOException(
                    "shard " + shard.shard() + ": " + lacking(name) + "; put that engine's jar on the class path");
        }
        return start(name);
    }

    /** Returns the engines that have a directory on this node. */
    List<Consensus> present() {
        return providers.keySet().stream()
                .filter(name -> Files.isDirectory(directory.engine(name)))
                .map(Consensus::of)
                .toList();
    }

    PortEngine startPort() throws IOException {
        return (PortEngine) start(Consensus.RAFT.engine());
    }

    synchronized ConsensusEngine start(String name) throws IOException {
        if (closed) {
            throw new IOException("the node is stopping");
        }
        ConsensusEngine engine = started.get(name);
        if (engine == null) {
            DurableFiles.createDirectories(directory.engine(name));
            engine = providers.get(name).start(contexts.apply(name));
            started.put(name, engine);
        }
        return engine;
    }

    /** Closes all engines but the one that serves the port, even if one of them fails. No engine starts afterwards. */
    void closeOthers() throws IOException {
        synchronized (this) {
            closed = true;
        }
        IOException failure = null;
        for (ConsensusEngine engine : started.values()) {
            try {
                if (!(engine instanceof PortEngine)) {
                    engine.close();
                }
            } catch (IOException | RuntimeException e) {
                if (failure == null) {
                    failure = e instanceof IOException io ? io : new IOException("an engine cannot be closed: " + e, e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
