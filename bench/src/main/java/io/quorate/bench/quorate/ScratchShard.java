package io.quorate.bench.quorate;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A shard with a random name, which is removed on close, Ctrl-C or SIGTERM. A removal waits for a creation that is under way. */
final class ScratchShard {
    private static final Logger log = LoggerFactory.getLogger(ScratchShard.class);

    /** These exit codes promise that nothing was changed. */
    private static final Set<ExitCode> UNCHANGED = Set.of(ExitCode.REFUSED, ExitCode.UNAVAILABLE, ExitCode.NOT_FOUND);

    private final ShardId id =
            new ShardId("bench-" + UUID.randomUUID().toString().substring(0, 13));
    private final Thread shutdownHook = new Thread(this::remove, "remove-scratch-shard");
    private final ClusterOptions cluster;
    private final Consumer<String> progress;
    private boolean mayExist;

    ScratchShard(ClusterOptions cluster, Consumer<String> progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /** The caller must close this even if the creation fails. */
    synchronized ShardDescriptor create(String application, int replicas, Consensus consensus) {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            return cluster.admin(progress, admin -> {
                mayExist = true;
                return admin.typed()
                        .createShard(id, application, List.of(), replicas, consensus)
                        .descriptor();
            });
        } catch (CommandFailure e) {
            mayExist = !UNCHANGED.contains(e.code());
            throw e;
        }
    }

    synchronized boolean mayExist() {
        return mayExist;
    }

    /** Reports a failed removal instead of throwing, so that the run's result or failure is not lost. */
    void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            log.debug("the JVM is already shutting down", e);
        }
    }

    private synchronized void remove() {
        if (!mayExist) {
            return;
        }
        try {
            cluster.admin(progress, admin -> {
                admin.typed().removeShard(id, true).warnings().forEach(progress);
                return id;
            });
            mayExist = false;
            progress.accept("shard " + id + " is removed");
        } catch (CommandFailure e) {
            mayExist = e.code() != ExitCode.NOT_FOUND;
            if (mayExist) {
                progress.accept("the scratch shard may still exist: " + e.getMessage() + ". Run 'quorate shards remove "
                        + id + " --yes'");
            }
        }
    }
}
