package io.quorate.cli.text;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** Streams that report how many bytes have passed so far, for lines of progress. */
public final class CountedStreams {
    private CountedStreams() {}

    /** Reports the total after each read. */
    public static InputStream reading(InputStream source, LongConsumer totalBytes) {
        return new FilterInputStream(source) {
            private long total;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = in.read(into, offset, length);
                if (count > 0) {
                    total += count;
                    totalBytes.accept(total);
                }
                return count;
            }
        };
    }

    /** Reports the total after each write. */
    public static OutputStream writing(OutputStream target, LongConsumer totalBytes) {
        return new FilterOutputStream(target) {
            private long total;

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] from, int offset, int length) throws IOException {
                out.write(from, offset, length);
                total += length;
                totalBytes.accept(total);
            }
        };
    }
}
