package io.quorate.statemachine.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PurgedSegmentsTest {
    @TempDir
    Path group;

    private PurgedSegments segments;

    @BeforeEach
    void writeSegments() throws IOException {
        Files.createDirectory(group.resolve("current"));
        for (String name : List.of("log_0-9", "log_10-19", "log_inprogress_20", "raft-meta")) {
            Files.writeString(group.resolve("current").resolve(name), name);
        }
        segments = new PurgedSegments(group);
    }

    private List<String> namesIn(String directory) throws IOException {
        try (Stream<Path> files = Files.list(group.resolve(directory))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void aPurgedSegmentKeepsItsSpaceUntilItIsFreed() throws Exception {
        segments.hold();
        assertThat(namesIn("purged")).containsExactly("log_0-9", "log_10-19");
        Files.delete(group.resolve("current/log_0-9")); // as Ratis does
        assertThat(group.resolve("purged/log_0-9")).hasContent("log_0-9");
        segments.free();
        assertThat(namesIn("purged")).isEmpty();
    }

    @Test
    void aSegmentThatWasNotPurgedStays() throws Exception {
        segments.hold();
        segments.hold(); // another checkpoint, before the first was done
        segments.free();
        assertThat(namesIn("current")).containsExactly("log_0-9", "log_10-19", "log_inprogress_20", "raft-meta");
        assertThat(group.resolve("current/log_10-19")).hasContent("log_10-19");
    }

    @Test
    void aGroupThatWasRemovedDoesNotComeBack() {
        new PurgedSegments(group.resolve("removed")).hold();
        assertThat(group.resolve("removed")).doesNotExist();
    }

    @Test
    void thereIsNothingToFreeWhereNothingWasHeld() throws Exception {
        segments.free();
        assertThat(group.resolve("purged")).doesNotExist();
    }
}
