package io.quorate.cli.text;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/**
 * Escapes the characters that a terminal would act on instead of showing: control characters, line separators and the controls
 * of bidirectional text. A byte below 0x20 or one that is not UTF-8 becomes {@code \xNN}; any other such character becomes a
 * backslash, {@code u} and four hex digits. Pure.
 */
public final class TerminalText {
    private static final HexFormat HEX = HexFormat.of();

    private TerminalText() {}

    /** Bytes as one field of a line. Tabs, line feeds and backslashes are escaped too, so different bytes give different text. */
    public static String field(Bytes bytes) {
        return escape(bytes, c -> c == '\\' || isControl(c));
    }

    /** Bytes as any number of lines: tabs, line feeds and backslashes stay. */
    public static String lines(Bytes bytes) {
        return escape(bytes, TerminalText::isControlOutsideLayout);
    }

    /** Text as any number of lines: tabs, line ends and backslashes stay. JSON on one line keeps its meaning. */
    public static String lines(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        append(escaped, text.replace(System.lineSeparator(), "\n"), TerminalText::isControlOutsideLayout);
        return escaped.toString().replace("\n", System.lineSeparator());
    }

    /** As {@link #lines(String)}, with further lines indented, so that quoted text cannot pass for a message of its own. */
    public static String message(String text) {
        return lines(text).replace("\n", "\n  ");
    }

    private static String escape(Bytes bytes, IntPredicate escaped) {
        StringBuilder text = new StringBuilder(bytes.length());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer rest = bytes.buffer();
        CharBuffer decoded = CharBuffer.allocate(bytes.length());
        while (rest.hasRemaining()) {
            decoder.reset().decode(rest, decoded.clear(), true);
            append(text, decoded.flip(), escaped);
            if (rest.hasRemaining()) { // The decoder stopped at this byte.
                text.append("\\x").append(HEX.toHexDigits(rest.get()));
            }
        }
        return text.toString();
    }

    private static void append(StringBuilder to, CharSequence text, IntPredicate escaped) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!escaped.test(c)) {
                to.append(c);
            } else if (c == '\\') {
                to.append("\\\\");
            } else if (c < ' ') {
                to.append("\\x").append(HEX.toHexDigits((byte) c));
            } else {
                to.append("\\u").append(HEX.toHexDigits(c));
            }
        }
    }

    private static boolean isControlOutsideLayout(int c) {
        return c != '\n' && c != '\t' && isControl(c);
    }

    private static boolean isControl(int c) {
        boolean directionMark = c == 0x061c || c == 0x200e || c == 0x200f;
        boolean separatorOrOverride = c >= 0x2028 && c <= 0x202e;
        boolean isolate = c >= 0x2066 && c <= 0x2069;
        return Character.isISOControl(c) || directionMark || separatorOrOverride || isolate;
    }
}
