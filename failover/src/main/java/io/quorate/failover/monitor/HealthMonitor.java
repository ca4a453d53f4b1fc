package io.quorate.failover.monitor;

import io.quorate.failover.detector.HealthEvent;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** The module that watches the cluster's health while its node serves. Thread-safe. */
public final class HealthMonitor implements NodeModule, HealthSource {
    /** The name of the admin operation, and of the field in a node's status, that give the node's view as JSON. */
    public static final String HEALTH = "health";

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
        node.serveToReaders(
                HEALTH, arguments -> HealthJson.write(report())); // first, because it refuses a second monitor
        node.addToStatus(HEALTH, () -> HealthJson.write(report()));
        MonitorLoop loop = new MonitorLoop(node, settings, listeners);
        running = Optional.of(loop);
        loop.start();
    }

    @Override
    public void stop() {
        running.ifPresent(MonitorLoop::close);
        running = Optional.empty();
        listeners.close();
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
