package io.quorate.cli.command.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.TypeConversionException;

/** Pipes and {@code -}. */
class DataFilesTest {
    @TempDir
    private Path directory;

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void anExportGoesThroughANamedPipeToAnInput() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        byte[] data = "a row\n".repeat(100_000).getBytes(StandardCharsets.UTF_8);
        Path target = new Converters.Destination().convert(pipe.toString());
        DataFiles.checkExport(new Output(), target);
        FutureTask<Long> export = new FutureTask<>(() -> DataFiles.export(new Output(), target, out -> {
            out.write(data);
            return 7;
        }));
        new Thread(export).start();
        try (InputStream in = DataFiles.open(pipe)) {
            assertThat(in.readAllBytes()).isEqualTo(data);
        }
        assertThat(export.get()).isEqualTo(7);
    }

    @Test
    void aCommandThatNeedsAFileCreatesNoneNamedDash() {
        assertThatThrownBy(() -> new Converters.OutputFile().convert("-")).isInstanceOf(TypeConversionException.class);
        assertThat(new Converters.OutputFile().convert("./-")).hasFileName("-");
    }
}
