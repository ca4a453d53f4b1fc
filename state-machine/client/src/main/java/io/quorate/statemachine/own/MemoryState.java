package io.quorate.statemachine.own;

import io.quorate.topology.api.Stable;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A state of objects in memory, which is saved as one stream. {@link StatefulApplication#open} returns an empty one, and Quorate
 * fills it.
 */
@Stable
public interface MemoryState extends OwnState {
    /** The name of the file that holds the stream. */
    String FILE = "state";

    /** Writes the whole state to a buffered stream. */
    void writeTo(DataOutputStream out) throws Exception;

    /** Fills a new object with what {@link #writeTo} wrote. It is not called for a new shard. */
    void readFrom(DataInputStream in) throws Exception;

    /** Writes the stream while writes wait. To shorten that, make a copy here and return {@code () -> copy.saveStream(directory)}. */
    @Override
    default Saver save(Path directory) throws Exception {
        saveStream(directory);
        return Saver.DONE;
    }

    /** Writes the file that {@link #readFrom} reads. */
    default void saveStream(Path directory) throws Exception {
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE)), 1 << 16))) {
            writeTo(out);
        }
    }
}
