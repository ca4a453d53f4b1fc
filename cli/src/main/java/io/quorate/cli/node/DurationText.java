package io.quorate.cli.node;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as people write them: {@code 500ms}, {@code 10 s}, {@code 1.5 hours}, {@code 1h30m}, {@code 30d}, {@code PT10S}. */
public final class DurationText {
    private static final String NUMBER = "\\d{1,13}(?:\\.\\d{1,9})?";
    private static final Pattern PART = Pattern.compile("(" + NUMBER + ")\\h*([a-zA-Z]+)\\h*");
    private static final BigDecimal MOST_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE);

    private DurationText() {}

    /** @throws IllegalArgumentException for any other form, and for one that could mean two things */
    public static Duration parse(String text) {
        String written = text.strip();
        if (written.equals("0")) {
            return Duration.ZERO;
        }
        if (written.matches(NUMBER)) {
            throw refusal(text, ": it has no unit");
        }
        BigDecimal millis = written.matches("[pP][tT0-9][^-]*") ? isoMillis(written) : sumOfParts(written);
        if (millis.stripTrailingZeros().scale() > 0) {
            throw refusal(text, ": it is not a whole number of milliseconds");
        }
        if (millis.compareTo(MOST_MILLIS) > 0) {
            throw refusal(text, ": it is too long");
        }
        return Duration.ofMillis(millis.longValueExact());
    }

    private static BigDecimal isoMillis(String text) {
        try {
            Duration duration = Duration.parse(text);
            return BigDecimal.valueOf(duration.getSeconds(), -3).add(BigDecimal.valueOf(duration.getNano(), 6));
        } catch (DateTimeParseException e) {
            throw refusal(text, "");
        }
    }

    private static BigDecimal sumOfParts(String text) {
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        Matcher part = PART.matcher(text);
        do {
            if (!part.lookingAt()) {
                throw refusal(text, "");
            }
            long unit = unitMillis(part.group(2), text);
            if (unit >= previousUnit) {
                throw refusal(text, ": its units must go from large to small");
            }
            previousUnit = unit;
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            part.region(part.end(), text.length());
        } while (part.regionStart() < text.length());
        return millis;
    }

    private static long unitMillis(String unit, String text) {
        if (unit.equals("M")) {
            throw refusal(text, ": M could mean minutes or months; write m for minutes, or use d for days");
        }
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> throw refusal(text, ": the units are ms, s, m, h, d and w");
        };
    }

    private static IllegalArgumentException refusal(String text, String cause) {
        return new IllegalArgumentException("'" + text + "' is not a duration such as 500ms, 10s, 5m or 2h" + cause);
    }

    /** A parser that also refuses what lies outside of the range. */
    static Function<String, Duration> within(Duration least, Duration most) {
        return text -> {
            Duration duration = parse(text);
            if (duration.compareTo(least) < 0 || duration.compareTo(most) > 0) {
                throw new IllegalArgumentException(text + " is not within " + format(least) + " and " + format(most));
            }
            return duration;
        };
    }

    /** The shortest form that {@link #parse} reads back; a part below a millisecond is dropped. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1000 != 0 || millis == 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 3600 == 0) {
            return seconds / 3600 + "h";
        }
        return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }
}
