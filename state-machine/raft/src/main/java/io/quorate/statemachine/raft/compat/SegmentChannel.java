package io.quorate.statemachine.raft.compat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;

/**
 * The channel of a log's open segment, which remembers its size and position. Ratis asks for both before each entry. After a file's attributes
 * were read, Linux 6.13 and later gives it a new modification time at the next write instead of at the next tick, and some file systems
 * then write the inode in each fsync. The log's thread owns it, and nothing else changes the file meanwhile.
 */
public final class SegmentChannel extends FileChannel {
    private static final PrivateMember FILE =
            PrivateMember.field("FileChannel", "server.raftlog.segmented.BufferedWriteChannel", "fileChannel");

    static final List<Requirement> REQUIRED = List.of(FILE);

    private final FileChannel file;
    private long size;
    private long position;

    SegmentChannel(FileChannel file) throws IOException {
        this.file = file;
        this.size = file.size();
        this.position = file.position();
    }

    /** Wraps the channel of the open segment. It must be called on the log's thread, and does nothing on a Ratis without these members. */
    public static void install(RaftServer.Division division) throws IOException {
        Optional<Object> writer = LazyWriteBuffers.writerOf(division).filter(FILE::belongsTo);
        if (writer.isPresent()
                && FILE.get(writer.get()) instanceof FileChannel own
                && !(own instanceof SegmentChannel)) {
            FILE.set(writer.get(), new SegmentChannel(own));
        }
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long next) throws IOException {
        file.position(next);
        position = next;
        return this;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int written = file.write(source);
        position += written;
        size = written == 0 ? size : Math.max(size, position);
        return written;
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        int written = file.write(source, at);
        size = written == 0 ? size : Math.max(size, at + written);
        return written;
    }

    @Override
    public FileChannel truncate(long length) throws IOException {
        file.truncate(length);
        size = Math.min(size, length);
        position = Math.min(position, length);
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        file.force(metadata);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw unused();
    }

    @Override
    public int read(ByteBuffer target) {
        throw unused();
    }

    @Override
    public int read(ByteBuffer target, long at) {
        throw unused();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw unused();
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) {
        throw unused();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw unused();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long length) {
        throw unused();
    }

    @Override
    public FileLock lock(long at, long length, boolean shared) {
        throw unused();
    }

    @Override
    public FileLock tryLock(long at, long length, boolean shared) {
        throw unused();
    }

    private static UnsupportedOperationException unused() {
        return new UnsupportedOperationException("Ratis' log writer does not use this operation");
    }
}
