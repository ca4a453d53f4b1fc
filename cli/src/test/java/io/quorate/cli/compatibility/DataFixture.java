package io.quorate.cli.compatibility;

import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The unpacked data of an earlier build, with nodes of this build running on it.
 *
 * <p>The data holds the path of its archives and the addresses of its nodes, so both are fixed: {@link #ROOT}, and ports from 7431 on.
 * Other tests get ports from 10000 on, and so does the kernel's choice for outgoing connections. To keep two builds on one machine
 * apart, the fixture holds {@link #LOCK_PORT} while it is open; unlike a lock file, a port leaves nothing when its process is killed.
 */
final class DataFixture implements AutoCloseable {
    static final Path ROOT = Path.of("/tmp/quorate-fixture");

    private static final int LOCK_PORT = 7430;

    private final ServerSocket lock;
    private final LocalCluster nodes = LocalCluster.ofFiles(ROOT);
    private final List<String> names = new ArrayList<>();

    /** Waits until no other process has a fixture open. */
    DataFixture() {
        lock = await("port " + LOCK_PORT + " is free")
                .atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .ignoreException(BindException.class)
                .until(() -> new ServerSocket(LOCK_PORT, 1, InetAddress.getLoopbackAddress()), Objects::nonNull);
    }

    /** Unpacks the data, and starts a node on each data directory in it. */
    void start(Path zip) throws IOException {
        unpack(zip);
        restart();
    }

    void unpack(Path zip) throws IOException {
        deleteRoot();
        Files.createDirectory(ROOT);
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = ROOT.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(in, file);
                }
                if (file.endsWith("PLACE")) {
                    markAsOriginal(file);
                    names.add(file.getParent().getFileName().toString());
                }
            }
        }
    }

    void allowArchives() throws IOException {
        for (String name : names) {
            Files.writeString(
                    ROOT.resolve(name + ".yaml"), "\narchivePlaces: [" + ROOT + "]\n", StandardOpenOption.APPEND);
        }
    }

    /** Stops the nodes that run, and starts all. */
    void restart() throws IOException {
        stop();
        nodes.startAll(names);
    }

    void stop() throws IOException {
        nodes.stopAll();
    }

    /** A node refuses a copied directory, which it recognises by the inode number in the first line of this file. */
    private static void markAsOriginal(Path place) throws IOException {
        String inode = Files.getAttribute(place, "unix:ino").toString();
        Files.writeString(place, Files.readString(place).replaceFirst("^\\d+", inode));
    }

    private static void deleteRoot() throws IOException {
        if (Files.exists(ROOT, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.walk(ROOT)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            nodes.close();
            deleteRoot();
        }
    }
}
