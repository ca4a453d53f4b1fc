package io.quorate.statemachine.shard.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.replica.LogRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppliedMarkTest {
    private static final LogRun RUN = new LogRun(1, 2, 3, 4, 5, 6);

    private final byte[] versionOne =
            HexFormat.of().parseHex("514150310000001b057611ff020400000000000000030800000000000000050000000000000006");

    @TempDir
    private Path directory;

    @Test
    void versionOneIsWrittenAndRead() {
        AppliedMark mark = new AppliedMark(directory.resolve("mark"));
        mark.write(RUN);
        mark.release();

        assertThat(directory.resolve("mark")).hasBinaryContent(versionOne);
        assertThat(mark.read()).contains(RUN);
    }

    @Test
    void aTornOrDamagedMarkCountsAsNone() throws IOException {
        for (int i = 0; i < versionOne.length; i++) {
            byte[] damaged = versionOne.clone();
            damaged[i] ^= 1;
            for (byte[] bytes : List.of(damaged, Arrays.copyOf(versionOne, i))) {
                assertThat(new AppliedMark(Files.write(directory.resolve("mark"), bytes)).read())
                        .isEmpty();
            }
        }
    }

    @Test
    void aBusyMarkLagsByAFewUpdatesUntilItIsReleased() {
        AppliedMark mark = new AppliedMark(directory.resolve("mark"));
        for (long last = 1; last <= 150; last++) {
            mark.write(new LogRun(1, 1, 0, last, 0, 0));
            assertThat(mark.read().orElseThrow().last()).isBetween(last <= 100 ? last : last - 15, last);
        }
        mark.release();

        assertThat(mark.read().orElseThrow().last()).isEqualTo(150);
    }
}
