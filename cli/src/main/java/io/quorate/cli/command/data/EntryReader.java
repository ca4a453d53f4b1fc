package io.quorate.cli.command.data;

import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Entries of a stream, by lines or by lengths. */
final class EntryReader implements EntryInput {
    private static final int MAX_BYTES = 64 << 20;
    private static final int LENGTH_BYTES = 4;

    private final InputStream in;
    private final boolean framed;
    /** Bytes of whole entries that were read. */
    private long offset;

    /** What was read of lines, and is not given yet, lies from {@link #from} up to {@link #to}. */
    private final byte[] buffer = new byte[1 << 16];

    private int from;
    private int to;

    EntryReader(InputStream in, boolean framed) {
        this.in = in;
        this.framed = framed;
    }

    /** The input is no sequence of entries; says at which byte or line. */
    static final class MalformedInputException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedInputException(long offset, String message) {
            this("byte " + offset + ": " + message);
        }

        MalformedInputException(String message) {
            super(message);
        }
    }

    @Override
    public Optional<Bytes> next() throws IOException, MalformedInputException {
        return framed ? frame() : line(true);
    }

    @Override
    public boolean skip() throws IOException, MalformedInputException {
        return (framed ? frame() : line(false)).isPresent();
    }

    private Optional<Bytes> frame() throws IOException, MalformedInputException {
        byte[] head = in.readNBytes(LENGTH_BYTES);
        if (head.length == 0) {
            return Optional.empty();
        }
        if (head.length < LENGTH_BYTES) {
            throw new MalformedInputException(
                    offset, "the input ends within the " + LENGTH_BYTES + " bytes of a frame's length");
        }
        int length = (head[0] & 0xff) << 24 | (head[1] & 0xff) << 16 | (head[2] & 0xff) << 8 | head[3] & 0xff;
        if (length < 0 || length > MAX_BYTES) {
            throw new MalformedInputException(
                    offset,
                    "a frame of " + Integer.toUnsignedLong(length) + " bytes, at most " + MAX_BYTES
                            + " are possible; is this input framed?");
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new MalformedInputException(
                    offset, "the input ends after " + bytes.length + " of a frame's " + length + " bytes");
        }
        offset += LENGTH_BYTES + length;
        return Optional.of(Bytes.wrap(bytes));
    }

    /** @param keep false drops the line's bytes, so that it may have any length */
    private Optional<Bytes> line(boolean keep) throws IOException, MalformedInputException {
        if (from == to && !fill()) {
            return Optional.empty();
        }
        long begin = offset;
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        boolean lineEnded = false;
        while (!lineEnded && (from < to || fill())) {
            int end = findLineEnd();
            if (line.size() + end - from > MAX_BYTES) {
                throw new MalformedInputException(begin, "a line of more than " + MAX_BYTES + " bytes");
            }
            line.write(buffer, from, keep ? end - from : 0);
            lineEnded = end < to;
            int next = lineEnded ? end + 1 : end;
            offset += next - from;
            from = next;
        }
        return Optional.of(Bytes.wrap(line.toByteArray()));
    }

    /** Where the next line end begins in the buffer; {@link #to} if it holds none. */
    private int findLineEnd() {
        for (int at = from; at < to; at++) {
            if (buffer[at] == '\n') {
                return at;
            }
        }
        return to;
    }

    private boolean fill() throws IOException {
        from = 0;
        to = Math.max(0, in.read(buffer));
        return to > 0;
    }
}
