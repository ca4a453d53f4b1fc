package io.quorate.bench.measure;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** The least that it takes to get bytes onto a disk: plain files, each synced once. */
public final class PlainFile {
    private static final String NAME = "plain";
    private static final int PIECE_BYTES = 1 << 20;

    private PlainFile() {}

    /** Writes a file in a directory, and removes it. Returns the seconds until it was durable. */
    public static double secondsToWrite(Path path, long bytes) throws IOException {
        return secondsToWrite(path, bytes, 1);
    }

    /** The same for several files of that size, written at once as by several nodes: a disk may take more of them than of one. */
    public static double secondsToWrite(Path path, long bytes, int files) throws IOException {
        return secondsToWrite(path, bytes, files, List.of());
    }

    /** The same while other files are read, as many at once as are written, until both is done: the least that it takes to copy. */
    public static double secondsToWrite(Path path, long bytes, int files, List<Path> sources) throws IOException {
        Directory directory = Directory.onDisk(path);
        byte[] piece = new byte[PIECE_BYTES];
        new SplittableRandom(1).nextBytes(piece); // a virtual disk may not write zeros at all
        Executor ownThread = task -> new Thread(task, NAME).start();
        Queue<Path> unread = new ConcurrentLinkedQueue<>(sources);
        long begin = System.nanoTime();
        try {
            CompletableFuture.allOf(IntStream.range(0, files)
                            .mapToObj(file -> CompletableFuture.allOf(
                                    CompletableFuture.runAsync(
                                            () -> write(directory, NAME + file, piece, bytes), ownThread),
                                    CompletableFuture.runAsync(() -> read(unread), ownThread)))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        for (int file = 0; file < files; file++) {
            directory.delete(NAME + file);
        }
        return seconds;
    }

    private static void read(Queue<Path> unread) {
        for (Path source = unread.poll(); source != null; source = unread.poll()) {
            try (FileChannel file = FileChannel.open(source)) {
                ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
                while (file.read(piece) >= 0) {
                    piece.clear();
                }
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        }
    }

    private static void write(Directory directory, String name, byte[] piece, long bytes) {
        try (BlockFile file = directory.create(name)) {
            for (long at = 0; at < bytes; at += piece.length) {
                file.write(piece, 0, (int) Math.min(piece.length, bytes - at), at);
            }
            file.sync();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
