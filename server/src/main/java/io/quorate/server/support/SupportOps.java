package io.quorate.server.support;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import java.util.Optional;

/** The operations of {@code quorate debug}. Each node answers them for itself. */
public final class SupportOps {
    /** Every server answers it. */
    public static final AdminOperation<Limit, RuntimeReport> RUNTIME = new AdminOperation<>(
            "debug.runtime",
            Limit.class,
            RuntimeReport.class,
            AdminOperation.Access.OPERATOR,
            AdminOperation.Effect.PROBE);

    /** Only a daemon answers it, because an embedding program owns its settings and its log. */
    public static final AdminOperation<Limit, DaemonReport> DAEMON = new AdminOperation<>(
            "debug.daemon",
            Limit.class,
            DaemonReport.class,
            AdminOperation.Access.OPERATOR,
            AdminOperation.Effect.PROBE);

    /** Sets the level if the request has one, and returns the level in force. It is a probe, because it changes no stored state. */
    public static final AdminOperation<WantedLevel, CurrentLevel> LOG_LEVEL = new AdminOperation<>(
            "debug.logLevel",
            WantedLevel.class,
            CurrentLevel.class,
            AdminOperation.Access.OPERATOR,
            AdminOperation.Effect.PROBE);

    /** The size of each text in a reply. */
    public record Limit(int bytes) {}

    /** The JVM's description, the metrics and a thread dump. */
    public record RuntimeReport(Excerpt jvm, Excerpt metrics, Excerpt threads) {}

    /** The settings in force, and the recent log unless a Logback file has replaced the daemon's setup. */
    public record DaemonReport(Excerpt settings, Optional<Excerpt> log) {}

    /** An empty level leaves the present one in force. */
    public record WantedLevel(Optional<LogLevel> level) {}

    /** The level in force. */
    public record CurrentLevel(LogLevel level) {}

    private SupportOps() {}
}
