package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compiles programs against the API baseline, so that they use only what the last release's manual shows. Their class files must have
 * the same results on that release and on this build.
 */
@Tag("release")
class ReleaseProgramsTest {
    private static final String API = "../tests/src/test/api/" + Baselines.RELEASE + ".jar";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"tables", "upgrade", "store", "own-state", "gossip"})
    void aProgramOfTheLastReleaseHasTheSameResultsOnThisBuild(String name) throws Exception {
        UserProgram program = UserProgram.compile(Baselines.RELEASE + "/" + name, API, directory);
        List<String> expected = program.run(Build.release(directory).classPath());

        assertThat(program.run(Build.current().classPath())).isNotEmpty().containsExactlyElementsOf(expected);
    }
}
