package io.quorate.statemachine.store.identity;

import io.quorate.statemachine.store.identity.DataDirectoryException.Problem;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code PLACE}, by which a data directory is told from its copies, and from itself when it comes back from a backup.
 *
 * <p>It holds the number by which its own file system knows it (inode). Who copies files, copies that number into a file that has
 * another one; renames and mounts keep it. A node recreates the file at its start, at its stop and periodically, so it also recognises an
 * older backup that was written into the existing files. An image of a whole file system keeps numbers, and so is not recognised.
 *
 * <p>Text, so that people can read and change it: the first line is the number, or {@value #ANYWHERE} on file systems that number their
 * files anew at each mount. Without the file, the directory is taken for the original and gets one.
 */
final class PlaceFile {
    static final String NAME = "PLACE";
    private static final String ANYWHERE = "anywhere";
    private static final Logger log = LoggerFactory.getLogger(PlaceFile.class);

    /** File systems hand out numbers in order, so two fresh disks would number two such files alike if none was passed over. */
    private static final int MOST_PASSED_OVER = 100;

    private static final String EXPLANATION = """
            The line above is the inode of this file. In a copy of this directory it is another one, and a node refuses to start there,
            since two nodes with one identity, or one that has forgotten its votes, lose acknowledged data. Where the file system renumbers
            its files at each mount, write 'anywhere' in place of the number.
            """;

    private PlaceFile() {}

    /** Notes where a directory is that is being formatted, unless somebody has said that this cannot be known. */
    static void begin(Path directory, RandomGenerator random) throws IOException {
        if (isKnown(directory) && !said(directory).equals(Optional.of(ANYWHERE))) {
            write(directory.resolve(NAME), random);
        }
    }

    /** Throws {@link DataDirectoryException} if the directory is a copy; changes nothing. */
    static void refuseCopy(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        Optional<String> said = said(directory).filter(text -> isKnown(directory) && !text.equals(ANYWHERE));
        // A node that runs here may have replaced the file meanwhile.
        if (said.isPresent() && !said.get().equals(inode(file)) && said.equals(said(directory))) {
            throw new DataDirectoryException(
                    Problem.COPIED,
                    directory + " is a copy of a data directory, or came back from a backup: the inode of " + file
                            + " is not the one that it names. What the original has promised and stored since, nobody knows"
                            + " here. Start the node on an empty directory: it comes back as a new peer and catches up from"
                            + " the others, of which a majority must be intact. If the original was stopped before it was"
                            + " copied, and never starts again: delete that file and start the node here. If nothing was"
                            + " copied, the file system renumbers its files: write '" + ANYWHERE
                            + "' in the first line of that file");
        }
    }

    /**
     * Returns if the directory is where it was when it was in use last.
     *
     * @throws DataDirectoryException if it is a copy
     */
    static void check(Path directory, RandomGenerator random) throws IOException {
        Optional<String> said = said(directory);
        if (!isKnown(directory) || said.equals(Optional.of(ANYWHERE))) {
            return;
        }
        Path file = directory.resolve(NAME);
        refuseCopy(directory);
        try {
            write(file, random);
        } catch (IOException e) { // a full disk: what is there still holds
            log.warn("{} cannot be recreated, and the node will try again later: {}", file, e.toString());
        }
    }

    private static boolean isKnown(Path directory) {
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static Optional<String> said(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        return Files.exists(file)
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                        .lines()
                        .findFirst()
                        .orElse("")
                        .strip())
                : Optional.empty();
    }

    private static void write(Path file, RandomGenerator random) throws IOException {
        Path temporary = DurableFiles.temporaryOf(file);
        List<FileChannel> passedOver = new ArrayList<>();
        try {
            Files.deleteIfExists(temporary);
            for (int i = random.nextInt(MOST_PASSED_OVER); i > 0; i--) {
                passedOver.add(FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
                Files.delete(temporary); // keeps its number as long as it is open
            }
            Files.createFile(temporary);
        } finally {
            for (FileChannel channel : passedOver) {
                channel.close();
            }
        }
        Files.writeString(temporary, inode(temporary) + "\n" + EXPLANATION);
        DurableFiles.syncFile(temporary);
        DurableFiles.move(temporary, file);
    }

    private static String inode(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino").toString();
    }
}
