package io.quorate.failover.monitor;

import io.quorate.failover.detector.HealthEvent;
import io.quorate.failover.detector.HealthReport;
import java.util.function.Consumer;

/** A node's view of the cluster's health. Thread-safe. */
public interface HealthSource {
    /** Returns the newest report without blocking. It is {@linkplain HealthReport#empty empty} while the node does not serve. */
    HealthReport report();

    /** Adds a listener for later changes. One thread calls all listeners in order, after {@link #report} shows the change. */
    void addListener(Consumer<HealthEvent> listener);

    void removeListener(Consumer<HealthEvent> listener);
}
