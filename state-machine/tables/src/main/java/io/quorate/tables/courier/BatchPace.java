package io.quorate.tables.courier;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.wire.Messages.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sizes the batches for one receiver, so that a batch keeps it from other commands for about a quarter of a second. A batch is one entry,
 * and a handler may take any time, so each request begins with small batches, which grow while the receiver answers quickly.
 */
final class BatchPace {
    private static final int MAX_MESSAGES = 1024;
    private static final int FIRST_MESSAGES = 4;
    private static final int GROWTH = 4;
    private static final long BATCH_MILLIS = 250;
    /** A request counts as slow if its batches are no larger than this. */
    private static final int SLOW_MESSAGES = 64;

    /** How many messages of a request make a batch, and whether a slow answer has set that. */
    private record Share(int messages, boolean slow) {}

    private static final Share FIRST = new Share(FIRST_MESSAGES, false);

    private final Map<String, Share> shares = new TreeMap<>();
    /** The time of the latest batch of one message, which a larger batch cannot avoid. */
    private long roundTripMillis;

    private static String nameOf(Message message) {
        return new TupleReader(message.request()).string();
    }

    /** Returns the most messages that a batch may have. */
    int limit() {
        return shares.values().stream().mapToInt(Share::messages).max().orElse(FIRST_MESSAGES);
    }

    /** Returns how many of some messages make the next batch. */
    int fitting(List<Message> messages) {
        double filled = 0;
        int count = 0;
        while (count < messages.size() && filled < 0.999) {
            filled += 1.0
                    / shares.getOrDefault(nameOf(messages.get(count++)), FIRST).messages();
        }
        return count;
    }

    /** Learns from a batch that the receiver has handled. */
    void answered(List<Message> messages, long millis) {
        roundTripMillis = messages.size() == 1 ? millis : Math.min(roundTripMillis, millis);
        double factor = Math.min(GROWTH, (double) BATCH_MILLIS / Math.max(1, millis - roundTripMillis));
        Map<String, Integer> counts = new TreeMap<>();
        messages.forEach(message -> counts.merge(nameOf(message), 1, Integer::sum));
        counts.forEach((name, count) -> {
            Share old = shares.getOrDefault(name, FIRST);
            int fits = (int) Math.max(1, Math.min(MAX_MESSAGES, count * factor));
            if (factor < 1) {
                shares.put(name, new Share(fits, fits <= SLOW_MESSAGES));
            } else if (fits > old.messages()) {
                shares.put(name, new Share(fits, factor < GROWTH && fits <= SLOW_MESSAGES));
            }
        });
    }

    List<String> slowRequests() {
        return shares.entrySet().stream()
                .filter(share -> share.getValue().slow())
                .map(Map.Entry::getKey)
                .toList();
    }
}
