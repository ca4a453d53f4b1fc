package io.quorate.statemachine.raft.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of purged log segments. On a busy disk that takes tens of milliseconds for each, and Ratis purges on the log thread,
 * for which all appends wait. So each closed segment has a second name while the log is let go: Ratis removes the first, which costs
 * nothing, and the second goes later, on another thread.
 *
 * <p>Keeps nothing in memory: what a crash or a stop leaves behind is removed at the next start.
 */
public final class PurgedSegments {
    private static final Logger log = LoggerFactory.getLogger(PurgedSegments.class);
    private static final String CLOSED = "log_*-*";

    private final Path current;
    private final Path second;

    /** @param group Ratis' directory of the group */
    public PurgedSegments(Path group) {
        this.current = group.resolve("current");
        this.second = group.resolve("purged");
    }

    /** Gives each closed segment its second name. Where that fails, Ratis frees the space itself. */
    public void hold() {
        try {
            if (!Files.isDirectory(second)) {
                Files.createDirectory(second); // not its parent: a group that was removed meanwhile must not come back
            }
            for (Path segment : list(current)) {
                link(segment);
            }
        } catch (IOException | UnsupportedOperationException e) {
            log.warn("segments in {} are freed by the log thread: {}", current, e.toString());
        }
    }

    private void link(Path segment) throws IOException {
        Path name = second.resolve(segment.getFileName());
        try {
            Files.deleteIfExists(name);
            Files.createLink(name, segment);
        } catch (NoSuchFileException gone) {
            log.debug("{} was purged already", segment);
        }
    }

    /** Removes the second names, and with them what has no other. */
    public void free() {
        try {
            for (Path segment : list(second)) {
                Files.deleteIfExists(segment);
            }
        } catch (IOException e) {
            log.warn("purged segments in {} stay until the next checkpoint: {}", second, e.toString());
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        List<Path> segments = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, CLOSED)) {
                found.forEach(segments::add);
            }
        }
        return segments;
    }
}
