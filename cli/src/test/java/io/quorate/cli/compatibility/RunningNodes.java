package io.quorate.cli.compatibility;

import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Nodes in this JVM, each started from the file {@code NAME.yaml} of a directory. They start and stop in parallel. */
final class RunningNodes implements AutoCloseable {
    private final Path directory;
    private final Map<String, NodeDaemon> running = new ConcurrentHashMap<>();

    RunningNodes(Path directory) {
        this.directory = directory;
    }

    void start(List<String> names) {
        start(names, ApplicationCatalog.of(List.of(KvApplication::new, LogApplication::new)));
    }

    void start(List<String> names, ApplicationCatalog applications) {
        inParallel(names, name -> {
            try {
                running.put(name, NodeDaemon.start(ConfigFile.read(directory.resolve(name + ".yaml")), applications));
            } catch (IOException e) {
                throw new UncheckedIOException("node " + name + " does not start: " + e.getMessage(), e);
            }
        });
    }

    void stop(String name) {
        try {
            running.remove(name).close();
        } catch (IOException e) {
            throw new UncheckedIOException("node " + name + " does not stop: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        inParallel(List.copyOf(running.keySet()), this::stop);
    }

    /** Waits for all of them, even if one fails. */
    private static void inParallel(List<String> names, Consumer<String> action) {
        CompletableFuture.allOf(names.stream()
                        .map(name -> CompletableFuture.runAsync(
                                () -> action.accept(name), task -> new Thread(task, "node-" + name).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
