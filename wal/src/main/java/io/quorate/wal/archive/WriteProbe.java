package io.quorate.wal.archive;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.UUID;

/** Finds out whether a store can hold an archive, by doing with one small object what an archive's writer does. Blocking. */
public final class WriteProbe {
    private WriteProbe() {}

    /**
     * Reads the manifest if there is one, then writes an object, tries to overwrite it, reads it and deletes it. A store that
     * refuses only the deletion passes, since an archive works without deleting; the object stays behind then.
     *
     * @throws IOException if a step fails, or the store overwrites the object
     */
    public static void check(ArchiveStore store) throws IOException {
        Archive.find(store);
        String name = "probe-" + UUID.randomUUID();
        Bytes content = Bytes.utf8(name);
        boolean written = store.putIfAbsent(name, content);
        try {
            if (written && store.putIfAbsent(name, Bytes.EMPTY)) {
                throw new IOException(
                        store + " overwrites an existing object; an archive needs a server with conditional"
                                + " writes (If-None-Match)");
            }
            if (!written || !store.get(name).equals(content)) {
                throw new IOException(store + " does not return what was written to it");
            }
        } finally {
            delete(store, name);
        }
    }

    private static void delete(ArchiveStore store, String name) {
        try {
            store.delete(name);
        } catch (IOException e) {
            // The object is no part of the archive, and Archive.strays lists it.
        }
    }
}
