package io.quorate.paxos.storage;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DurabilityException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A real directory whose writes and fsyncs a test can fail, hold and count from another thread. It leaves out the real fsyncs. */
final class FaultyDirectory implements Directory {
    private static final String FULL = "No space left on device";

    final AtomicInteger syncs = new AtomicInteger();
    volatile boolean full;
    volatile boolean failsNextSync;

    private final Directory real;
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> reached = new CompletableFuture<>();

    FaultyDirectory(Path path) {
        this.real = Directory.onDisk(path);
    }

    /** Runs an action that causes an fsync, and returns when that fsync hangs. */
    void hangAfter(Runnable action) {
        reached = new CompletableFuture<>();
        gate = new CompletableFuture<>();
        action.run();
        reached.join();
    }

    void release() {
        gate.complete(null);
    }

    @Override
    public Path pathOf(String name) {
        return real.pathOf(name);
    }

    @Override
    public List<String> names() throws IOException {
        return real.names();
    }

    @Override
    public BlockFile create(String name) throws IOException {
        return new FaultyFile(pathOf(name), real.create(name));
    }

    @Override
    public BlockFile open(String name) throws IOException {
        return new FaultyFile(pathOf(name), real.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        real.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        real.delete(name);
    }

    @Override
    public void sync() {
        // These tests lose no power.
    }

    private final class FaultyFile implements BlockFile {
        private final Path path;
        private final BlockFile file;

        FaultyFile(Path path, BlockFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer into, long offset) throws IOException {
            return file.read(into, offset);
        }

        @Override
        public void write(byte[] bytes, int from, int length, long offset) throws IOException {
            if (full) {
                throw new DurabilityException(DurabilityException.Step.WRITE, path, new IOException(FULL));
            }
            file.write(bytes, from, length, offset);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            syncs.incrementAndGet();
            CompletableFuture<Void> waitFor = gate;
            if (!waitFor.isDone()) {
                reached.complete(null);
                waitFor.join();
            }
            if (failsNextSync) {
                failsNextSync = false;
                throw new DurabilityException(DurabilityException.Step.SYNC_FILE, path, new IOException(FULL));
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
