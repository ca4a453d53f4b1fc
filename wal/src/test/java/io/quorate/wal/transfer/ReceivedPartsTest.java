package io.quorate.wal.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.transfer.CheckpointOffer.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the names of the parts, so that a transfer continues after an upgrade. */
class ReceivedPartsTest {
    @Test
    void aPartOfRelease06IsKeptUnderItsName(@TempDir Path directory) throws IOException {
        Path left = directory.resolve("3145728.0cc175b9-c0f1-36a8-b1c3-99e269772661");
        Files.writeString(left, "begun");
        ReceivedParts parts = new ReceivedParts(directory);
        Part part = new Part("a", 3 << 20);

        assertThat(parts.keepFor(List.of(part))).isEqualTo(5);
        assertThat(parts.placeOf(part)).isEqualTo(left).hasContent("begun");
    }
}
