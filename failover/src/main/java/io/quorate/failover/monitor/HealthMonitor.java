package io.quorate.failover.monitor;

import io.quorate.failover.detector.HealthEvent;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The module that watches the cluster's health while its node serves. Thread-safe. */
public final class HealthMonitor implements NodeModule, HealthSource {
    /** Gives the node's view. */
    public static final AdminOperation<AdminOperation.Empty, NodeStatus.Monitor> HEALTH = AdminOperation.read(
            "health", AdminOperation.Empty.class, NodeStatus.Monitor.class, AdminOperation.Access.STATUS);

    private final PeerId self;
    private final HealthSettings settings;
    private final HealthListeners listeners;
    private volatile Optional<MonitorLoop> running = Optional.empty();

    public HealthMonitor(PeerId self, HealthSettings settings) {
        this.self = self;
        this.settings = Objects.requireNonNull(settings, "settings");
        this.listeners = new HealthListeners(self.node());
    }

    @Override
    public void start(ModuleContext node) {
        node.serve(HEALTH, request -> HealthJson.write(report())); // first, because it refuses a second monitor
        node.addToStatus(() -> HealthJson.write(report()));
        listeners.start(node.threads());
        listeners.leaveOutagesTo(node.shards()::pings);
        MonitorLoop loop = new MonitorLoop(node, settings, listeners);
        running = Optional.of(loop);
        loop.start();
    }

    @Override
    public void stop() {
        running.ifPresent(MonitorLoop::close);
        running = Optional.empty();
    }

    @Override
    public HealthReport report() {
        return running.map(MonitorLoop::report).orElseGet(() -> HealthReport.empty(self));
    }

    public Optional<Duration> latestFsync() {
        return running.flatMap(MonitorLoop::latestFsync);
    }

    @Override
    public void addListener(Consumer<HealthEvent> listener) {
        listeners.add(listener);
    }

    @Override
    public void removeListener(Consumer<HealthEvent> listener) {
        listeners.remove(listener);
    }
}
