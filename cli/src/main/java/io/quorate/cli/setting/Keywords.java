package io.quorate.cli.setting;

import java.util.Locale;

/** Words from a fixed set, such as the name of a preset or a truth value. */
public final class Keywords {
    private Keywords() {}

    /** Returns the spelling that parsers know: {@code Many_Shards} becomes {@code many-shards}. */
    public static String normalize(String text) {
        return text.strip().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Reads true, yes, y, on or 1, or their opposites, in any case.
     *
     * @throws IllegalArgumentException for any other word
     */
    public static boolean flag(String text) {
        return switch (normalize(text)) {
            case "true", "yes", "y", "on", "1" -> true;
            case "false", "no", "n", "off", "0" -> false;
            default -> throw new IllegalArgumentException("'" + text + "' is neither true nor false");
        };
    }
}
