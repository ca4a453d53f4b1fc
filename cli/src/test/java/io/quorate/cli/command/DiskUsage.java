package io.quorate.cli.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;

/** What {@code du} says, which knows nothing of our own accounts. */
public final class DiskUsage {
    private DiskUsage() {}

    /** Bytes of the chunks of all nodes whose data lies in a directory. */
    public static long ofChunks(Path nodes) throws IOException {
        Process du = new ProcessBuilder("sh", "-c", "du -skc */chunks | tail -n 1 | cut -f 1")
                .directory(nodes.toFile())
                .start();
        try (BufferedReader total = du.inputReader()) {
            return 1024 * Long.parseLong(total.readLine());
        } finally {
            du.onExit().join(); // The tests look for child processes that are left over.
        }
    }
}
