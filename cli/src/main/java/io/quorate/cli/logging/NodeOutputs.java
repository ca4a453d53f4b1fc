package io.quorate.cli.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ConfigurationEvent;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.node.NodeModules;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** All that the process of a node writes its log to. Each output has a queue, so that none can stop the node. Thread-safe. */
public final class NodeOutputs {
    private static final String STANDARD_ERROR = "standard error";
    private static final String STANDARD_OUTPUT = "standard output";

    // How long an exit waits for one line, and for all lines of an output.
    private static final Duration EXIT_SILENCE = Duration.ofSeconds(2);
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(10);

    /** Empty in any process but a node's own. */
    private static final Map<String, LogOutput> OUTPUTS = new ConcurrentSkipListMap<>();

    private static volatile Optional<UnwrittenAudit> unwritten = Optional.empty();

    private NodeOutputs() {}

    /** Replaces {@code System.out} and {@code System.err}. Call this before anything keeps a reference to them. */
    public static void install() {
        OutputStream out = output(STANDARD_OUTPUT, new FileOutputStream(FileDescriptor.out)).stream();
        OutputStream err = output(STANDARD_ERROR, new FileOutputStream(FileDescriptor.err)).stream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        Runtime.getRuntime().addShutdownHook(new Thread(NodeOutputs::flush, "log-flush"));
    }

    private static synchronized LogOutput output(String name, OutputStream destination) {
        if (!OUTPUTS.containsKey(name)) {
            LogOutput output = new LogOutput(name, destination);
            output.queue().start();
            OUTPUTS.put(name, output);
        }
        return OUTPUTS.get(name);
    }

    /** Wraps the appender in a queue; returns it unchanged if this is not a node's process. */
    static Appender<ILoggingEvent> queued(Appender<ILoggingEvent> target, LoggerContext context, boolean needsCaller) {
        if (OUTPUTS.isEmpty() || target instanceof LogOutput.Queued) {
            return target;
        }
        String name = "the appender " + target.getName();
        if (target instanceof ConsoleAppender<ILoggingEvent> console) {
            name = ConsoleTarget.findByName(console.getTarget()) == ConsoleTarget.SystemErr
                    ? STANDARD_ERROR
                    : STANDARD_OUTPUT;
        }
        return output(name, OutputStream.nullOutputStream()).before(target, context, needsCaller);
    }

    /** Puts the appenders of a user's Logback file behind queues, now and whenever Logback has read the file again. */
    static void queueAppendersOfFile(LoggerContext context) {
        if (OUTPUTS.isEmpty()) {
            return;
        }
        queueAppenders(context);
        context.addConfigurationEventListener(event -> {
            if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
                queueAppenders(context);
            }
        });
    }

    private static void queueAppenders(LoggerContext context) {
        Map<Appender<ILoggingEvent>, Appender<ILoggingEvent>> replacements = new IdentityHashMap<>();
        for (Logger logger : context.getLoggerList()) {
            List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(appenders::add);
            for (Appender<ILoggingEvent> appender : appenders) {
                Appender<ILoggingEvent> queued =
                        replacements.computeIfAbsent(appender, target -> queued(target, context, true));
                if (queued != appender) {
                    logger.addAppender(queued);
                    logger.detachAppender(appender);
                }
            }
        }
    }

    /** Gives a server the findings and metrics of the outputs, and logs the audit records that its last run could not write. */
    public static void attach(QuorateServer server, Path dataDirectory) {
        if (!OUTPUTS.isEmpty() && unwritten.isEmpty()) {
            UnwrittenAudit file = new UnwrittenAudit(dataDirectory, OUTPUTS.values());
            file.replay();
            unwritten = Optional.of(file);
        }
        LogHealth health = new LogHealth(OUTPUTS.values(), unwritten);
        health.register(server.metrics());
        NodeModules.attach(server.node(), health);
    }

    /** Before an exit: waits for the outputs that take lines, and saves the audit records that are left. */
    public static void flush() {
        OUTPUTS.values().forEach(output -> output.queue().flush(EXIT_SILENCE, EXIT_LIMIT));
        unwritten.ifPresent(UnwrittenAudit::save);
    }
}
