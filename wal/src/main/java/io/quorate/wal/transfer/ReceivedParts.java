package io.quorate.wal.transfer;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.transfer.CheckpointOffer.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that one group has received so far, each named {@code SIZE.HASH} by its full size and a hash of its path. Nothing here is
 * trusted: a name only says what to compare a file with. One thread at a time uses the directory.
 */
record ReceivedParts(Path directory) {
    Path placeOf(Part part) {
        UUID hash = UUID.nameUUIDFromBytes(part.name().getBytes(StandardCharsets.UTF_8));
        return directory.resolve(part.sizeBytes() + "." + hash);
    }

    /**
     * Keeps the files that may be of use for a checkpoint, and deletes the others. A file under another path is of use if its size fits,
     * because the files of an own state are numbered again in each checkpoint.
     *
     * @return the bytes that were kept
     */
    long keepFor(List<Part> files) throws IOException {
        Files.createDirectories(directory);
        Set<Path> wanted = files.stream().map(this::placeOf).collect(Collectors.toSet());
        Map<String, Deque<Path>> spare = new HashMap<>();
        for (Path file : filesIn(directory)) {
            if (!wanted.contains(file)) {
                String size = file.getFileName().toString().split("\\.", -1)[0];
                spare.computeIfAbsent(size, first -> new ArrayDeque<>()).add(file);
            }
        }
        long keptBytes = 0;
        for (Part part : files) {
            Path place = placeOf(part);
            Deque<Path> ofSize = spare.get(Long.toString(part.sizeBytes()));
            if (ofSize != null && !ofSize.isEmpty() && Files.notExists(place)) {
                Files.move(ofSize.remove(), place);
            }
            keptBytes += place.toFile().length();
        }
        for (Deque<Path> unused : spare.values()) {
            for (Path file : unused) {
                Files.delete(file);
            }
        }
        return keptBytes;
    }

    /** Moves the complete files to their paths in a new directory, and makes that durable. */
    void assemble(List<Part> files, Path checkpoint) throws IOException {
        Files.createDirectories(checkpoint);
        for (Part part : files) {
            Path file = checkpoint.resolve(part.name());
            Files.createDirectories(file.getParent());
            Files.move(placeOf(part), file);
        }
        DurableFiles.syncTree(checkpoint);
        delete();
    }

    /** Undoes {@link #assemble}, however far that came. */
    void takeBack(Path checkpoint) throws IOException {
        try {
            Files.createDirectories(directory);
            for (Path file : filesIn(checkpoint)) {
                Part part = new Part(checkpoint.relativize(file).toString().replace('\\', '/'), Files.size(file));
                Files.move(file, placeOf(part), StandardCopyOption.REPLACE_EXISTING);
            }
        } finally {
            DurableFiles.deleteTree(checkpoint);
        }
    }

    void delete() throws IOException {
        DurableFiles.deleteTree(directory);
    }

    static List<Path> filesIn(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.filter(Files::isRegularFile).sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
