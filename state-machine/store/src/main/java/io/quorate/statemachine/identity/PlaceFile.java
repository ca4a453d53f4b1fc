package io.quorate.statemachine.identity;

import io.quorate.statemachine.identity.DataDirectoryException.Problem;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code PLACE}, by which a data directory is told from its copies, and from itself when it comes back from a backup.
 *
 * <p>It holds the number by which its own file system knows it (inode). Who copies files, copies that number into a file that has
 * another one; renames and mounts keep it. One number can match by chance, so the file also names three empty files in the directory
 * {@value #INODES}, each of which is named after its own inode. All four are replaced at each start and stop, and periodically in between.
 * That exposes an earlier backup even when its files are written into those that are there. An image of a whole file system keeps
 * numbers, and so is not recognised.
 *
 * <p>Text, so that people can read and change it: the first line is the number, or {@value #ANYWHERE} on file systems that number their
 * files anew at each mount. The second line is {@value #INODES} and the three names; releases up to 0.4 neither read nor write it. Without
 * the file, the directory is taken for the original and gets one.
 */
final class PlaceFile {
    static final String NAME = "PLACE";
    static final String INODES = "inodes";
    private static final int FURTHER_INODES = 3;
    private static final String ANYWHERE = "anywhere";
    private static final Logger log = LoggerFactory.getLogger(PlaceFile.class);

    /** File systems hand out numbers in order, so two fresh disks would number two such files alike if none was passed over. */
    private static final int MOST_PASSED_OVER = 100;

    private static final String EXPLANATION = """
            The lines above are the inodes of this file and of those in the directory 'inodes'. A copy of this directory has other ones,
            and a node refuses to start there, since two nodes with one identity, or one that has forgotten its votes, lose acknowledged
            data. Where the file system numbers its files anew at each mount, write 'anywhere' in place of the first line.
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
        List<String> further = furtherInodes(file);
        Optional<String> said = said(directory).filter(text -> isKnown(directory) && !text.equals(ANYWHERE));
        boolean differs = said.isPresent() && !(said.get().equals(inode(file)) && hasInodes(directory, further));
        // A node that runs here may have replaced the files meanwhile, and has checked them before.
        if (differs && further.equals(furtherInodes(file))) {
            throw new DataDirectoryException(
                    Problem.COPIED,
                    directory + " is a copy of a data directory, or came back from a backup: the inode of " + file
                            + ", or of a file in " + directory.resolve(INODES)
                            + ", is not the one that it names. What the original has promised and stored since, nobody knows"
                            + " here. Start the node on an empty directory: it comes back as a new peer and catches up from"
                            + " the others, of which a majority must be intact. If the original was stopped before it was"
                            + " copied, and never starts again: delete " + NAME
                            + " and start the node here. If nothing was"
                            + " copied, the file system numbers its files anew: write '" + ANYWHERE
                            + "' in the first line of " + NAME);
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
            log.warn("{} cannot be made anew, which is tried again later: {}", file, e.toString());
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

    /** Returns the names of the further files; none if an earlier release has written this one. */
    private static List<String> furtherInodes(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        return text.lines()
                .skip(1)
                .limit(1)
                .filter(line -> line.startsWith(INODES + " "))
                .flatMap(line -> Stream.of(line.strip().split(" ")).skip(1))
                .toList();
    }

    private static boolean hasInodes(Path directory, List<String> numbers) throws IOException {
        try {
            for (String number : numbers) {
                if (!number.matches("-?\\d+")
                        || !inode(directory.resolve(INODES).resolve(number)).equals(number)) {
                    return false;
                }
            }
            return true;
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /** After a crash at any step, the file is the old or the new one, and the further files that it names are there. */
    private static void write(Path file, RandomGenerator random) throws IOException {
        Path further = file.resolveSibling(INODES);
        DurableFiles.createDirectories(further);
        try {
            StringBuilder names = new StringBuilder(INODES);
            Path unnamed = further.resolve("new");
            for (int i = 0; i < FURTHER_INODES; i++) {
                String number = create(unnamed, random);
                DurableFiles.syncFile(unnamed);
                DurableFiles.move(unnamed, further.resolve(number));
                names.append(' ').append(number);
            }
            Path temporary = DurableFiles.temporaryOf(file);
            Files.writeString(temporary, create(temporary, random) + "\n" + names + "\n" + EXPLANATION);
            DurableFiles.syncFile(temporary);
            DurableFiles.move(temporary, file);
        } finally {
            deleteUnnamed(file, further);
        }
    }

    private static void deleteUnnamed(Path file, Path further) throws IOException {
        DurableFiles.syncDirectory(file.getParent()); // A power loss must not bring back a file that names them.
        List<String> named = furtherInodes(file);
        try (Stream<Path> all = Files.list(further)) {
            for (Path old : all.toList()) {
                if (!named.contains(old.getFileName().toString())) {
                    Files.delete(old);
                }
            }
        }
    }

    /** Creates an empty file with an inode that cannot be foreseen, and returns that. */
    private static String create(Path file, RandomGenerator random) throws IOException {
        List<FileChannel> passedOver = new ArrayList<>();
        try {
            Files.deleteIfExists(file);
            for (int i = random.nextInt(MOST_PASSED_OVER); i > 0; i--) {
                passedOver.add(FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
                Files.delete(file); // keeps its number as long as it is open
            }
            Files.createFile(file);
        } finally {
            for (FileChannel channel : passedOver) {
                channel.close();
            }
        }
        return inode(file);
    }

    private static String inode(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino").toString();
    }
}
