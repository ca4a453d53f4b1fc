package io.quorate.statemachine.cluster.bootstrap;

import io.quorate.topology.ClusterId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file {@code BOOTSTRAP} in a data directory. Its one line is {@code 1 forming CLUSTER} or {@code 1 exists CLUSTER}. */
record BootstrapFile(ClusterId cluster, boolean exists) {

    static final String NAME = "BOOTSTRAP";
    private static final Pattern LINE =
            Pattern.compile("1 (forming|exists) ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\s*");

    static Optional<BootstrapFile> read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!line.matches()) {
            throw new IOException(
                    file + " is damaged or from a newer build; start this node without its bootstrap setting");
        }
        return Optional.of(
                new BootstrapFile(ClusterId.parse(line.group(2)), line.group(1).equals("exists")));
    }

    void write(Path directory) throws IOException {
        String line = "1 " + (exists ? "exists " : "forming ") + cluster + "\n";
        DurableFiles.writeAtomically(directory.resolve(NAME), Bytes.utf8(line).buffer());
    }
}
