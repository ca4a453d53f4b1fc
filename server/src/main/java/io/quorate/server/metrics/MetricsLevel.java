package io.quorate.server.metrics;

import io.quorate.topology.api.Stable;
import java.util.Locale;

/** How many series {@code /metrics} has for each replica. Those of the node and the JVM are the same at every level. */
@Stable
public enum MetricsLevel {
    /** Everything that Quorate and Apache Ratis measure. This is the default. */
    FULL,
    /** About 40 series, which include all that the supplied dashboard and alert rules use. The metrics of requests are sums over the node's replicas. */
    LEAN;

    /** Returns the name in a configuration file. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
