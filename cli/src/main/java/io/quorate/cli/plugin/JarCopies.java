package io.quorate.cli.plugin;

import io.quorate.wal.io.ManifestClassPath;
import io.quorate.wal.io.TemporaryDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.zip.ZipException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Private copies of the jars of one source, and of the jars that their manifests name. A class is loaded at its first use, so a loader of
 * the user's own files would mix two builds after a deployment has overwritten them.
 *
 * <p>The copies are in a {@link TemporaryDirectory}, so the next start deletes those of a process that was killed. Each has its original's
 * whole path below that directory, which keeps the relative paths in manifests valid.
 */
final class JarCopies implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(JarCopies.class);

    private final TemporaryDirectory directory;
    private final Path root;
    private final Set<Path> seen = new HashSet<>();
    private final List<URL> urls = new ArrayList<>();
    private final List<JarFile> opened = new ArrayList<>();

    private JarCopies(TemporaryDirectory directory) {
        this.directory = directory;
        this.root = directory.path().toAbsolutePath().normalize().resolve("jars");
    }

    /** @throws ApplicationJarException if a jar is unusable, or cannot be copied */
    static JarCopies of(List<Path> jars) throws IOException {
        JarCopies copies = new JarCopies(TemporaryDirectory.create());
        try {
            for (Path jar : jars) {
                JarFiles.check(jar, copies.copy(jar));
            }
            for (Path jar : jars) {
                copies.add(jar);
            }
            return copies;
        } catch (IOException | RuntimeException e) {
            copies.close();
            throw e;
        }
    }

    /** Returns what a class loader must search, in the order in which it would search the originals. */
    URL[] urls() {
        return urls.toArray(URL[]::new);
    }

    /** Returns the URL of a resource as if it were in the user's jar. */
    String original(URL resource) {
        return resource.toString().replace(root.toUri().getRawPath(), "/");
    }

    private Path copy(Path jar) throws ApplicationJarException {
        Path absolute = jar.toAbsolutePath().normalize();
        Path copy = root.resolve(absolute.getRoot().relativize(absolute));
        try {
            if (Files.notExists(copy)) {
                Files.createDirectories(copy.getParent());
                Files.copy(jar, copy);
            }
            return copy;
        } catch (IOException e) {
            throw new ApplicationJarException(
                    jar,
                    "cannot be copied to " + directory.path()
                            + "; make room there, or name another directory with -Djava.io.tmpdir: " + e,
                    e);
        }
    }

    /** Like a class loader, this passes over an entry of a manifest that is no readable jar. A directory is searched in place. */
    private void add(Path entry) throws IOException {
        Path absolute = entry.toAbsolutePath().normalize();
        if (!seen.add(absolute)) {
            return;
        }
        if (Files.isDirectory(entry)) {
            urls.add(entry.toUri().toURL());
        } else if (Files.isRegularFile(entry) && Files.isReadable(entry)) {
            try {
                for (Path named : ManifestClassPath.of(open(copy(entry)), absolute)) {
                    add(named);
                }
            } catch (ZipException e) {
                log.warn("{} is named in a manifest, but is damaged or is not a jar: {}", entry, e.getMessage());
            }
        }
    }

    /** Keeps the jar in the JDK's cache of open jars, so that its resources stay readable if a cleaner deletes old temporary files. */
    private JarFile open(Path copy) throws IOException {
        URL url = copy.toUri().toURL();
        URL content =
                URI.create("jar:" + url.toString().replace("!", "%21") + "!/").toURL();
        JarFile jar = ((JarURLConnection) content.openConnection()).getJarFile();
        opened.add(jar);
        urls.add(url);
        return jar;
    }

    /** Deletes the copies. */
    @Override
    public void close() {
        for (JarFile jar : opened) {
            try {
                jar.close();
            } catch (IOException e) {
                log.debug("cannot close {}", jar.getName(), e);
            }
        }
        directory.close();
    }
}
