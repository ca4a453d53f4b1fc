package io.quorate.bench.wal;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The writes and fsyncs of a log, which writes one file at a time: to be made again by a bare loop. Thread-safe. */
final class DiskTrace {
    /** A write, but for {@link #SYNC}. */
    private record Step(long offset, int length) {}

    private static final Step SYNC = new Step(0, -1);

    private final List<List<Step>> files = new ArrayList<>();
    private int longest;

    synchronized void created() {
        files.add(new ArrayList<>());
    }

    synchronized void wrote(long offset, int length) {
        files.get(files.size() - 1).add(new Step(offset, length));
        longest = Math.max(longest, length);
    }

    synchronized void synced() {
        files.get(files.size() - 1).add(SYNC);
    }

    synchronized long syncs() {
        return files.stream().flatMap(List::stream).filter(SYNC::equals).count();
    }

    /** In one thread, and in files of its own. */
    synchronized double secondsToRepeat(Directory directory) throws IOException {
        byte[] content = new byte[longest];
        Arrays.fill(content, (byte) 'x');
        long begin = System.nanoTime();
        for (int i = 0; i < files.size(); i++) {
            try (BlockFile file = directory.create("repeated-" + i)) {
                for (Step step : files.get(i)) {
                    if (step == SYNC) {
                        file.sync();
                    } else {
                        file.write(content, 0, step.length(), step.offset());
                    }
                }
            }
        }
        return (System.nanoTime() - begin) / 1e9;
    }
}
