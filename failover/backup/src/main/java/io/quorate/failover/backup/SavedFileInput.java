package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/** Reads a striped file from a backup. It checks the checksum before it returns the last bytes, so a wrong file is never published. */
final class SavedFileInput extends InputStream {
    private final ArchiveStore objects;
    private final SavedFile file;
    private final LongConsumer progress;
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer current = ByteBuffer.allocate(0);
    private long fetchedBytes;
    private int next;

    SavedFileInput(ArchiveStore objects, SavedFile file, LongConsumer progress) {
        this.objects = objects;
        this.file = file;
        this.progress = progress;
    }

    @Override
    public int read() throws IOException {
        return fill() ? current.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(into, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!current.hasRemaining() && fetchedBytes < file.sizeBytes()) {
            try {
                current = fetch().buffer();
            } catch (IOException e) {
                throw new IOException(
                        "striped file " + file.name() + " in " + file.path() + ": " + DiskErrors.describe(e), e);
            }
        }
        return current.hasRemaining();
    }

    private Bytes fetch() throws IOException {
        Bytes object = objects.get(Integer.toString(next++));
        object.addTo(checksum);
        fetchedBytes += object.length();
        if (fetchedBytes >= file.sizeBytes() && (int) checksum.getValue() != file.crc32c()) {
            throw new ArchiveDamagedException(Integer.toString(next - 1), "the checksum does not match");
        }
        progress.accept(fetchedBytes);
        return object;
    }
}
