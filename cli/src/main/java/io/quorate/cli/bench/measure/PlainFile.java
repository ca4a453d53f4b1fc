package io.quorate.cli.bench.measure;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** The least that it takes to get bytes onto a disk: plain files, each synced once. */
public final class PlainFile {
    private static final String NAME = "plain";

    private PlainFile() {}

    /** Writes a file in a directory, and removes it. Returns the seconds until it was durable. */
    public static double secondsToWrite(Path path, long bytes) throws IOException {
        return secondsToWrite(path, bytes, 1);
    }

    /** The same for several files of that size, written at once as by several nodes: a disk may take more of them than of one. */
    public static double secondsToWrite(Path path, long bytes, int files) throws IOException {
        Directory directory = Directory.onDisk(path);
        byte[] piece = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(piece); // a virtual disk may not write zeros at all
        Executor ownThread = task -> new Thread(task, NAME).start();
        long begin = System.nanoTime();
        try {
            CompletableFuture.allOf(IntStream.range(0, files)
                            .mapToObj(file -> CompletableFuture.runAsync(
                                    () -> write(directory, NAME + file, piece, bytes), ownThread))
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
