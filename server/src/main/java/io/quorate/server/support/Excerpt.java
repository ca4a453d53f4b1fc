package io.quorate.server.support;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * As many whole lines as fit into a size.
 *
 * @param omittedLines how many did not fit
 */
public record Excerpt(String text, int omittedLines) {
    /** No excerpt is larger, whatever a caller asks for. */
    static final int MAX_BYTES = 4 << 20;

    /** Keeps the first lines. */
    static Excerpt head(List<String> lines, int maxBytes) {
        return of(lines.subList(0, fitting(lines, maxBytes)), lines.size());
    }

    /** Keeps the last lines. */
    static Excerpt tail(List<String> lines, int maxBytes) {
        List<String> reversed = new ArrayList<>(lines);
        Collections.reverse(reversed);
        return of(lines.subList(lines.size() - fitting(reversed, maxBytes), lines.size()), lines.size());
    }

    private static int fitting(List<String> lines, int maxBytes) {
        long left = Math.min(maxBytes, MAX_BYTES);
        int count = 0;
        for (String line : lines) {
            left -= line.getBytes(StandardCharsets.UTF_8).length + 1;
            if (left < 0) {
                break;
            }
            count++;
        }
        return count;
    }

    private static Excerpt of(List<String> kept, int total) {
        return new Excerpt(kept.stream().map(line -> line + "\n").collect(Collectors.joining()), total - kept.size());
    }
}
