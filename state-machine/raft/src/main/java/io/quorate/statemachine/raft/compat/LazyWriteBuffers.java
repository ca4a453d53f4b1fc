package io.quorate.statemachine.raft.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives logs write buffers that take memory only where they were written. Ratis allocates and clears a direct buffer for each group that
 * holds its largest possible entry, and most groups never use more than the first pages.
 *
 * <p>Each buffer is a private mapping of one file of zeros, so no write reaches that file. It is not sparse, because reading a hole can
 * fail on a full disk. Thread-safe.
 */
public final class LazyWriteBuffers implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(LazyWriteBuffers.class);

    private static final String WORKER = "server.raftlog.segmented.SegmentedRaftLogWorker";
    private static final PrivateMember BUFFER = PrivateMember.field("ByteBuffer", WORKER, "writeBuffer");
    private static final PrivateMember STREAM = PrivateMember.field("SegmentedRaftLogOutputStream", WORKER, "out");
    private static final PrivateMember CHANNEL =
            PrivateMember.field("BufferedWriteChannel", "server.raftlog.segmented.SegmentedRaftLogOutputStream", "out");
    private static final PrivateMember CHANNEL_BUFFER =
            PrivateMember.field("ByteBuffer", "server.raftlog.segmented.BufferedWriteChannel", "writeBuffer");

    static final List<Requirement> REQUIRED = List.of(BUFFER, STREAM, CHANNEL, CHANNEL_BUFFER);

    private final Path file;

    /** Null until first use. */
    private FileChannel zeros;

    private boolean closed;

    /** @param file is created at first use, and deleted again */
    public LazyWriteBuffers(Path file) {
        this.file = file;
    }

    /** Replaces the buffer of a log that is open and has had no append yet. Ratis unmaps it when the log closes. */
    public void install(RaftServer.Division division) {
        Object worker = LogCacheEviction.workerOf(division);
        ByteBuffer own = (ByteBuffer) BUFFER.get(worker);
        ByteBuffer lazy;
        try {
            lazy = map(own.capacity());
        } catch (IOException | UnsupportedOperationException e) {
            log.debug("{} keeps its own write buffer", division.getMemberId(), e);
            return;
        }
        BUFFER.set(worker, lazy);
        writerOf(division).ifPresent(writer -> CHANNEL_BUFFER.set(writer, lazy));
        PlatformDependent.freeDirectBuffer(own);
    }

    /** Returns the buffered channel of the open segment, if there is one and this Ratis shows it. */
    static Optional<Object> writerOf(RaftServer.Division division) {
        if (!LogCacheEviction.reaches(division)
                || STREAM.missing().or(CHANNEL::missing).isPresent()) {
            return Optional.empty();
        }
        return Optional.ofNullable(STREAM.get(LogCacheEviction.workerOf(division)))
                .map(CHANNEL::get);
    }

    synchronized ByteBuffer map(int bytes) throws IOException {
        if (closed) {
            throw new IOException("the node is closed");
        }
        if (zeros == null || !zeros.isOpen()) { // An interrupt closes a channel.
            zeros = FileChannel.open(file, CREATE, READ, WRITE, DELETE_ON_CLOSE);
        }
        for (long size = zeros.size(); size < bytes; size = zeros.size()) {
            zeros.write(ByteBuffer.allocate((int) Math.min(64 << 10, bytes - size)), size);
        }
        return zeros.map(FileChannel.MapMode.PRIVATE, 0, bytes);
    }

    /** The buffers stay valid. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (zeros != null) {
            zeros.close();
        }
    }
}
