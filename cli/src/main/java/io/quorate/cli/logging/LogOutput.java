package io.quorate.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorate.cli.logging.OutputQueue.Line;
import io.quorate.cli.logging.OutputQueue.Loss;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;

/** Puts an {@link OutputQueue} before one destination: a standard stream, or an appender of the user's. Thread-safe. */
final class LogOutput {
    private static final long MAX_ORDINARY_BYTES = 4 << 20;
    private static final long MAX_AUDIT_BYTES = 16 << 20;

    // Estimates of what a waiting line holds besides its text.
    private static final int LINE_BYTES = 512;
    private static final int STACK_TRACE_BYTES = 8 << 10;

    private final String name;
    private final OutputStream destination;
    private final OutputQueue queue = new OutputQueue(MAX_ORDINARY_BYTES, MAX_AUDIT_BYTES);
    private volatile boolean carriesLog;

    /** Whether the stream has refused a part of the present line. Only the writer's thread uses it. */
    private boolean refused;

    /** Passes no failure on, because Logback would stop the appender permanently. */
    private final OutputStream direct = new OutputStream() {
        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                destination.write(bytes, offset, length);
            } catch (IOException e) {
                refused = true;
            }
        }
    };

    /** @param destination of {@link #stream} and of console appenders */
    LogOutput(String name, OutputStream destination) {
        this.name = name;
        this.destination = destination;
    }

    String name() {
        return name;
    }

    OutputQueue queue() {
        return queue;
    }

    /** Returns whether an appender writes here. */
    boolean carriesLog() {
        return carriesLog;
    }

    /** Returns a stream to the destination that never blocks for long. */
    OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
                queue.add(new Line(LINE_BYTES + (long) length, Optional.empty(), () -> writeNow(copy)), true);
            }
        };
    }

    private boolean writeNow(byte[] bytes) {
        try {
            destination.write(bytes);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns an appender that passes events to the target on the writer's thread.
     *
     * @param needsCaller whether the target's layout may show the place in the code, which only the calling thread knows
     */
    Appender<ILoggingEvent> before(Appender<ILoggingEvent> target, LoggerContext context, boolean needsCaller) {
        if (target instanceof ConsoleAppender<ILoggingEvent> console) {
            console.setOutputStream(direct); // Otherwise the writer would block while it holds the lock of System.err.
        }
        carriesLog = true;
        queue.announceWith(loss -> appendNow(target, notice(context, loss)));
        Queued queued = new Queued(target, needsCaller);
        queued.setContext(context);
        queued.setName(target.getName());
        queued.start();
        return queued;
    }

    private boolean appendNow(Appender<ILoggingEvent> target, ILoggingEvent event) {
        refused = false;
        target.doAppend(event);
        return !refused && target.isStarted();
    }

    private ILoggingEvent notice(LoggerContext context, Loss loss) {
        return new LoggingEvent(
                Logger.class.getName(),
                context.getLogger(LogOutput.class),
                Level.WARN,
                "log lines were dropped because {} did not take them: {} in all, of which {} are audit records",
                null,
                new Object[] {name, loss.lines(), loss.auditRecords()});
    }

    /** The appender that {@link #before} returns. */
    final class Queued extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final Appender<ILoggingEvent> target;
        private final boolean needsCaller;

        private Queued(Appender<ILoggingEvent> target, boolean needsCaller) {
            this.target = target;
            this.needsCaller = needsCaller;
        }

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            if (needsCaller) {
                event.getCallerData();
            }
            String message = String.valueOf(event.getFormattedMessage());
            Optional<String> audit = event.getLoggerName().equals(LogSetup.AUDIT)
                    ? Optional.of(event.getInstant() + " " + message)
                    : Optional.empty();
            long sizeBytes =
                    LINE_BYTES + 3L * message.length() + (event.getThrowableProxy() == null ? 0 : STACK_TRACE_BYTES);
            queue.add(
                    new Line(sizeBytes, audit, () -> appendNow(target, event)),
                    audit.isPresent() || event.getLevel().isGreaterOrEqual(Level.ERROR));
        }

        /** The target stops after the lines that wait for it. */
        @Override
        public void stop() {
            super.stop();
            queue.add(
                    new Line(LINE_BYTES, Optional.empty(), () -> {
                        target.stop();
                        return true;
                    }),
                    false);
        }
    }
}
