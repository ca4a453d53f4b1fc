package io.quorate.cli.text;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads the arguments of this process as UTF-8.
 *
 * <p>The JVM decodes arguments with the locale's character set and turns each byte that it cannot decode into U+FFFD, so different
 * keys can arrive as the same string. Linux shows the original bytes in {@code /proc/self/cmdline}. Where they are not available, an
 * argument that may have lost bytes is refused.
 */
public final class ProcessArguments {
    private static final char REPLACEMENT = 0xfffd;
    private static final String USE_UTF8 = "run the command in a UTF-8 locale, for example with LC_ALL=C.UTF-8";

    private ProcessArguments() {}

    /**
     * The arguments as the caller wrote them.
     *
     * @param decoded what the JVM passed to {@code main}
     * @throws IllegalArgumentException if one is not UTF-8, or cannot be recovered
     */
    public static String[] asUtf8(String... decoded) {
        return Arrays.stream(decoded).allMatch(ProcessArguments::isAscii)
                ? decoded
                : asUtf8(decoded, localeCharset(), commandLine());
    }

    /** @param commandLine all words of the process's command line; empty if the system does not show them */
    static String[] asUtf8(String[] decoded, Charset locale, List<Bytes> commandLine) {
        String[] arguments = new String[decoded.length];
        for (int i = 0; i < decoded.length; i++) {
            int at = commandLine.size() - decoded.length + i;
            // Arguments that the JVM read from an argument file are not on the command line.
            boolean found = at >= 0 && new String(commandLine.get(at).toArray(), locale).equals(decoded[i]);
            arguments[i] = found ? decode(commandLine.get(at), i + 1) : requireWhole(decoded[i], i + 1, locale);
        }
        return arguments;
    }

    private static String decode(Bytes argument, int position) {
        return Utf8.decode(argument)
                .orElseThrow(() -> new IllegalArgumentException("argument " + position + " is not UTF-8: '"
                        + TerminalText.field(argument) + "'; arguments are UTF-8 in any locale, and binary keys and"
                        + " values need --key-encoding or --value-encoding"));
    }

    private static String requireWhole(String argument, int position, Charset locale) {
        if (argument.indexOf(REPLACEMENT) >= 0) {
            throw new IllegalArgumentException("argument " + position + " has bytes that the locale's character set, "
                    + locale + ", cannot decode; write it in UTF-8 and " + USE_UTF8);
        }
        return argument;
    }

    /** Why this JVM cannot use a file of that name; empty if its locale is not in the way. */
    public static Optional<String> objectionToFileName(String name) {
        return objectionToFileName(name, localeCharset());
    }

    static Optional<String> objectionToFileName(String name, Charset locale) {
        return isAscii(name) || locale.equals(StandardCharsets.UTF_8)
                ? Optional.empty()
                : Optional.of("the file name '" + name + "' is not ASCII, and the locale's character set is " + locale
                        + "; " + USE_UTF8);
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    /** The character set in which the JVM decodes arguments and encodes file names; it is fixed when the JVM starts. */
    private static Charset localeCharset() {
        String name = System.getProperty("sun.jnu.encoding", "UTF-8");
        return Charset.isSupported(name) ? Charset.forName(name) : Charset.defaultCharset();
    }

    private static List<Bytes> commandLine() {
        try {
            return split(Bytes.wrap(Files.readAllBytes(Path.of("/proc/self/cmdline"))));
        } catch (IOException notLinux) {
            return List.of();
        }
    }

    /** Splits words that each end in a NUL byte. */
    static List<Bytes> split(Bytes commandLine) {
        List<Bytes> words = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < commandLine.length(); i++) {
            if (commandLine.at(i) == 0) {
                words.add(commandLine.slice(from, i - from));
                from = i + 1;
            }
        }
        return words;
    }
}
