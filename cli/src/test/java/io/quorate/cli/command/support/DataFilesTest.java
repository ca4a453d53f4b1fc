package io.quorate.cli.command.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.TypeConversionException;

/** Pipes, {@code -} and compressed files. */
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
        try (InputStream in = DataFiles.openUncompressed(pipe)) {
            assertThat(in.readAllBytes()).isEqualTo(data);
        }
        assertThat(export.get()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "1f8b0800, gzip",
        "28b52ffd04, zstd",
        "fd377a585a0000, xz",
        "425a6839314159265359, bzip2",
        "504b030414, zip"
    })
    void compressedInputIsRefusedByName(String start, String format) throws IOException {
        Path file = Files.write(directory.resolve("rows"), HexFormat.of().parseHex(start));
        assertThatThrownBy(() -> DataFiles.openUncompressed(file))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("it is compressed with " + format);
    }

    @Test
    void textThatBeginsLikeAnArchiveIsReadWithoutWaitingForMore() throws IOException {
        InputStream paused = new InputStream() {
            @Override
            public int read() {
                throw new AssertionError("it has waited for the second line");
            }
        };
        InputStream before = System.in;
        System.setIn(
                new SequenceInputStream(new ByteArrayInputStream("BZh9\n".getBytes(StandardCharsets.UTF_8)), paused));
        try {
            assertThat(DataFiles.openUncompressed(Path.of("-")).readNBytes(5))
                    .asString()
                    .isEqualTo("BZh9\n");
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void aCommandThatNeedsAFileCreatesNoneNamedDash() {
        assertThatThrownBy(() -> new Converters.OutputFile().convert("-")).isInstanceOf(TypeConversionException.class);
        assertThat(new Converters.OutputFile().convert("./-")).hasFileName("-");
    }
}
