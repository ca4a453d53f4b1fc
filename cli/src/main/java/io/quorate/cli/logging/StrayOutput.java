package io.quorate.cli.logging;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes to SLF4J what the JDK would print in a form of its own: gRPC's log, and exceptions that end a thread. */
final class StrayOutput extends Handler {
    private static final Logger log = LoggerFactory.getLogger(StrayOutput.class);

    static void capture() {
        java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
        Stream.of(root.getHandlers()).forEach(root::removeHandler);
        root.addHandler(new StrayOutput());
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> log.error("an exception ended the thread {}", thread.getName(), failure));
    }

    @Override
    public void publish(LogRecord event) {
        Logger target = LoggerFactory.getLogger(String.valueOf(event.getLoggerName()));
        String message = new SimpleFormatter().formatMessage(event);
        if (event.getLevel().intValue() >= Level.SEVERE.intValue()) {
            target.error(message, event.getThrown());
        } else if (event.getLevel().intValue() >= Level.WARNING.intValue()) {
            target.warn(message, event.getThrown());
        } else {
            target.info(message, event.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
