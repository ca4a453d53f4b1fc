package io.quorate.wal.io;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the text that users write, whole or by lines: UTF-8, or UTF-16 with a byte order mark. Not thread-safe. */
public final class TextInput {
    public static final int MAX_LINE_CHARS = 64 << 20;

    /** Stands for malformed bytes until their line is reached. No valid input yields an unpaired surrogate. */
    private static final int MALFORMED = Character.MAX_LOW_SURROGATE;

    private static final char BYTE_ORDER_MARK = 0xfeff;

    /** The input is no text, or a line is too long. */
    public static final class BadLineException extends IOException {
        private static final long serialVersionUID = 1;

        BadLineException(String message) {
            super(message);
        }
    }

    private final Reader reader;
    private final boolean splitsAtCarriageReturn;
    private final char[] buffer = new char[1 << 16];
    private int position;
    private int limit;
    /** The character that ended the last line; 0 if the input ended instead. */
    private char lineEnd;

    private long number;

    /** @param splitsAtCarriageReturn whether a carriage return alone ends a line, as LF and CRLF do */
    public TextInput(InputStream in, boolean splitsAtCarriageReturn) throws IOException {
        this.reader = reader(in);
        this.splitsAtCarriageReturn = splitsAtCarriageReturn;
    }

    /** Waits for no byte beyond a possible mark, because that would hold back a short first line of an open pipe. */
    private static Reader reader(InputStream bytes) throws IOException {
        InputStream in = new BufferedInputStream(new FilterInputStream(bytes) {
            @Override
            public int available() {
                return 0; // The stream of a named pipe throws here.
            }
        });
        in.mark(2);
        CharsetDecoder decoder = decoderFor(in);
        in.reset();
        return new InputStreamReader(in, decoder);
    }

    /** Reads at most two bytes. */
    private static CharsetDecoder decoderFor(InputStream bytes) throws IOException {
        int first = bytes.read();
        boolean utf16 = first == 0xff && bytes.read() == 0xfe || first == 0xfe && bytes.read() == 0xff;
        return (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(Character.toString(MALFORMED));
    }

    /** Returns the text without its byte order mark. It refuses nothing, for formats that ignore what surrounds their data. */
    public static String decodeLeniently(byte[] content) throws IOException {
        CharsetDecoder decoder = decoderFor(new ByteArrayInputStream(content));
        return withoutMarks(decoder.decode(ByteBuffer.wrap(content)).toString());
    }

    /** Returns the text without its byte order mark, or fails with the number of the first line that is no text. */
    public static String decode(byte[] content) throws IOException {
        String text = decodeLeniently(content);
        if (!isText(text)) {
            throw notText(
                    "line " + (1 + text.lines().takeWhile(TextInput::isText).count()));
        }
        return text;
    }

    /** Returns the text without leading byte order marks. */
    public static String withoutMarks(String text) {
        int marks = 0;
        while (marks < text.length() && text.charAt(marks) == BYTE_ORDER_MARK) {
            marks++;
        }
        return text.substring(marks);
    }

    /** Returns the number of the line that was last returned, skipped or refused, from 1. */
    public long number() {
        return number;
    }

    /** Returns true if the last line had a line end. Only the input's last line may lack one. */
    public boolean lineEnded() {
        return lineEnd != 0;
    }

    /** Returns the next line without its end and its byte order marks, which any line may have because files get concatenated. */
    public Optional<String> next() throws IOException {
        StringBuilder read = new StringBuilder();
        if (!advance(read, true)) {
            return Optional.empty();
        }
        while (!read.isEmpty() && read.charAt(read.length() - 1) == '\r') {
            read.setLength(read.length() - 1);
        }
        String line = withoutMarks(read.toString());
        // Binary input may have no NUL before its first line feed. The caller must not act on that line.
        if (!isText(line) || number == 1 && position < limit && buffer[position] == 0) {
            throw notText("it");
        }
        return line.isEmpty() && !lineEnded() ? Optional.empty() : Optional.of(line);
    }

    /** Passes over a line of any content and length, and returns false at the end. */
    public boolean skip() throws IOException {
        return advance(new StringBuilder(), false);
    }

    private boolean advance(StringBuilder line, boolean keep) throws IOException {
        if (lineEnd == '\r' && fill() && buffer[position] == '\n') {
            position++;
        }
        lineEnd = 0;
        if (!fill()) {
            return false;
        }
        number++;
        char otherEnd = splitsAtCarriageReturn ? '\r' : '\n';
        while (!lineEnded() && fill()) {
            int start = position;
            while (position < limit && buffer[position] != '\n' && buffer[position] != otherEnd) {
                position++;
            }
            line.append(buffer, start, keep ? position - start : 0);
            if (line.length() > MAX_LINE_CHARS) {
                throw new BadLineException(
                        "it is longer than " + MAX_LINE_CHARS + " characters; put each item on a line of its own");
            }
            lineEnd = position < limit ? buffer[position++] : 0;
        }
        return true;
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, reader.read(buffer));
        }
        return position < limit;
    }

    private static boolean isText(String text) {
        return text.indexOf(0) < 0
                && (text.indexOf(MALFORMED) < 0 || text.codePoints().noneMatch(c -> c == MALFORMED));
    }

    private static BadLineException notText(String subject) {
        return new BadLineException(
                subject + " is not UTF-8 text; convert the input to UTF-8, or unpack it if it is compressed");
    }
}
