package io.quorate.wal.stripe;

import io.quorate.wal.log.Lsn;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A sealed segment of a shard's committed log that lies in stripes: an object of the log's own, named after its entries.
 *
 * @param first entry in it
 * @param last entry in it
 */
public record ColdSegment(Lsn first, Lsn last) {
    /** What the names of such objects begin with, and no others. */
    public static final String PREFIX = "log/";

    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9]{19})-([0-9]{19})");

    public ColdSegment {
        Objects.requireNonNull(first, "first");
        if (last.compareTo(first) < 0) {
            throw new IllegalArgumentException("a segment of entries " + first + " to " + last);
        }
    }

    /** Name of the object, in whose order entries lie. */
    public String name() {
        return String.format(Locale.ROOT, "%s%019d-%019d", PREFIX, first.value(), last.value());
    }

    /** Reads what {@link #name} gave; empty for any other name. */
    public static Optional<ColdSegment> of(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches()
                ? Optional.of(new ColdSegment(
                        new Lsn(Long.parseLong(matcher.group(1))), new Lsn(Long.parseLong(matcher.group(2)))))
                : Optional.empty();
    }
}
