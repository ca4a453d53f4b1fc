package io.quorate.failover.backup;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.archive.SealedArchiveStore;
import io.quorate.wal.archive.SlicedStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The objects below a prefix of a store.
 *
 * @param prefix empty, or ends with a slash
 */
record BackupFolder(ArchiveStore root, String prefix, Optional<Bytes> key) implements SlicedStore {
    /** An object ends once it has reached this size. */
    static final int OBJECT_BYTES = 8 << 20;

    /** @throws IllegalArgumentException if the key has a size that AES does not know */
    static Bytes checkKey(Bytes key) {
        if (!SealedArchiveStore.KEY_BYTES.contains(key.length())) {
            throw new IllegalArgumentException(
                    "the key has " + key.length() + " bytes, but needs one of " + SealedArchiveStore.KEY_BYTES);
        }
        return key;
    }

    /** Returns the folder of the whole place. */
    BackupFolder place() {
        return new BackupFolder(root, "", key);
    }

    BackupFolder ofBackup(int number) {
        return place().below("backup-" + number);
    }

    BackupFolder below(String path) {
        return new BackupFolder(root, prefix + path + "/", key);
    }

    /** Returns the view that encrypts. It authenticates names relative to this folder, as a node does that opens it as an archive. */
    ArchiveStore content() {
        return key.isPresent() ? new SealedArchiveStore(this, key.get().toArray()) : this;
    }

    void clear() throws IOException {
        for (String name : list("")) {
            delete(name);
        }
    }

    /** Removes the directories that hold no object, if the store has directories. Nothing may write to the folder. */
    void removeEmpty() throws IOException {
        if ((root instanceof WatchedStore watched ? watched.store() : root)
                instanceof DirectoryArchiveStore directory) {
            directory.removeEmpty(prefix.replaceFirst("/$", ""));
        }
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        return root.putIfAbsent(prefix + name, content);
    }

    @Override
    public Bytes get(String name) throws IOException {
        return root.get(prefix + name);
    }

    @Override
    public boolean putSlices(String name, List<Bytes> slices) throws IOException {
        return SlicedStore.put(root, prefix + name, slices);
    }

    @Override
    public List<Bytes> getSlices(String name) throws IOException {
        return SlicedStore.get(root, prefix + name);
    }

    @Override
    public List<String> list(String begin) throws IOException {
        return root.list(prefix + begin).stream()
                .map(name -> name.substring(prefix.length()))
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        root.delete(prefix + name);
    }

    @Override
    public String toString() {
        return (root.toString().replaceFirst("/$", "") + "/" + prefix).replaceFirst("/$", "");
    }
}
