package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * The file with a node's families: the line {@code QUORATE-LINEAGE 1 CRC32C}, followed by a {@link Lineage} as JSON. Changes take effect
 * before they are stored, so a full disk cannot delay a fence. Thread-safe.
 */
final class LineageFile {
    static final String FILE = "LINEAGE";

    private static final Logger log = LoggerFactory.getLogger(LineageFile.class);
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-LINEAGE 1");

    private final Path file;
    private final LineageStore store;

    /** This and the next two fields are guarded by this. */
    private long storedRevision;

    private boolean failing;
    private boolean closed;

    LineageFile(Path directory, LineageStore store) {
        this.store = store;
        this.file = directory.resolve(FILE);
    }

    /** Reads the file, if there is one. A damaged one is renamed, because the other nodes have its content. */
    synchronized void load() throws IOException {
        if (Files.notExists(file)) {
            return;
        }
        Optional<String> json =
                HEADER.unwrap(Bytes.wrap(Files.readAllBytes(file)).utf8());
        if (json.isPresent()) {
            store.add(parse(json.get(), Lineage.class));
            storedRevision = store.revision();
        } else {
            log.warn("{} is damaged or of a newer version, and will be learned again from the other nodes", file);
            DurableFiles.move(file, file.resolveSibling(FILE + ".damaged"));
        }
    }

    /** @throws AdminException {@code INVALID} if the text is no JSON of that type */
    static <T> T parse(String json, Class<T> type) {
        try {
            return AdminJson.read(Json.MAPPER.readTree(json), type);
        } catch (JacksonException e) {
            throw new AdminException(
                    AdminError.INVALID, "a record of lineage is no JSON: " + e.getOriginalMessage(), e);
        }
    }

    static String print(Object value) {
        return AdminJson.write(value).toString();
    }

    /** Writes the families if they have changed, and returns whether they are on the disk. */
    synchronized boolean flush() {
        if (closed) {
            return false;
        }
        long next = store.revision();
        try {
            if (next != storedRevision) {
                DurableFiles.writeAtomically(
                        file, HEADER.wrap(print(store.all()) + "\n").buffer());
            }
            storedRevision = next;
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                log.warn("cannot write {}, and keeps trying: {}", file, e.toString());
            }
            failing = true;
        }
        return !failing;
    }

    /** Writes the families for the last time, because the directory's lock is released next. */
    synchronized void close() {
        flush();
        closed = true;
    }
}
