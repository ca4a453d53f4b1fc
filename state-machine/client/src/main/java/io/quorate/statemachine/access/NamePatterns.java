package io.quorate.statemachine.access;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Matches a name against exact names, and prefixes that end in {@code *}. */
final class NamePatterns {
    private NamePatterns() {}

    /** Returns the name itself if it is listed, and otherwise its longest listed prefix. */
    static Optional<String> best(Set<String> patterns, String name) {
        return patterns.contains(name)
                ? Optional.of(name)
                : patterns.stream()
                        .filter(pattern ->
                                pattern.endsWith("*") && name.regionMatches(0, pattern, 0, pattern.length() - 1))
                        .max(Comparator.comparingInt(String::length));
    }
}
