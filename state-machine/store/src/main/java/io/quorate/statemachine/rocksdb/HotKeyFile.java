package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file of {@link HotKeys}. It is the only one in a live directory that a start keeps. It is neither synced nor checksummed, because any key
 * in it is harmless.
 *
 * <pre>
 * u8 version 1
 * each key, mostly ascending   u8 bytes that it shares with the key before, u16 length of the rest, the rest
 * u8 255                       the end
 * </pre>
 */
final class HotKeyFile {
    static final String NAME = "HOT-KEYS";

    private static final int VERSION = 1;
    private static final int END = 255;

    private HotKeyFile() {}

    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
    }

    /** Replaces the file at {@link #publish}, and otherwise leaves it as it is. */
    static final class Writer implements AutoCloseable {
        private final Path unfinished;
        private final DataOutputStream out;
        private byte[] previous = {};
        private long keys;

        Writer(Path directory) throws IOException {
            this.unfinished = directory.resolve(NAME + ".tmp");
            this.out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(unfinished)));
            out.writeByte(VERSION);
        }

        void add(Bytes key) throws IOException {
            byte[] next = key.toArray();
            int differsAt = Arrays.mismatch(previous, next);
            int shared = Math.min(END - 1, differsAt < 0 ? next.length : differsAt);
            out.writeByte(shared);
            out.writeShort(next.length - shared);
            out.write(next, shared, next.length - shared);
            previous = next;
            keys++;
        }

        /** Returns the number of keys. */
        long publish() throws IOException {
            out.writeByte(END);
            out.close();
            Files.move(unfinished, unfinished.resolveSibling(NAME), StandardCopyOption.ATOMIC_MOVE);
            return keys;
        }

        @Override
        public void close() throws IOException {
            try {
                out.close();
            } finally {
                Files.deleteIfExists(unfinished);
            }
        }
    }

    /** A file of another version reads as an empty one. */
    static final class Reader implements AutoCloseable {
        private final DataInputStream in;
        private byte[] previous = {};
        private boolean begun;
        private boolean ended;

        Reader(Path directory) throws IOException {
            this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve(NAME))));
        }

        /** Returns the next keys, and none at the end. */
        List<Bytes> next(int limit) throws IOException {
            ended |= !begun && in.read() != VERSION;
            begun = true;
            List<Bytes> keys = new ArrayList<>(limit);
            while (!ended && keys.size() < limit) {
                int shared = in.readUnsignedByte();
                ended = shared == END;
                if (!ended) {
                    int rest = in.readUnsignedShort();
                    previous = Arrays.copyOf(previous, shared + rest);
                    in.readFully(previous, shared, rest);
                    keys.add(Bytes.wrap(previous));
                }
            }
            return keys;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
