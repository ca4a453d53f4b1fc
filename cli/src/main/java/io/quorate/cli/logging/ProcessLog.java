package io.quorate.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorate.server.support.LogLevel;
import io.quorate.server.support.NodeLog;
import io.quorate.server.support.RecentLog;
import io.quorate.topology.ShardDescriptor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Sets the levels of a node's loggers, and copies the events that are printed into the recent log. */
final class ProcessLog implements NodeLog {
    private static final String QUORATE = "io.quorate";

    private final LoggerContext loggers;
    private final RecentLog recent = new RecentLog();

    private volatile Supplier<List<ShardDescriptor>> shards = List::of;

    ProcessLog(LoggerContext loggers) {
        this.loggers = loggers;
    }

    /** Returns an appender that keeps each event, and passes it on. */
    Appender<ILoggingEvent> before(Appender<ILoggingEvent> target) {
        Appender<ILoggingEvent> keeper = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                target.doAppend(event);
                keep(event);
            }
        };
        keeper.setContext(loggers);
        keeper.start();
        return keeper;
    }

    private void keep(ILoggingEvent event) {
        Object[] arguments = event.getArgumentArray();
        recent.add(
                event.getInstant(),
                levelOf(event.getLevel()),
                event.getLoggerName(),
                event.getMessage(),
                arguments == null ? List.of() : Arrays.asList(arguments),
                event.getThrowableProxy() instanceof ThrowableProxy proxy
                        ? Optional.of(proxy.getThrowable())
                        : Optional.empty());
    }

    private static LogLevel levelOf(Level level) {
        return level.isGreaterOrEqual(Level.INFO) ? LogLevel.parse(level.toString()) : LogLevel.DEBUG;
    }

    @Override
    public LogLevel level() {
        return levelOf(loggers.getLogger(QUORATE).getEffectiveLevel());
    }

    /** Libraries stay at warnings, because their details include requests. No level silences the audit log. */
    @Override
    public synchronized void setLevel(LogLevel level) {
        Level libraries = level == LogLevel.ERROR ? Level.ERROR : Level.WARN;
        loggers.getLogger(LogSetup.AUDIT).setLevel(Level.INFO);
        loggers.getLogger(QUORATE).setLevel(Level.toLevel(level.name()));
        loggers.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(libraries);
        loggers.getLogger(LogSetup.RATIS).setLevel(libraries);
    }

    @Override
    public RecentLog recent() {
        return recent;
    }

    @Override
    public void nameShards(Supplier<List<ShardDescriptor>> hosted) {
        shards = hosted;
    }

    List<ShardDescriptor> shards() {
        return shards.get();
    }
}
