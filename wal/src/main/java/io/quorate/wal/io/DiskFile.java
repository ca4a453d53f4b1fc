package io.quorate.wal.io;

import io.quorate.wal.io.DurabilityException.Step;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;

/**
 * A file of the file system. Java closes a {@link FileChannel} when a thread that uses it is interrupted, for everybody, with a write or an
 * fsync half done; a log is used by threads that others interrupt. So it is written through a {@link RandomAccessFile} and synced through
 * an {@link AsynchronousFileChannel}, which no interrupt ends ({@code fdatasync} takes in what came by another descriptor of the same
 * file), and a channel that was closed under a reader is opened again.
 */
final class DiskFile implements BlockFile {
    private static final int PAGE_BYTES = 4096;
    private static final int PIECE_BYTES = 64 << 10;

    private final Path path;
    private final LongConsumer synced;
    private volatile FileChannel reader;
    /** Opened at the first change: most files are only read. Guarded by this. */
    private Writing writing;

    private boolean closed;

    private record Writing(RandomAccessFile file, AsynchronousFileChannel syncer) {}

    DiskFile(Path path, LongConsumer synced) throws IOException {
        this.path = path;
        this.synced = synced;
        this.reader = FileChannel.open(path, StandardOpenOption.READ);
    }

    private synchronized Writing writing() throws IOException {
        if (closed) {
            throw new IOException(path + " is closed");
        }
        if (writing == null) {
            writing = new Writing(
                    new RandomAccessFile(path.toFile(), "rw"),
                    AsynchronousFileChannel.open(path, StandardOpenOption.WRITE));
        }
        return writing;
    }

    @Override
    public long size() throws IOException {
        return Files.size(path);
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
        int start = into.position();
        boolean interrupted = false;
        try {
            while (into.hasRemaining()) {
                FileChannel channel = reader;
                try {
                    if (channel.read(into, offset + into.position() - start) < 0) {
                        break;
                    }
                } catch (ClosedByInterruptException e) {
                    interrupted = Thread.interrupted() || interrupted;
                    reopen(channel);
                } catch (ClosedChannelException e) { // by the interrupt of another reader
                    reopen(channel);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return into.position() - start;
    }

    private synchronized void reopen(FileChannel broken) throws IOException {
        if (closed) {
            throw new IOException(path + " is closed");
        }
        if (reader == broken) {
            reader = FileChannel.open(path, StandardOpenOption.READ);
        }
    }

    @Override
    public void write(byte[] bytes, int from, int length, long offset) throws IOException {
        try {
            RandomAccessFile file = writing().file;
            file.seek(offset);
            int written = 0;
            while (written < length) { // a process that is killed leaves whole pages, whatever Java makes of one call
                long end = (offset + written + PIECE_BYTES) / PAGE_BYTES * PAGE_BYTES;
                int piece = (int) Math.min(length - written, end - offset - written);
                file.write(bytes, from + written, piece);
                written += piece;
            }
        } catch (IOException e) {
            throw new DurabilityException(Step.WRITE, path, e);
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        try {
            writing().file.setLength(size);
        } catch (IOException e) {
            throw new DurabilityException(Step.TRUNCATE, path, e);
        }
    }

    @Override
    public void sync() throws IOException {
        try {
            long begin = System.nanoTime();
            writing().syncer.force(false);
            synced.accept(System.nanoTime() - begin);
        } catch (IOException e) {
            throw new DurabilityException(Step.SYNC_FILE, path, e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        reader.close();
        if (writing != null) {
            writing.file.close();
            writing.syncer.close();
        }
    }
}
