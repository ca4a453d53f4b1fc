package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildWatchTest {
    private static long offers(BuildWatch watch) {
        return IntStream.range(0, 20).filter(poll -> watch.poll()).count();
    }

    @Test
    void aBuildIsOfferedOnceAfterItsFilesHaveStoppedChanging(@TempDir Path directory) throws IOException {
        Path jar = Files.writeString(directory.resolve("shop.jar"), "first");
        BuildWatch watch = new BuildWatch(new BuildFiles(List.of(jar)));
        assertThat(offers(watch)).isZero();

        Files.delete(jar);
        assertThat(offers(watch)).isZero();
        for (int size = 0; size < 20; size++) {
            Files.write(jar, new byte[size]);
            assertThat(watch.poll()).isFalse();
        }
        assertThat(offers(watch)).isOne();
    }
}
