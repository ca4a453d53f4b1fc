package io.quorate.server.metrics;

import io.quorate.statemachine.cluster.status.NodeUsage;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The size of a data directory. A file with several links counts once, because checkpoints share files with the running state.
 *
 * @param byGroup the bytes below the directories that are named after a shard's group
 */
record DataSize(NodeUsage.Disk disk, Map<String, Long> byGroup) {
    private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Visits every file, so it takes as long as the disk does. */
    static DataSize measure(Path dataDirectory) throws IOException {
        Sum sum = new Sum(dataDirectory);
        Files.walkFileTree(dataDirectory, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, sum);
        FileStore store = Files.getFileStore(dataDirectory);
        return new DataSize(
                new NodeUsage.Disk(store.getTotalSpace(), store.getUsableSpace(), sum.total), Map.copyOf(sum.byGroup));
    }

    private static final class Sum extends SimpleFileVisitor<Path> {
        private final Path root;
        private final Set<Object> seen = new HashSet<>();
        private final Map<String, Long> byGroup = new HashMap<>();
        private long total;

        Sum(Path root) {
            this.root = root;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.fileKey() == null || seen.add(attributes.fileKey())) {
                total += attributes.size();
                Matcher group = GROUP.matcher(root.relativize(file).toString());
                if (group.find()) {
                    byGroup.merge(group.group(), attributes.size(), Long::sum);
                }
            }
            return FileVisitResult.CONTINUE;
        }

        /** The node deletes files meanwhile, and only root can read lost+found. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException || failure instanceof AccessDeniedException) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }
    }
}
