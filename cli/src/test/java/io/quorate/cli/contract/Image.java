package io.quorate.cli.contract;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/** An earlier state of some storage, to which an operator can go back once. */
@FunctionalInterface
interface Image {
    void putBack() throws IOException;

    static Image ofDirectory(Path directory) throws IOException {
        Path image = directory.resolveSibling(directory.getFileName() + ".image");
        Files.createDirectories(image);
        for (Path file : filesIn(directory)) {
            Path copy = image.resolve(directory.relativize(file));
            Files.createDirectories(copy.getParent());
            try {
                Files.copy(file, copy);
            } catch (NoSuchFileException deletedMeanwhile) {
                // The image is of a moment after that deletion.
            }
        }
        return () -> {
            Path lost = Files.move(directory, directory.resolveSibling(directory.getFileName() + ".lost"));
            Files.move(image, directory);
            DurableFiles.deleteTree(lost);
        };
    }

    /** Copies the disk of a cluster's first node, which is stopped meanwhile. */
    static Image ofNode(LocalCluster site) throws IOException {
        site.stop(1);
        Image disk = ofDirectory(site.data(1));
        site.start(1);
        return () -> {
            site.stop(1);
            disk.putBack();
            Files.delete(site.data(1).resolve("PLACE")); // An operator does this to start a node on a copy.
            site.start(1);
        };
    }

    /** Lists the files below a directory that a node may be changing. */
    static List<Path> filesIn(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return files;
    }
}
