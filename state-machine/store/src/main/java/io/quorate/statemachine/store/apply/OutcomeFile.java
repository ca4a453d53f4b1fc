package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.replica.outcome.JournalFile;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The journal of a replica's outcomes on its disk. It uses no {@code FileChannel}, which an interrupt would close. Not thread-safe. */
public final class OutcomeFile implements JournalFile {
    private static final Logger log = LoggerFactory.getLogger(OutcomeFile.class);
    private static final int COPY_BYTES = 64 << 10;

    private interface Use {
        void of(RandomAccessFile file) throws IOException;
    }

    private final Path path;
    private final Path copy;
    private Optional<RandomAccessFile> open = Optional.empty();
    private String lastFailure = "";
    private Optional<String> writeFailure = Optional.empty();

    public OutcomeFile(Path path) {
        this.path = path;
        this.copy = path.resolveSibling(path.getFileName() + ".new");
    }

    /** Deletes the journal of a replica that is being removed. */
    public void delete() throws IOException {
        Files.deleteIfExists(copy);
        Files.deleteIfExists(path);
    }

    @Override
    public long length() {
        return path.toFile().length();
    }

    @Override
    public Optional<Bytes> read(long offset, int length) {
        byte[] bytes = new byte[length];
        return tryAt(offset, file -> file.readFully(bytes)) ? Optional.of(Bytes.wrap(bytes)) : Optional.empty();
    }

    @Override
    public boolean write(long offset, Bytes bytes) {
        boolean written = tryAt(offset, file -> file.write(bytes.toArray()));
        if (!written && writeFailure.isEmpty()) {
            log.warn("cannot write {}, so a replay would not be checked: {}", path, lastFailure);
        }
        writeFailure = written ? Optional.empty() : Optional.of("cannot write " + path + ": " + lastFailure);
        return written;
    }

    @Override
    public Optional<String> writeFailure() {
        return writeFailure;
    }

    @Override
    public void truncate(long length) {
        tryAt(0, file -> file.setLength(length));
    }

    @Override
    public boolean dropBefore(long offset, Bytes header) {
        return tryAt(offset, file -> {
            try (RandomAccessFile out = new RandomAccessFile(copy.toFile(), "rw")) {
                out.setLength(0);
                out.write(header.toArray());
                byte[] chunk = new byte[COPY_BYTES];
                for (int count = file.read(chunk); count > 0; count = file.read(chunk)) {
                    out.write(chunk, 0, count);
                }
            }
            release();
            Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    @Override
    public void replaceDurably(Bytes content) {
        release();
        try {
            DurableFiles.writeAtomically(path, content.buffer());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void release() {
        if (open.isPresent()) {
            tryAt(0, RandomAccessFile::close);
            open = Optional.empty();
        }
    }

    private boolean tryAt(long offset, Use use) {
        try {
            if (open.isEmpty()) {
                open = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
            }
            open.get().seek(offset);
            use.of(open.get());
            return true;
        } catch (IOException e) {
            lastFailure = e.getMessage();
            log.debug("cannot use {} at byte {}, so some outcomes stay unchecked: {}", path, offset, e.toString());
            return false;
        }
    }
}
