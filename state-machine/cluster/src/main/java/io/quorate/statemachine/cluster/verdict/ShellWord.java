package io.quorate.statemachine.cluster.verdict;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Quotes an argument, so that a shell passes it on unchanged, and a terminal shows all of it on one line. Pure. */
final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:,@+-][A-Za-z0-9_./:,@+=-]*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{[a-z]+}");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private ShellWord() {}

    static boolean isPlaceholder(String word) {
        return PLACEHOLDER.matcher(word).matches();
    }

    /** Uses the quotes {@code $'...'} of bash, zsh and POSIX.1-2024 only for a word with control characters. */
    static String of(String word) {
        if (PLAIN.matcher(word).matches() || isPlaceholder(word)) {
            return word;
        }
        if (!INVISIBLE.matcher(word).find()) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        StringBuilder quoted = new StringBuilder("$'");
        for (byte next : word.getBytes(StandardCharsets.UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '\'' && next != '\\' && next != '!') {
                quoted.append((char) next);
            } else {
                quoted.append("\\x").append(HexFormat.of().toHexDigits(next));
            }
        }
        return quoted.append('\'').toString();
    }
}
