package io.quorate.server.metrics;

import io.quorate.topology.api.Stable;
import java.util.Locale;

/** How many series {@code /metrics} has for each replica. Those of the node and the JVM are the same at every level. */
@Stable
public enum MetricsLevel {
    /** Everything that Quorate and Apache Ratis measure. This is the default. */
    FULL,
    /** About 40 series and those of each request of tables, which include all that the supplied dashboard and alert rules use. Each means the same as at {@link #FULL}. */
    LEAN;

    /** Returns the name in a configuration file. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
