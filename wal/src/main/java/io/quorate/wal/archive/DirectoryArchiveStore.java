package io.quorate.wal.archive;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LocalizedDigits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An archive in a directory, which all nodes of a shard have to see under the same path: a network file system. Its file system must know hard
 * links, by which a name is taken once.
 */
public final class DirectoryArchiveStore implements SlicedStore {
    private static final String UNFINISHED = ".writing-";
    /** Half of G1's smallest region; a larger array is humongous there. */
    private static final int SMALL_BYTES = 512 << 10;

    private final Path root;

    public DirectoryArchiveStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    private Path path(String name) {
        ArchivePiece.checkName(LocalizedDigits.toAscii(name));
        return LocalizedDigits.resolve(root, name);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        return putSlices(name, List.of(content));
    }

    @Override
    public boolean putSlices(String name, List<Bytes> slices) throws IOException {
        ArchivePiece.checkName(name);
        Path target = path(name);
        DurableFiles.createDirectories(target.getParent());
        if (Files.exists(target)) {
            return false;
        }
        Path written = target.resolveSibling(UNFINISHED + UUID.randomUUID());
        // The directory is synced once, after the link.
        DurableFiles.replace(written, slices.stream().map(Bytes::buffer).toList());
        try {
            Files.createLink(target, written);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } finally {
            Files.deleteIfExists(written);
            DurableFiles.syncDirectory(target.getParent());
        }
    }

    @Override
    public Bytes get(String name) throws IOException {
        return Bytes.wrap(Files.readAllBytes(path(name)));
    }

    @Override
    public List<Bytes> getSlices(String name) throws IOException {
        List<Bytes> slices = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path(name))))) {
            for (long left = Files.size(path(name)); left > 0; ) {
                byte[] slice = new byte[left <= SMALL_BYTES ? (int) left : nextLength(in, left)];
                in.readFully(slice);
                slices.add(Bytes.wrap(slice));
                left -= slice.length;
            }
        }
        return slices;
    }

    /** Returns the length that the next record declares. If that is impossible, any length will do, because the decoder refuses it. */
    private static int nextLength(DataInputStream in, long leftBytes) throws IOException {
        in.mark(Integer.BYTES);
        int length = in.readInt();
        in.reset();
        return length < LogRecord.HEADER_BYTES || length > Math.min(leftBytes, LogRecord.MAX_BYTES)
                ? SMALL_BYTES
                : length;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        collect(root.toRealPath(), "", prefix, names);
        return names.stream().sorted().toList();
    }

    /** Looks only at what may have the prefix, and enters no directory that no object can be in, as {@code lost+found}. */
    private static void collect(Path directory, String above, String prefix, List<String> names) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                String name = above + LocalizedDigits.nameOf(child);
                if ((name.startsWith(prefix) || prefix.startsWith(name + "/"))
                        && !name.startsWith(above + UNFINISHED)) {
                    visit(child, name, prefix, names);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static void visit(Path path, String name, String prefix, List<String> names) throws IOException {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (found.isDirectory() && ArchivePiece.isName(name)) {
                collect(path, name + "/", prefix, names);
            } else if (name.startsWith(prefix) && Files.isRegularFile(path)) {
                names.add(name);
            }
        } catch (NoSuchFileException removed) {
            // by a writer, meanwhile
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path(name));
    }

    /** Removes the directories at and below a name that hold no object, with the files of writes that were cut short. Nothing may write there. */
    public void removeEmpty(String folder) throws IOException {
        try (Stream<Path> tree = Files.walk(path(folder))) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                        || path.getFileName().toString().startsWith(UNFINISHED)) {
                    removeUnlessFilled(path);
                }
            }
        } catch (NoSuchFileException e) {
            // Another caller has removed it.
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void removeUnlessFilled(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (DirectoryNotEmptyException e) {
            // It still holds objects.
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
