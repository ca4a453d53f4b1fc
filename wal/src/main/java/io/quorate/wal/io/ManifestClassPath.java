package io.quorate.wal.io;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Reads the {@code Class-Path} attribute of a jar, whose entries a class loader searches right after that jar. */
public final class ManifestClassPath {
    private ManifestClassPath() {}

    /**
     * Returns the local files and directories that the jar names, which need not exist.
     *
     * @param location the path against which relative entries are resolved
     */
    public static List<Path> of(JarFile jar, Path location) throws IOException {
        Manifest manifest = jar.getManifest();
        String entries = manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
        if (entries == null || entries.isBlank()) {
            return List.of();
        }
        URI base = location.toUri();
        return Arrays.stream(entries.strip().split("\\s+"))
                .flatMap(entry -> resolve(base, entry).stream())
                .toList();
    }

    private static Optional<Path> resolve(URI base, String entry) {
        try {
            URI resolved = base.resolve(parse(entry));
            return "file".equalsIgnoreCase(resolved.getScheme()) ? Optional.of(Path.of(resolved)) : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException notAFile) {
            return Optional.empty();
        }
    }

    /** Class loaders also accept characters that a URI would have to escape. */
    private static URI parse(String entry) throws URISyntaxException {
        try {
            return new URI(entry);
        } catch (URISyntaxException unescaped) {
            return new URI(null, null, entry, null);
        }
    }
}
