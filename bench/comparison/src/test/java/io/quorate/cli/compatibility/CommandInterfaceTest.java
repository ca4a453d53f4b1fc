package io.quorate.cli.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of {@code InterfaceTest} that needs every command, including the benchmarks. */
class CommandInterfaceTest {
    @TempDir
    private Path directory;

    @Test
    void commandsFlagsExitCodesVariablesAndConfigurationKeysStay() throws IOException {
        Baselines.assertNoBreak("commands.txt", DeclaredInterface.take(Path.of("..", "quorate"), directory));
    }

    @Test
    @Tag("release")
    void jsonFieldsOfBenchmarksAndDemonstrationsStay() throws IOException {
        Baselines.assertNoBreak("benchmarks.txt", ProcessScenario.take(directory));
    }
}
