package io.quorate.cli.contract;

import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The clusters that the clauses for one kind of copy share. Each has one node, and starts when it is first needed. */
final class Sites implements AutoCloseable {
    private final Path directory;
    private final Map<String, LocalCluster> started = new HashMap<>();
    private int names;

    Sites(Path directory) throws IOException {
        this.directory = directory;
        Files.createDirectory(directory.resolve("places"));
    }

    /** The cluster of the sources. */
    LocalCluster home() {
        return site("home");
    }

    /** The cluster that copies are kept in, or restored to. */
    LocalCluster away() {
        return site("away");
    }

    /** A second cluster with the same settings as the first. */
    LocalCluster staging() {
        return site("staging");
    }

    private LocalCluster site(String name) {
        return started.computeIfAbsent(name, absent -> {
            String settings = "drain: 1ms\nbackupPlaces: [" + directory.resolve("places") + "]";
            try {
                return LocalCluster.daemons(directory.resolve(name), settings).init(1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    String newName() {
        return "s" + ++names;
    }

    Path newPlace() {
        return directory.resolve("places").resolve(newName());
    }

    @Override
    public void close() throws IOException {
        for (LocalCluster site : started.values()) {
            site.close();
        }
    }
}
