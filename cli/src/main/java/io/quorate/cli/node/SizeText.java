package io.quorate.cli.node;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sizes as people write them: {@code 512B}, {@code 64 KiB}, {@code 1.5GiB}, {@code 512Mi}, {@code 64MB}, in any case. KiB, MiB and
 * so on are powers of 1024; kB, MB and so on are powers of 1000.
 */
public final class SizeText {
    private static final Pattern FORM =
            Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)\\h*([kmgtp]i?)?(b|bytes?)?", Pattern.CASE_INSENSITIVE);
    private static final String PREFIXES = "KMGTP";
    private static final BigDecimal MOST_BYTES = BigDecimal.valueOf(Long.MAX_VALUE);

    private SizeText() {}

    /**
     * Returns bytes. A fraction of a byte, as in {@code 0.1GiB}, is dropped.
     *
     * @throws IllegalArgumentException for any other form, and for one that could mean two things
     */
    public static long parse(String text) {
        Matcher form = FORM.matcher(text.strip());
        if (!form.matches()) {
            throw refusal(text, "");
        }
        BigDecimal number = new BigDecimal(form.group(1));
        String prefix = form.group(2) == null ? "" : form.group(2).toUpperCase(Locale.ROOT);
        if (form.group(3) == null && prefix.length() < 2 && number.signum() != 0) {
            // The JVM reads 64M as binary, and Kubernetes reads it as decimal.
            throw refusal(
                    text,
                    prefix.isEmpty()
                            ? ": it has no unit"
                            : ": write " + prefix + "iB for powers of 1024, or " + prefix + "B for powers of 1000");
        }
        if (prefix.isEmpty() && number.stripTrailingZeros().scale() > 0) {
            throw refusal(text, ": it is not a whole number of bytes");
        }
        int power = prefix.isEmpty() ? 0 : PREFIXES.indexOf(prefix.charAt(0)) + 1;
        BigDecimal bytes = number.multiply(
                BigDecimal.valueOf(prefix.length() == 2 ? 1024 : 1000).pow(power));
        if (bytes.compareTo(MOST_BYTES) > 0) {
            throw refusal(text, ": it is too large");
        }
        return bytes.longValue();
    }

    private static IllegalArgumentException refusal(String text, String cause) {
        return new IllegalArgumentException("'" + text + "' is not a size such as 512B, 64KiB, 8MiB or 2GiB" + cause);
    }

    /** A parser that also refuses what lies outside of the range, given in bytes. */
    public static Function<String, Long> within(long least, long most) {
        return text -> {
            long bytes = parse(text);
            if (bytes < least || bytes > most) {
                String exact = text.equals(format(bytes)) ? "" : " (" + bytes + " bytes)";
                throw new IllegalArgumentException(
                        text + exact + " is not within " + format(least) + " and " + format(most));
            }
            return bytes;
        };
    }

    /** The shortest form that {@link #parse} reads back. */
    public static String format(long bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB"};
        long number = bytes;
        int unit = 0;
        while (unit < units.length - 1 && number != 0 && number % 1024 == 0) {
            number /= 1024;
            unit++;
        }
        return number + units[unit];
    }
}
