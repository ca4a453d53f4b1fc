package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.cluster.metadata.MetadataShard.Change;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * One key of the metadata, as it was read. A change that is made from it fails if the key has changed since.
 *
 * @param stored the bytes that the change compares. Writing the value again may give others, because builds differ in their fields
 * @param value empty if the key is absent
 */
public record Document<T>(String key, Optional<Bytes> stored, Optional<T> value) {
    public static <T> Document<T> absent(String key) {
        return new Document<>(key, Optional.empty(), Optional.empty());
    }

    /** Returns the change that stores a record or a JSON object, as {@link AdminJson} writes it. */
    public Change to(Object update) {
        return new Change(key, stored, Optional.of(AdminJson.encode(AdminJson.write(update))));
    }

    /** Returns the change that stores the update, or deletes the key if there is none. */
    public Change toOrDeleted(Optional<?> update) {
        return update.map(this::to).orElseGet(this::deleted);
    }

    public Change deleted() {
        return new Change(key, stored, Optional.empty());
    }

    /** Returns the change that writes the same bytes again. */
    public Change rewritten() {
        return new Change(key, stored, stored);
    }
}
