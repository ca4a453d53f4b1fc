package io.quorate.cli.command.data;

import io.quorate.cli.command.data.EntryReader.MalformedInputException;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** The lines of a text file as UTF-8 entries, the same on whatever system the file was saved. */
final class TextLines implements EntryInput {
    private final TextInput lines;
    private final Encoding encoding;

    /**
     * Waits for the first bytes of the input.
     *
     * @param encoding how the text of a line stands for the bytes of its entry
     */
    TextLines(InputStream in, Encoding encoding) throws IOException {
        this.lines = new TextInput(in, false);
        this.encoding = encoding;
    }

    @Override
    public boolean skip() throws IOException {
        return lines.skip();
    }

    @Override
    public Optional<Bytes> next() throws IOException, MalformedInputException {
        try {
            Optional<String> line = lines.next();
            if (lines.number() == 1 && !lines.lineEnded() && line.orElse("").contains("\r")) {
                throw malformed(
                        "the input has carriage returns and no line feed; end its lines with LF or CRLF, or keep"
                                + " its bytes with --raw");
            }
            return line.map(encoding::decode);
        } catch (TextInput.BadLineException e) {
            throw malformed(e.getMessage() + "; --raw keeps any bytes");
        } catch (IllegalArgumentException e) {
            throw malformed("it " + e.getMessage());
        }
    }

    private MalformedInputException malformed(String reason) {
        return new MalformedInputException("line " + lines.number() + ": " + reason);
    }
}
