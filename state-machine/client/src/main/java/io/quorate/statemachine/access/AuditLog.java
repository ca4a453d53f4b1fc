package io.quorate.statemachine.access;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Formats the audit log: one line of printable ASCII for each event. Actions are always written. Anyone can cause refusals, so they
 * are limited for each caller and in total, and the rest is counted. Thread-safe.
 */
final class AuditLog {
    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final int REFUSALS_PER_CALLER = 20;
    static final int REFUSALS_PER_WINDOW = 200;
    static final int MAX_NAME_CHARS = 256;
    private static final int MAX_ACTION_CHARS = 4500;

    private final Consumer<String> lines;
    private final LongSupplier nanos;
    private final Map<String, Integer> writtenByCaller = new HashMap<>();
    private long windowStart;
    private int written;
    private long omitted;

    AuditLog(Consumer<String> lines, LongSupplier nanos) {
        this.lines = lines;
        this.nanos = nanos;
        this.windowStart = nanos.getAsLong();
    }

    void action(String caller, String action) {
        action(caller, action, "");
    }

    /** @param origin follows the caller's name, however long that is */
    void action(String caller, String action, String origin) {
        lines.accept(printable(action, MAX_ACTION_CHARS) + " by " + printable(caller, MAX_NAME_CHARS) + origin);
    }

    synchronized void refusal(String caller, String reason) {
        flush();
        if (written == REFUSALS_PER_WINDOW || writtenByCaller.getOrDefault(caller, 0) == REFUSALS_PER_CALLER) {
            omitted++;
            return;
        }
        written++;
        writtenByCaller.merge(caller, 1, Integer::sum);
        lines.accept("refused: " + printable(reason, 4 * MAX_NAME_CHARS));
    }

    /** If the window has ended, reports the refusals that it omitted and starts the next. */
    synchronized void flush() {
        long now = nanos.getAsLong();
        if (now - windowStart < WINDOW_NANOS) {
            return;
        }
        if (omitted > 0) {
            lines.accept("refused: " + omitted + " more requests, which are not listed");
        }
        windowStart = now;
        written = 0;
        omitted = 0;
        writtenByCaller.clear();
    }

    static String printable(String text, int maxChars) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            if (line.length() >= maxChars) {
                return line + "... (" + text.length() + " characters)";
            }
            char next = text.charAt(i);
            if (next >= ' ' && next <= '~') {
                line.append(next);
            } else {
                line.append("\\u").append(HexFormat.of().withUpperCase().toHexDigits(next));
            }
        }
        return line.toString();
    }
}
