package io.quorate.tables.rows;

import io.quorate.tables.codec.CodecException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The lines of UTF-8 text, or of UTF-16 with a byte order mark. Blank lines and byte order marks are dropped, and any line end will do. */
final class JsonLines {
    static final int MAX_LINE_CHARS = 64 << 20;
    private static final char BYTE_ORDER_MARK = 0xfeff;

    private final Reader reader;
    private final char[] buffer = new char[1 << 16];
    private int position;
    private int limit;
    private boolean afterCarriageReturn;
    private long number;

    JsonLines(InputStream input) throws IOException {
        InputStream in = new BufferedInputStream(input);
        in.mark(2);
        int mark = in.read() << 8 | in.read();
        in.reset();
        Charset charset = mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        // JSON has no raw NUL, so it can stand for a bad byte until the byte's line is reached.
        reader = new InputStreamReader(
                in,
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith("\0"));
    }

    /** The number of the line that was last returned or refused, from 1. */
    long number() {
        return number;
    }

    /** @throws CodecException if the line is too long or is not text; the rest of it is not read */
    Optional<String> next() throws IOException {
        while (fill()) {
            if (afterCarriageReturn && buffer[position] == '\n') {
                afterCarriageReturn = false;
                position++;
                continue;
            }
            String line = readLine();
            if (!line.isBlank()) {
                return Optional.of(line);
            }
        }
        return Optional.empty();
    }

    private String readLine() throws IOException {
        number++;
        StringBuilder line = new StringBuilder();
        while (fill()) {
            int start = position;
            while (position < limit && buffer[position] != '\n' && buffer[position] != '\r') {
                if (buffer[position++] == 0) {
                    throw new CodecException("it is not UTF-8 text; convert the file to UTF-8");
                }
            }
            line.append(buffer, start, position - start);
            if (line.length() > MAX_LINE_CHARS) {
                throw new CodecException(
                        "it is longer than " + MAX_LINE_CHARS + " characters; put each row on a line of its own");
            }
            if (position < limit) {
                afterCarriageReturn = buffer[position++] == '\r';
                break;
            }
        }
        // Any line may begin with a mark, because files get concatenated.
        int marks = 0;
        while (marks < line.length() && line.charAt(marks) == BYTE_ORDER_MARK) {
            marks++;
        }
        return line.substring(marks);
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, reader.read(buffer));
        }
        return position < limit;
    }
}
