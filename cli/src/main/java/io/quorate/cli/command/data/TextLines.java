package io.quorate.cli.command.data;

import io.quorate.cli.command.data.EntryReader.MalformedInputException;
import io.quorate.wal.log.Bytes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The lines of a text file as UTF-8 entries, the same on whatever system the file was saved. Byte order marks and the carriage
 * returns of line ends are dropped, and UTF-16 with a byte order mark is converted. Other encodings are refused, not guessed.
 */
final class TextLines implements EntryInput {
    private static final int PEEK_BYTES = 1 << 16;
    private static final String BYTE_ORDER_MARK = Character.toString(0xfeff);
    private static final String ADVICE = "; convert the input to UTF-8, or keep its bytes with --raw";
    private static final String NUL_FOUND =
            "it has a NUL character, so the input is UTF-16 without a byte order mark, UTF-32 or binary" + ADVICE;

    private final EntryReader lines;
    private final Charset charset;
    private final Encoding encoding;
    /** Whether a NUL byte follows the first line feed, as in UTF-16LE, where the first line itself may have none. */
    private final boolean wideLineFeed;

    private long number;

    /**
     * Waits for the first bytes of the input.
     *
     * @param encoding how the text of a line stands for the bytes of its entry
     */
    TextLines(BufferedInputStream in, Encoding encoding) throws IOException {
        String head = peek(in);
        this.charset = charsetOf(head);
        this.encoding = encoding;
        this.lines = new EntryReader(in, "\n".getBytes(charset));
        int lineFeed = head.indexOf('\n');
        this.wideLineFeed =
                charset.equals(StandardCharsets.UTF_8) && lineFeed >= 0 && head.startsWith("\0", lineFeed + 1);
    }

    /** The bytes that have arrived, one character for each; enough to hold a byte order mark of UTF-16. */
    private static String peek(BufferedInputStream in) throws IOException {
        byte[] head = new byte[PEEK_BYTES];
        in.mark(PEEK_BYTES);
        int length = Math.max(0, in.read(head));
        if (length == 1 && head[0] < 0) {
            length += in.readNBytes(head, 1, 1);
        }
        in.reset();
        return new String(head, 0, length, StandardCharsets.ISO_8859_1);
    }

    private static Charset charsetOf(String head) {
        if (head.startsWith("\377\376")) {
            return StandardCharsets.UTF_16LE;
        }
        return head.startsWith("\376\377") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    @Override
    public boolean skip() throws IOException, MalformedInputException {
        number++;
        return lines.skip();
    }

    @Override
    public Optional<Bytes> next() throws IOException, MalformedInputException {
        number++;
        Optional<Bytes> line = lines.next();
        if (line.isEmpty()) {
            return line;
        }
        String text = trim(decode(line.get()));
        if (text.indexOf('\0') >= 0 || wideLineFeed && number == 1) {
            throw malformed(NUL_FOUND);
        }
        if (!lines.lineEnded() && number == 1 && text.indexOf('\r') >= 0) {
            throw malformed("the input has carriage returns and no line feed; end its lines with LF or CRLF, or keep"
                    + " its bytes with --raw");
        }
        if (!lines.lineEnded() && text.isEmpty()) {
            return Optional.empty(); // Only a byte order mark was left.
        }
        try {
            return Optional.of(encoding.decode(text));
        } catch (IllegalArgumentException e) {
            throw malformed("it " + e.getMessage());
        }
    }

    private String decode(Bytes line) throws MalformedInputException {
        try {
            return charset.newDecoder().decode(line.buffer()).toString();
        } catch (CharacterCodingException e) {
            throw malformed("it is not valid " + charset + ADVICE);
        }
    }

    /** A byte order mark may begin any line, because files get concatenated. */
    private static String trim(String line) {
        int from = 0;
        while (line.startsWith(BYTE_ORDER_MARK, from)) {
            from++;
        }
        int to = line.length();
        while (to > from && line.charAt(to - 1) == '\r') {
            to--;
        }
        return line.substring(from, to);
    }

    private MalformedInputException malformed(String reason) {
        return new MalformedInputException("line " + number + ": " + reason);
    }
}
