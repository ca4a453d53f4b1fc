package io.quorate.statemachine.own;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A state of objects in memory, which is saved as one stream. {@link StatefulApplication#open} returns {@code new
 * MyState().load(directory)}.
 */
public interface MemoryState extends OwnState {
    /** The name of the file that holds the stream. */
    String FILE = "state";

    /** Writes the whole state to a buffered stream. */
    void writeTo(DataOutputStream out) throws Exception;

    /** Fills a new object with what {@link #writeTo} wrote. It is not called for a new shard. */
    void readFrom(DataInputStream in) throws Exception;

    /** Reads the saved stream, if the directory has one, and returns this object. */
    default MemoryState load(Path directory) throws Exception {
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isEmpty()) {
                return this;
            }
        }
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve(FILE)), 1 << 16))) {
            readFrom(in);
        }
        return this;
    }

    /** Writes the stream while writes wait. To shorten that, make a copy here and return {@code () -> copy.saveStream(directory)}. */
    @Override
    default Saver save(Path directory) throws Exception {
        saveStream(directory);
        return Saver.DONE;
    }

    /** Writes the file that {@link #load} reads. */
    default void saveStream(Path directory) throws Exception {
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE)), 1 << 16))) {
            writeTo(out);
        }
    }
}
