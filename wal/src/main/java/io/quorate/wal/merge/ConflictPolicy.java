package io.quorate.wal.merge;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * How a multi-master shard treats concurrent puts to one key. Counters, sets and maps work under every policy.
 *
 * @param rule what becomes of concurrent values
 * @param function the name of the {@link MergeFunction}; present exactly if the rule is {@link Rule#MERGE}
 * @param maxSiblings a replica refuses a put that would leave more values than this; 2 to 10,000
 * @param maxDriftMillis how far one replica's clock may be ahead of another's; 1 ms to one day
 */
public record ConflictPolicy(Rule rule, Optional<String> function, int maxSiblings, long maxDriftMillis) {
    /** The shard option that chooses the rule: {@code lww}, {@code siblings} or {@code merge:NAME}. */
    public static final String CONFLICTS = "conflicts";

    /** The shard option for {@link #maxSiblings}. */
    public static final String MAX_SIBLINGS = "max-siblings";

    /** The shard option for {@link #maxDriftMillis}. */
    public static final String MAX_DRIFT_MS = "max-drift-ms";

    /** The names of all options. */
    public static final List<String> OPTIONS = List.of(CONFLICTS, MAX_SIBLINGS, MAX_DRIFT_MS);

    private static final String MERGE_PREFIX = "merge:";
    private static final long MOST_SIBLINGS = 10_000;
    private static final long DAY_MILLIS = 86_400_000;

    /** What becomes of concurrent values. */
    public enum Rule {
        /** The put or delete with the highest hybrid logical clock wins, and the others are lost. */
        LAST_WRITER_WINS,
        /** All are kept until a write that has seen them replaces them. */
        SIBLINGS,
        /** All are kept, and a read merges them with the user's function. */
        MERGE
    }

    public ConflictPolicy {
        Objects.requireNonNull(rule, "rule");
        if (function.isPresent() != (rule == Rule.MERGE)) {
            throw new IllegalArgumentException("rule " + rule + " does not go with the merge function " + function);
        }
        if (function.isPresent() && !function.get().matches("[A-Za-z0-9._-]{1,63}")) {
            throw new IllegalArgumentException("the name of the merge function '" + function.get()
                    + "' must be 1 to 63 letters, digits, dots, dashes or underscores");
        }
        within(MAX_SIBLINGS, maxSiblings, 2, MOST_SIBLINGS);
        within(MAX_DRIFT_MS, maxDriftMillis, 1, DAY_MILLIS);
    }

    /**
     * Reads a shard's stored options. The defaults are 100 siblings and a drift of one minute. A new shard always stores its rule; one
     * that has none was created when last writer wins was the default, and keeps that rule.
     *
     * @throws IllegalArgumentException if an option is unknown or has a bad value
     */
    public static ConflictPolicy of(Map<String, String> options) {
        for (String option : new TreeSet<>(options.keySet())) {
            if (!OPTIONS.contains(option)) {
                throw new IllegalArgumentException(
                        "a multi-master shard has no option '" + option + "'; its options are " + OPTIONS);
            }
        }
        int siblings = (int) within(MAX_SIBLINGS, number(options, MAX_SIBLINGS, 100), 2, MOST_SIBLINGS);
        long drift = number(options, MAX_DRIFT_MS, 60_000);
        String rule = options.getOrDefault(CONFLICTS, "lww");
        if (rule.startsWith(MERGE_PREFIX)) {
            return new ConflictPolicy(Rule.MERGE, Optional.of(rule.substring(MERGE_PREFIX.length())), siblings, drift);
        }
        return switch (rule) {
            case "lww" -> new ConflictPolicy(Rule.LAST_WRITER_WINS, Optional.empty(), siblings, drift);
            case "siblings" -> new ConflictPolicy(Rule.SIBLINGS, Optional.empty(), siblings, drift);
            default ->
                throw new IllegalArgumentException(
                        "option " + CONFLICTS + " is '" + rule + "'; it must be lww, siblings or merge:NAME");
        };
    }

    private static long number(Map<String, String> options, String option, long absent) {
        String text = options.get(option);
        try {
            return text == null ? absent : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("option " + option + " is '" + text + "'; it must be a whole number", e);
        }
    }

    private static long within(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "option " + option + " is " + value + "; it must be " + min + " to " + max);
        }
        return value;
    }
}
