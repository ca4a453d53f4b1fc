package io.quorate.failover.operations.rejoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.failover.operations.rejoin.RejoinException.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejoinFileTest {
    @TempDir
    private Path directory;

    private long save(RejoinFile.Content content) {
        return new RejoinFile(directory.resolve("saved")).save(content, false);
    }

    private long save(String text) {
        return save(out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void anExistingFileIsAcceptedOnlyWithTheSameContent() {
        assertThat(save("1\n2\n")).isEqualTo(2);
        assertThat(save("1\n2\n")).isEqualTo(2);
        assertThatExceptionOfType(RejoinException.class)
                .isThrownBy(() -> save("1\n2\n3\n"))
                .returns(Reason.FILE_EXISTS, RejoinException::reason);
        assertThat(directory.resolve("saved")).hasContent("1\n2\n");
        assertThat(directory.toFile().list()).containsExactly("saved");
    }

    @Test
    void aFailedWriteLeavesNoFile() {
        assertThatExceptionOfType(RejoinException.class)
                .isThrownBy(() -> save(out -> {
                    out.write(new byte[100_000]);
                    throw new IOException("no space left");
                }))
                .withMessageContaining("no space left")
                .returns(Reason.NOT_SAVED, RejoinException::reason);
        assertThat(directory).isEmptyDirectory();
    }
}
