package io.quorate.failover;

import io.quorate.failover.arbiter.ArbiterModule;
import io.quorate.failover.detector.HealthEvent;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.monitor.HealthMonitor;
import io.quorate.failover.operations.rejoin.RejoinModule;
import io.quorate.failover.plan.PlannerActivity;
import io.quorate.failover.procedure.ProcedureModule;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.io.Cleanup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs health monitoring, failover and long operations on a node. Start one on every node of a cluster; {@code quorate node} does. It begins to work
 * when the node joins a cluster, and stops when it or the node is closed. Thread-safe.
 */
@Stable
public final class Failover implements AutoCloseable {
    private final QuorateNode node;
    private final HealthMonitor monitor;
    private final FailoverModule planner;

    /** What stops each module, the newest first. */
    private final Deque<Runnable> attached = new ArrayDeque<>();

    private Failover(QuorateNode node, HealthSettings settings) {
        this.node = node;
        this.monitor = new HealthMonitor(node.identity().peer(), settings);
        this.planner = new FailoverModule(monitor);
    }

    /** Starts with {@link HealthSettings#lan}. */
    public static Failover start(QuorateNode node) {
        return start(node, HealthSettings.lan());
    }

    /**
     * Starts with the given timings.
     *
     * @throws IllegalStateException if another instance is working on the node
     */
    public static Failover start(QuorateNode node, HealthSettings settings) {
        Failover failover = new Failover(node, settings);
        try {
            failover.attachModules();
        } catch (RuntimeException | Error e) {
            Cleanup.after(e, failover::close);
            throw e;
        }
        return failover;
    }

    private void attachModules() {
        attach(monitor);
        attach(new ArbiterModule());
        attach(new RejoinModule());
        ProcedureModule procedures = new ProcedureModule();
        attach(procedures);
        planner.addToTick("adopting operations", procedures::tick);
        attach(planner);
    }

    private synchronized void attach(NodeModule module) {
        attached.push(NodeModules.attach(node, module));
    }

    /** Returns this node's newest view without blocking. It is {@linkplain HealthReport#empty empty} while the node does not serve. */
    public HealthReport report() {
        return monitor.report();
    }

    /** Returns the duration of the monitor's latest successful fsync in the data directory, if there was one. */
    public Optional<Duration> latestFsync() {
        return monitor.latestFsync();
    }

    /** Returns the counts of this node's planner without blocking. */
    @Internal
    public PlannerActivity activity() {
        return planner.activity();
    }

    /**
     * Adds a listener for later changes of state. One thread calls all listeners in order, after {@link #report} shows the change. While
     * 16,384 events wait for a slow listener, further ones are dropped with a warning.
     */
    public void addListener(Consumer<HealthEvent> listener) {
        monitor.addListener(listener);
    }

    public void removeListener(Consumer<HealthEvent> listener) {
        monitor.removeListener(listener);
    }

    /** Stops without closing the node, whose health is then unknown to the others. A second call does nothing. */
    @Override
    public synchronized void close() {
        while (!attached.isEmpty()) {
            attached.pop().run();
        }
    }
}
