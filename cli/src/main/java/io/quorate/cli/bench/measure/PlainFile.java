package io.quorate.cli.bench.measure;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** The least that it takes to get bytes onto a disk: one file, synced once. */
public final class PlainFile {
    private static final String NAME = "plain";

    private PlainFile() {}

    /** Writes a file in a directory, and removes it. Returns the seconds until it was durable. */
    public static double secondsToWrite(Path path, long bytes) throws IOException {
        Directory directory = Directory.onDisk(path);
        byte[] piece = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(piece); // a virtual disk may not write zeros at all
        long begin = System.nanoTime();
        try (BlockFile file = directory.create(NAME)) {
            for (long at = 0; at < bytes; at += piece.length) {
                file.write(piece, 0, (int) Math.min(piece.length, bytes - at), at);
            }
            file.sync();
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        directory.delete(NAME);
        return seconds;
    }
}
