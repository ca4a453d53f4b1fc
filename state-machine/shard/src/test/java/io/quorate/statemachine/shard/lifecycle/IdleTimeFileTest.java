package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.shard.peer.IdleReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleTimeFileTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final IdleReading READING = new IdleReading(3, 4, 5);

    @TempDir
    Path directory;

    private Path written() {
        Path path = directory.resolve("IDLE");
        IdleTimeFile file = new IdleTimeFile(path);
        file.update(Map.of(GROUP, READING));
        file.close();
        return path;
    }

    @Test
    void theFormatStaysAsItWasWritten() throws IOException {
        Path path = written();

        assertThat(HexFormat.of().formatHex(Files.readAllBytes(path)))
                .matches("0000002d010{15}10{15}20{15}30{15}40{15}5.{8}");
        assertThat(new IdleTimeFile(path).find(GROUP)).contains(READING);
    }

    @Test
    void aDamagedOrShortFileGivesNoReading() throws IOException {
        Path path = written();
        byte[] intact = Files.readAllBytes(path);
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= (byte) 0x80;
            assertThat(new IdleTimeFile(Files.write(path, flipped)).find(GROUP)).isEmpty();
            assertThat(new IdleTimeFile(Files.write(path, Arrays.copyOf(intact, at))).find(GROUP))
                    .isEmpty();
        }
    }
}
