package io.quorate.cli.demo;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.node.StoreSettings;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a demonstration on a thread of its own, until its {@link DemoProgress} gives up, and ends its processes whatever came of it. */
public abstract class LimitedRun<R> {
    private static final Logger log = LoggerFactory.getLogger(LimitedRun.class);
    /** How long what was broken off may take to notice it, before its processes are killed under it. */
    private static final Duration UNWIND = Duration.ofSeconds(3);

    private static final long CHECK_MILLIS = 100;

    final DemoProgress progress;
    private final int nodeCount;

    LimitedRun(int nodeCount, DemoProgress progress) {
        this.nodeCount = nodeCount;
        this.progress = progress;
    }

    /** Does the demonstration. No node runs yet, and the admin knows the first three. */
    abstract R steps(NodeProcesses nodes, ClusterAdmin admin, Optional<String> kept)
            throws IOException, InterruptedException;

    /**
     * Runs it in a directory of its own; nothing of it runs when this returns or throws.
     *
     * @param kept where the report says that the nodes' files stay; empty if they are removed
     * @throws ProcessFailedException if a node ended or did not start, or the limit has passed; says at what
     */
    public final R run(ProcessCluster processes, Optional<String> kept) throws IOException, InterruptedException {
        ExecutorService worker = Executors.newSingleThreadExecutor(DaemonThreads.named("demo"));
        progress.start();
        Future<R> result = worker.submit(() -> {
            try (NodeProcesses nodes =
                            new NodeProcesses(processes, nodeCount, Demo.JVM_ARGS, StoreSettings.MODEST + "\n");
                    ClusterAdmin admin = nodes.admin(3, progress.timeout(), progress::detail)) {
                NodeModules.calls(admin).followProgress();
                return steps(nodes, admin, kept);
            }
        });
        try (processes) {
            try {
                return await(result, progress);
            } finally {
                worker.shutdownNow();
                if (!worker.awaitTermination(UNWIND.toMillis(), TimeUnit.MILLISECONDS)) {
                    log.warn("the demonstration does not notice that it was broken off; its nodes are killed");
                }
            }

        } catch (ExecutionException e) {
            throw cause(e);
        }
    }

    private static <T> T await(Future<T> result, DemoProgress watch) throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException running) {
                watch.check().ifPresent(reason -> {
                    throw new ProcessFailedException(reason);
                });
            }
        }
    }

    /** What a step on another thread threw. */
    static RuntimeException cause(ExecutionException failure) throws IOException, InterruptedException {
        Throwable cause = failure.getCause();
        if (cause instanceof IOException io) {
            throw io;
        }
        if (cause instanceof InterruptedException interrupted) {
            throw interrupted;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }
}
