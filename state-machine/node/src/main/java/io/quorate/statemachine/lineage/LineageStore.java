package io.quorate.statemachine.lineage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's families, in memory and in one file: the line {@code QUORATE-LINEAGE 1 CRC32C}, followed by a {@link Lineage} as JSON. Changes take
 * effect before they are stored, so a full disk cannot delay a fence. Thread-safe.
 */
final class LineageStore {
    static final String FILE = "LINEAGE";

    private static final Logger log = LoggerFactory.getLogger(LineageStore.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final Map<FamilyKey, Family> families = new ConcurrentHashMap<>();
    private final AtomicLong revision = new AtomicLong();

    /** This and the next two fields are guarded by this. */
    private long storedRevision;

    private boolean failing;
    private boolean closed;

    LineageStore(Path directory) {
        this.file = directory.resolve(FILE);
    }

    /** Reads the file, if there is one. A damaged one is renamed, because the other nodes have its content. */
    synchronized void load() throws IOException {
        if (Files.notExists(file)) {
            return;
        }
        String text = Bytes.wrap(Files.readAllBytes(file)).utf8();
        String json = text.substring(text.indexOf('\n') + 1);
        if (text.startsWith(header(json))) {
            add(parse(json, Lineage.class));
            storedRevision = revision.get();
        } else {
            log.warn("{} is damaged or of a newer version, and will be learned again from the other nodes", file);
            DurableFiles.move(file, file.resolveSibling(FILE + ".damaged"));
        }
    }

    private static String header(String json) {
        return "QUORATE-LINEAGE 1 "
                + HexFormat.of().toHexDigits(Bytes.utf8(json).crc32c()) + "\n";
    }

    /** @throws AdminException {@code INVALID} if the text is no JSON of that type */
    static <T> T parse(String json, Class<T> type) {
        try {
            return AdminJson.read(JSON.readTree(json), type);
        } catch (JsonProcessingException e) {
            throw new AdminException(
                    AdminError.INVALID, "a record of lineage is no JSON: " + e.getOriginalMessage(), e);
        }
    }

    static String print(Object value) {
        return AdminJson.write(value).toString();
    }

    boolean isEmpty() {
        return families.isEmpty();
    }

    /** Returns the same instance until the family changes. */
    Family get(FamilyKey key) {
        return families.getOrDefault(key, Family.EMPTY);
    }

    boolean has(FamilyKey key) {
        return families.containsKey(key);
    }

    Set<FamilyKey> keys() {
        return Collections.unmodifiableSet(families.keySet());
    }

    Lineage all() {
        return of(keys());
    }

    Lineage of(Collection<FamilyKey> keys) {
        return new Lineage(
                keys.stream().map(key -> new Lineage.Item(key, get(key))).toList());
    }

    void add(Lineage more) {
        more.items().forEach(item -> update(item.key(), known -> item.family()));
    }

    /** Merges what a function makes of a family into it, and returns the result. It does not wait for the disk. */
    Family update(FamilyKey key, UnaryOperator<Family> change) {
        while (true) {
            Family before = get(key);
            Family after = before.merge(change.apply(before));
            if (after == before) {
                return before;
            }
            if (before == Family.EMPTY
                    ? families.putIfAbsent(key, after) == null
                    : families.replace(key, before, after)) {
                revision.incrementAndGet();
                return after;
            }
        }
    }

    /** Writes the families if they have changed, and returns whether they are on the disk. */
    synchronized boolean flush() {
        if (closed) {
            return false;
        }
        long next = revision.get();
        try {
            if (next != storedRevision) {
                String json = print(all()) + "\n";
                DurableFiles.writeAtomically(
                        file, Bytes.utf8(header(json) + json).buffer());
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
