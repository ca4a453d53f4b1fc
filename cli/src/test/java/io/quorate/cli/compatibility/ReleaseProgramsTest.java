package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles a program against each release, and requires the same results from its class files on that release and on this build. */
@Tag("release")
class ReleaseProgramsTest {
    /** Results that a later release changed. Each needs a note in docs/upgrading.md. */
    private static final Map<String, String> DOCUMENTED_CHANGES = Map.of(
            "jobs subscription: [['b a', 'pop c refuse', 'nothing', 'd y copy']]",
            "jobs subscription: [['b a', 'nothing', 'd y copy']]");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** Every release has a snapshot of its commands, so a release without a program fails. */
    static Stream<String> releases() throws IOException {
        return Baselines.named("commands.txt").stream()
                .map(file -> file.getParent().getFileName().toString());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aProgramOfAReleaseHasTheSameResultsOnThisBuild(String commit) throws Exception {
        Build release = Build.release(commit, directory);
        UserProgram program = UserProgram.compile(commit, release.classPath(), directory);
        List<String> expected = program.run(release.classPath()).stream()
                .map(result -> DOCUMENTED_CHANGES.getOrDefault(result, result))
                .toList();

        assertThat(program.run(Build.current().classPath())).isNotEmpty().containsExactlyElementsOf(expected);
    }
}
