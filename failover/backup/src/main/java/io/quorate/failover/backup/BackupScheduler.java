package io.quorate.failover.backup;

import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.api.Stable;
import java.util.Optional;

/**
 * Runs the cluster's backup schedule while its node leads the metadata shard, and gives backups and restores in the cluster their places. Start one on every node; {@code QuorateServer} does. It
 * stops when it or the node is closed. Thread-safe.
 */
@Stable
public final class BackupScheduler implements AutoCloseable {
    private final ScheduleModule module;
    private final Runnable detach;

    private BackupScheduler(ScheduleModule module, Runnable detach) {
        this.module = module;
        this.detach = detach;
    }

    /** @throws IllegalStateException if another instance is working on the node */
    public static BackupScheduler start(QuorateNode node, BackupSettings settings) {
        ScheduleModule module = new ScheduleModule(settings);
        return new BackupScheduler(module, NodeModules.attach(node, module));
    }

    /** Returns the schedule without blocking, if there is one and this node runs it. */
    public Optional<ScheduleStatus> status() {
        return module.status();
    }

    ScheduleModule module() {
        return module;
    }

    /** Interrupts a running backup, and does not wait for it. A second call does nothing. */
    @Override
    public void close() {
        detach.run();
    }
}
