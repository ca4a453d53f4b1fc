package io.quorate.wal.io;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Handles the mark with which Windows tools begin the text files that users write. */
public final class ByteOrderMark {
    private static final String MARK = Character.toString(0xfeff);

    private ByteOrderMark() {}

    /** Returns UTF-16 if the content begins with one of its marks, and UTF-8 otherwise. */
    public static Charset charsetOf(byte[] content) {
        int mark = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | content[1] & 0xff;
        return mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    /** Returns the text without a leading mark. */
    public static String strip(String text) {
        return text.startsWith(MARK) ? text.substring(1) : text;
    }

    /** Returns the content as text without a mark. Malformed bytes become replacement characters. */
    public static String decode(byte[] content) {
        return strip(new String(content, charsetOf(content)));
    }
}
