package io.quorate.statemachine.store.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopiedDirectoryTest {
    private final Random random = new Random(42);

    @TempDir
    private Path temp;

    private NodeDirectory open(String name) {
        return NodeDirectory.open(temp.resolve(name), new NodeId("n1"), random);
    }

    /** Copies as {@code cp -r} does, which writes into the files that exist. It leaves the lock alone, since a read would free that. */
    private void copy(String from, String to) throws IOException {
        try (Stream<Path> tree = Files.walk(temp.resolve(from))) {
            for (Path path : tree.filter(file -> !file.endsWith("LOCK")).toList()) {
                Path copy = temp.resolve(to).resolve(temp.resolve(from).relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else {
                    Files.write(copy, Files.readAllBytes(path));
                }
            }
        }
    }

    private void assertRefused(String name) {
        assertThatThrownBy(() -> open(name).close())
                .isInstanceOfSatisfying(
                        DataDirectoryException.class,
                        e -> assertThat(e.problem()).isEqualTo(DataDirectoryException.Problem.COPIED));
    }

    @Test
    void aCopyOfARunningNodeIsRefusedIfItIsWrittenBackAfterTheStop() throws IOException {
        NodeDirectory running = open("d");
        copy("d", "backup");
        running.close();

        copy("backup", "d");

        assertRefused("d");
    }

    @Test
    void aCopyThatIsWrittenBackAfterARenewalStaysRefused() throws IOException {
        try (NodeDirectory running = open("d")) {
            copy("d", "backup");
            running.outdateCopies();

            copy("backup", "d");
            running.outdateCopies();
        }

        assertRefused("d");
    }

    @Test
    void aRenewalThatFailsLeavesTheOriginalUsable() throws IOException {
        String before;
        try (NodeDirectory running = open("d")) {
            before = Files.readString(temp.resolve("d/PLACE"));
            Files.createDirectories(temp.resolve("d/PLACE.tmp/in the way"));

            running.outdateCopies();
        }

        open("d").close();
        assertThat(temp.resolve("d/PLACE")).hasContent(before);
    }
}
