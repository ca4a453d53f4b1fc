package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationMirrorTest {
    private static final byte[] CONTENT = "what Ratis wrote".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path current;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        ConfigurationMirror.write(current, ByteBuffer.wrap(CONTENT), directory -> {});
        file = current.resolve(ConfigurationMirror.FILE_NAME);
    }

    @Test
    void whatWasWrittenIsRead() throws Exception {
        assertThat(ConfigurationMirror.read(current)).contains(ByteBuffer.wrap(CONTENT));
        Files.delete(file);
        assertThat(ConfigurationMirror.read(current)).isEmpty();
    }

    @Test
    void aFileThatWasCutOrContinuedIsRefusedByName() throws Exception {
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length <= whole.length + 8; length++) {
            if (length != whole.length) {
                assertThatRefused(Arrays.copyOf(whole, length));
            }
        }
    }

    @Test
    void anyOtherBytesAreRefusedByName() throws Exception {
        Random random = new Random(7);
        byte[] whole = Files.readAllBytes(file);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = new byte[random.nextInt(64)];
            random.nextBytes(bytes);
            int genuine =
                    Math.min(bytes.length, random.nextInt(12)); // so that the checks behind the header are reached, too
            System.arraycopy(whole, 0, bytes, 0, genuine);
            assertThatRefused(bytes);
        }
    }

    private void assertThatRefused(byte[] bytes) throws IOException {
        Files.write(file, bytes);
        assertThatThrownBy(() -> ConfigurationMirror.read(current))
                .as("%s", Arrays.toString(bytes))
                .isInstanceOf(CorruptFormatException.class)
                .hasMessageContaining(file.toString());
    }
}
