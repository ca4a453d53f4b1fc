package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Creates a set of files, or none of them. It never overwrites, and a secret has mode 0600 from the moment it exists. */
final class CredentialFiles {
    private record Entry(Path file, String text, String permissions) {}

    private final List<Entry> entries = new ArrayList<>();

    void add(Path file, String text) {
        entries.add(new Entry(file, text, "rw-r--r--"));
    }

    void addSecret(Path file, String text) {
        entries.add(new Entry(file, text, "rw-------"));
    }

    /** Returns the files that it created. */
    List<Path> write() throws IOException {
        for (Entry entry : entries) {
            if (Files.exists(entry.file(), LinkOption.NOFOLLOW_LINKS)) {
                throw new CommandFailure(ExitCode.REFUSED, entry.file() + " exists already; nothing was written");
            }
        }
        List<Path> created = new ArrayList<>();
        try {
            for (Entry entry : entries) {
                try (OutputStream out = create(entry)) {
                    created.add(entry.file());
                    out.write(entry.text().getBytes(StandardCharsets.UTF_8));
                }
            }
            return created;
        } catch (IOException e) {
            for (Path file : created) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
    }

    private static OutputStream create(Entry entry) throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(
                entry.file(),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(entry.permissions()))));
    }
}
