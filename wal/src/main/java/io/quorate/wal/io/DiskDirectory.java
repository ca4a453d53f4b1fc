package io.quorate.wal.io;

import io.quorate.wal.io.DurabilityException.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A directory of the file system. */
record DiskDirectory(Path path, LongConsumer synced) implements Directory {
    @Override
    public Path pathOf(String name) {
        return LocalizedDigits.resolve(path, name);
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(Files::isRegularFile)
                    .map(LocalizedDigits::nameOf)
                    .sorted()
                    .toList();
        }
    }

    @Override
    public BlockFile create(String name) throws IOException {
        try {
            Files.createFile(pathOf(name));
        } catch (IOException e) {
            throw new DurabilityException(Step.WRITE, pathOf(name), e);
        }
        return open(name);
    }

    @Override
    public BlockFile open(String name) throws IOException {
        return new DiskFile(pathOf(name), synced);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        try {
            Files.move(pathOf(from), pathOf(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new DurabilityException(Step.MOVE, pathOf(from), e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Files.delete(pathOf(name));
        } catch (IOException e) {
            throw new DurabilityException(Step.DELETE, pathOf(name), e);
        }
    }

    @Override
    public void sync() throws DurabilityException {
        DurableFiles.syncDirectory(path);
    }
}
