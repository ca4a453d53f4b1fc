package io.quorate.cli.logging;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.quorate.cli.text.TerminalText;
import io.quorate.server.support.NodeLog;
import io.quorate.topology.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Sets logback up where no file is named by its property {@code logback.configurationFile}. In code, since to read XML takes a fifth
 * of the time that a short command runs. Found by logback through its service loader file, before its own look for files.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK + 5)
public final class LogSetup extends ContextAwareBase implements Configurator {
    static final String RATIS = "org.apache.ratis";
    static final String AUDIT = "io.quorate.audit";
    private static final String OURS = "quorate.log.setup";
    private static final String NODE_LOG = "quorate.log.node";
    private static final String LINE = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} - %msg%n";
    private static final int RATIS_EVENTS_A_MINUTE = 3;
    private static final int KINDS = 500;

    /** Warnings only: right for a command. */
    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        context.putProperty(OURS, "true");
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        attach(context, console(context, text(context, "%ex")), console(context, text(context, "%ex{2}")));
        // gRPC, as it comes with Ratis, logs by the JDK's own logging, which prints what it likes.
        java.util.logging.Logger.getLogger("").setLevel(java.util.logging.Level.WARNING);

        context.getLogger(RATIS).setLevel(Level.WARN);
        // Netty warns on a machine without a MAC address, although the random bytes that it takes instead serve as
        // well.
        context.getLogger(RATIS + ".thirdparty.io.netty.util.internal.MacAddressUtil")
                .setLevel(Level.ERROR);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static void attach(
            LoggerContext context, Appender<ILoggingEvent> general, Appender<ILoggingEvent> forRatis) {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(general);

        // Ratis repeats a warning about a failing follower many times a second, with stack traces of its thread pools.
        Logger ratis = context.getLogger(RATIS);
        DampingAppender damped =
                new DampingAppender(new FloodDamper(RATIS_EVENTS_A_MINUTE, 60_000, KINDS), forRatis, ratis);
        damped.setContext(context);
        damped.setName("ratis");
        damped.start();
        ratis.setAdditive(false);
        ratis.detachAndStopAllAppenders();
        ratis.addAppender(damped);
    }

    /** Also tells of every change of state: right for a node without a file. Changes nothing where a file has set logging up. */
    public static void tellOfStates() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context && context.getProperty(OURS) != null) {
            context.getLogger("io.quorate").setLevel(Level.INFO);
        }
    }

    /** Applies a node's settings, and keeps its recent events. Where a file has set logging up, it only queues that file's appenders. */
    public static void forNode(NodeId node, LogSettings settings) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        if (context.getProperty(OURS) == null) {
            NodeOutputs.queueAppendersOfFile(context);
            return;
        }
        boolean json = settings.format() == LogSettings.Format.JSON;
        ProcessLog log = new ProcessLog(context);
        ConsoleAppender<ILoggingEvent> general =
                console(context, json ? new JsonLayout(node, log::shards) : text(context, "%ex"));
        ConsoleAppender<ILoggingEvent> forRatis =
                console(context, json ? new JsonLayout(node, log::shards) : text(context, "%ex{2}"));
        attach(
                context,
                log.before(NodeOutputs.queued(general, context, false)),
                log.before(NodeOutputs.queued(forRatis, context, false)));
        log.setLevel(settings.level());
        context.putObject(NODE_LOG, log);
        StrayOutput.capture();
    }

    /** Returns the log that {@link #forNode} has set up, if it has. */
    public static Optional<NodeLog> nodeLog() {
        return LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                        && context.getObject(NODE_LOG) instanceof NodeLog log
                ? Optional.of(log)
                : Optional.empty();
    }

    /**
     * From now on Ratis tells of errors only: right for a node that stops, since the peers that it loses then, and those that stop with
     * it, are no news. Changes nothing where a file has set logging up.
     */
    public static void tellOfNoPeers() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            tellOfNoPeers(context);
        }
    }

    /** Ends all logging, for a process that deletes the files of a node which it cannot stop. Changes nothing where a file has set logging up. */
    public static void tellOfNothing() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context && context.getProperty(OURS) != null) {
            context.getLoggerList().forEach(logger -> logger.setLevel(Level.OFF));
        }
    }

    static void tellOfNoPeers(LoggerContext context) {
        if (context.getProperty(OURS) != null) {
            context.getLogger(RATIS).setLevel(Level.ERROR);
        }
    }

    static Layout<ILoggingEvent> text(LoggerContext context, String exception) {
        PatternLayout layout = new PatternLayout() {
            /** Messages quote what users and peers supplied, so only the first line of an event starts at the margin. */
            @Override
            public String doLayout(ILoggingEvent event) {
                return TerminalText.message(super.doLayout(event).stripTrailing()) + System.lineSeparator();
            }
        };
        layout.setContext(context);
        layout.setPattern(LINE + exception);
        layout.start();
        return layout;
    }

    private static ConsoleAppender<ILoggingEvent> console(LoggerContext context, Layout<ILoggingEvent> layout) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName("stderr");
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        return console;
    }
}
