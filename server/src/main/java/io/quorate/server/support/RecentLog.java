package io.quorate.server.support;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.helpers.MessageFormatter;

/**
 * Keeps the latest log events in a form without user data. It keeps the constant format of an event, arguments of a few types, and the
 * classes and stack frames of exceptions. Warnings and errors have a queue of their own, so that other events do not displace them.
 * Thread-safe.
 */
public final class RecentLog {
    static final int EVENTS_PER_QUEUE = 2_000;
    private static final String OMITTED = "<omitted>";
    private static final int MAX_ARGUMENT_CHARS = 300;
    private static final int MAX_ITEMS = 16;
    private static final int MAX_CAUSES = 4;
    private static final int MAX_FRAMES = 8;

    private static final Set<Class<?>> PLAIN_TYPES = Set.of(
            Integer.class,
            Long.class,
            Double.class,
            Boolean.class,
            Duration.class,
            Instant.class,
            NodeId.class,
            PeerId.class,
            ShardId.class,
            ClusterId.class,
            Peer.class,
            Lsn.class,
            Generation.class);

    private final Deque<Event> problems = new ArrayDeque<>();
    private final Deque<Event> others = new ArrayDeque<>();
    private long added;

    /** A text that is not {@code plain} is shown only if it is the name or address of a node or shard. */
    private record Argument(String text, boolean plain) {}

    private record Event(long number, String heading, String format, List<Argument> arguments, String trace) {}

    /** Adds an event as SLF4J has received it. Its arguments may be null. */
    public void add(
            Instant time,
            LogLevel level,
            String logger,
            String format,
            List<?> arguments,
            Optional<Throwable> failure) {
        Optional<LogTemplate> template = LogTemplate.of(logger, format);
        List<Argument> kept = new ArrayList<>();
        template.ifPresent(known ->
                arguments.forEach(value -> kept.add(argument(value, kept.size() < known.identities()))));
        String source = template.isPresent() || isClassName(logger) ? logger : OMITTED;
        String heading = time + " " + level.name() + " " + source + " - ";
        String trace = failure.map(RecentLog::trace).orElse("");
        synchronized (this) {
            Deque<Event> queue = level.compareTo(LogLevel.WARN) <= 0 ? problems : others;
            if (queue.size() == EVENTS_PER_QUEUE) {
                queue.removeFirst();
            }
            queue.addLast(new Event(
                    added++, heading, template.map(LogTemplate::format).orElse(OMITTED), kept, trace));
        }
    }

    private static boolean isClassName(String logger) {
        return logger.matches("([a-z]\\w*\\.){2,}[A-Z][\\w$]*");
    }

    private static Argument argument(Object value, boolean identity) {
        if (value instanceof Throwable failure) {
            return new Argument(failure.getClass().getName(), true);
        }
        boolean plain = identity
                || isPlain(value)
                || value instanceof Collection<?> items
                        && items.size() <= MAX_ITEMS
                        && items.stream().allMatch(RecentLog::isPlain);
        if (!plain && !(value instanceof String)) {
            return new Argument(OMITTED, true);
        }
        String text = String.valueOf(value);
        return text.length() <= MAX_ARGUMENT_CHARS ? new Argument(text, plain) : new Argument(OMITTED, true);
    }

    private static boolean isPlain(Object value) {
        return value == null || value instanceof Enum<?> || PLAIN_TYPES.contains(value.getClass());
    }

    private static String trace(Throwable failure) {
        StringBuilder text = new StringBuilder();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            text.append(depth == 0 ? "\n  " : "\n  caused by ")
                    .append(cause.getClass().getName());
            Stream.of(cause.getStackTrace())
                    .limit(MAX_FRAMES)
                    .forEach(frame -> text.append("\n    at ").append(frame));
            cause = cause.getCause();
        }
        return text.toString();
    }

    /** Returns the events, oldest first. Of the arguments that are texts, only these names are shown. */
    List<String> lines(Set<String> names) {
        List<Event> events;
        synchronized (this) {
            events = new ArrayList<>(problems);
            events.addAll(others);
        }
        events.sort(Comparator.comparingLong(Event::number));
        return events.stream().map(event -> line(event, names)).toList();
    }

    private static String line(Event event, Set<String> names) {
        Object[] shown = event.arguments().stream()
                .map(value -> value.plain() || value.text().isEmpty() || names.contains(value.text())
                        ? value.text()
                        : OMITTED)
                .toArray();
        return event.heading()
                + MessageFormatter.arrayFormat(event.format(), shown, null).getMessage()
                + event.trace();
    }
}
