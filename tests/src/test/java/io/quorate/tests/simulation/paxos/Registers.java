package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Action;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.Map;

/**
 * The replicated state: registers with write and compare-and-set. It is immutable, so it also serves as a checkpoint.
 *
 * @param digest covers the epoch and the payload of every entry up to {@code index}
 */
record Registers(long index, long digest, Map<String, String> values) {
    static final Registers EMPTY = new Registers(-1, 0, Map.of());
    static final String ABSENT = "absent";
    static final String ANY = "any";

    /** Encodes a command that sets the key if it holds {@code expected}, which may be {@link #ABSENT} or {@link #ANY}. */
    static Bytes command(String key, String expected, String value, String padding) {
        return Bytes.utf8(key + " " + expected + " " + value + " " + padding);
    }

    String get(String key) {
        return values.getOrDefault(key, ABSENT);
    }

    Registers apply(Action.Deliver entry) {
        long next = (digest * 31 + entry.epoch()) * 31 + entry.payload().hashCode();
        if (!entry.payload().isEmpty()) {
            String[] words = entry.payload().utf8().split(" ");
            if (words[1].equals(ANY) || words[1].equals(get(words[0]))) {
                Map<String, String> changed = new HashMap<>(values);
                changed.put(words[0], words[2]);
                return new Registers(entry.index(), next, changed);
            }
        }
        return new Registers(entry.index(), next, values);
    }
}
