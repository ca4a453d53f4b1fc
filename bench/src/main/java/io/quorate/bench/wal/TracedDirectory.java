package io.quorate.bench.wal;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A directory whose files note how they are written and synced. */
record TracedDirectory(Directory files, DiskTrace trace) implements Directory {
    TracedDirectory(Path path) {
        this(Directory.onDisk(path), new DiskTrace());
    }

    @Override
    public Path pathOf(String name) {
        return files.pathOf(name);
    }

    @Override
    public List<String> names() throws IOException {
        return files.names();
    }

    @Override
    public BlockFile create(String name) throws IOException {
        trace.created();
        return new TracedFile(files.create(name));
    }

    @Override
    public BlockFile open(String name) throws IOException {
        return new TracedFile(files.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        files.delete(name);
    }

    @Override
    public void sync() throws IOException {
        files.sync();
    }

    private final class TracedFile implements BlockFile {
        private final BlockFile file;

        TracedFile(BlockFile file) {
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
            trace.wrote(offset, length);
            file.write(bytes, from, length, offset);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            trace.synced();
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
