package io.quorate.statemachine.shard.address;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.FactsCodec;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's {@link ClusterFacts}, in memory and in one file. Facts take effect before they are stored, so a full disk cannot delay a fence. Thread-safe. */
public final class FactStore {
    static final String FILE = "FACTS";

    private static final Logger log = LoggerFactory.getLogger(FactStore.class);

    /** Facts with their encoding, and a hash by which two nodes compare them. */
    record Encoded(ClusterFacts facts, Bytes bytes, long digest) {
        static Encoded of(ClusterFacts facts) {
            Bytes bytes = FactsCodec.encode(facts);
            return new Encoded(
                    facts, bytes, UUID.nameUUIDFromBytes(bytes.toArray()).getLeastSignificantBits());
        }
    }

    private final Path file;
    private final Object writing = new Object();
    private volatile Encoded current = Encoded.of(ClusterFacts.NONE);

    /** This and the next field are guarded by {@link #writing}. */
    private Encoded stored = current;

    private boolean failing;

    public FactStore(Path directory) {
        this.file = directory.resolve(FILE);
    }

    /** Reads the file, if there is one. */
    public void load() throws IOException {
        synchronized (writing) {
            try {
                if (Files.exists(file)) {
                    add(FactsCodec.decode(Bytes.wrap(Files.readAllBytes(file))));
                    stored = current;
                }
            } catch (CorruptFormatException e) {
                throw new DataDirectoryException(
                        DataDirectoryException.Problem.DAMAGED,
                        file + " cannot be read: " + e.getMessage()
                                + ". Delete it, and start this node while another one runs",
                        e);
            }
        }
    }

    /** Returns the same instance until the facts change. */
    public ClusterFacts facts() {
        return current.facts();
    }

    Encoded encoded() {
        return current;
    }

    /** Returns true if anything was new. It does not wait for the disk. */
    public synchronized boolean add(ClusterFacts more) {
        if (facts().includes(more)) {
            return false;
        }
        current = Encoded.of(facts().merge(more));
        return true;
    }

    /** Writes the facts if they have changed. After a failure, the next call tries again. */
    public void flush() {
        synchronized (writing) {
            Encoded next = current;
            try {
                if (next != stored) {
                    DurableFiles.writeAtomically(file, next.bytes().buffer());
                }
                stored = next;
                failing = false;
            } catch (IOException e) {
                if (!failing) {
                    log.warn("cannot write {}, and tries again every second: {}", file, e.toString());
                }
                failing = true;
            }
        }
    }
}
