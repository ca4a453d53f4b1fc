package io.quorate.cli.command.support;

import io.quorate.wal.io.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** The files from which commands read data, and to which they export it. As in a shell, each may be a pipe, or {@code -} for a standard stream. */
public final class DataFiles {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1");

    /** Writes an export, and returns the number of its items. */
    public interface Export {
        long writeTo(OutputStream out) throws IOException;
    }

    /** Writes the files of an export. */
    public interface DirectoryExport {
        void writeTo(Path directory) throws IOException;
    }

    private DataFiles() {}

    public static boolean isStandard(Path file) {
        return file.toString().equals("-");
    }

    /** Returns true for what has no size, and can be read or written only once. */
    public static boolean isStream(Path file) {
        return isStandard(file) || Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /** Refuses a file that cannot be read. */
    public static void checkInput(CommandSpec spec, String option, Path file) {
        if (!isStandard(file)) {
            Converters.readable(spec, option, file);
        }
    }

    public static BufferedInputStream open(Path file) throws IOException {
        // The stream of Files.newInputStream seeks when it is buffered, which a pipe refuses.
        return new BufferedInputStream(isStandard(file) ? System.in : new FileInputStream(file.toFile()), BUFFER_BYTES);
    }

    /** Refuses a {@code --save} that an export would replace, or whose data would be mixed with other output. */
    public static void checkExport(Output output, Path file) {
        if (STANDARD_OUTPUT.contains(file.toString())) {
            if (output.json()) {
                throw new CommandFailure(ExitCode.USAGE, "--save " + file + " and --json cannot share standard output");
            } else if (output.isTerminal() && System.console() != null) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--save " + file + ": standard output is a terminal; redirect it");
            }
        } else if (Files.isRegularFile(file)) {
            throw new CommandFailure(
                    ExitCode.REFUSED, "--save: " + file + " exists; an export does not replace an earlier one");
        }
    }

    /** Saves an export. A file appears only once it is complete and durable; of a stream, only the exit code says that. */
    public static long export(Output output, Path file, Export export) throws IOException {
        if (STANDARD_OUTPUT.contains(file.toString())) {
            return write(standardOutput(output), export);
        } else if (isStream(file)) {
            return write(Files.newOutputStream(file, StandardOpenOption.WRITE), export);
        }
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "export", ".partial");
        try {
            long count = write(Files.newOutputStream(partial), export);
            DurableFiles.syncFile(partial);
            DurableFiles.move(partial, file.toAbsolutePath());
            return count;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Refuses a {@code --save} that cannot become a new directory. */
    public static void checkExportDirectory(Path directory) {
        if (isStream(directory)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--save " + directory + ": several tables need a new directory, and not a stream");
        } else if (Files.exists(directory)) {
            throw new CommandFailure(
                    ExitCode.REFUSED, "--save: " + directory + " exists; an export does not replace an earlier one");
        }
    }

    /** Saves an export of several files. The directory appears only once all are complete and durable. */
    public static void exportDirectory(Path directory, DirectoryExport export) throws IOException {
        Path partial = Files.createTempDirectory(directory.toAbsolutePath().getParent(), "export.partial");
        try {
            export.writeTo(partial);
            DurableFiles.move(partial, directory.toAbsolutePath());
        } finally {
            DurableFiles.deleteTree(partial);
        }
    }

    /** Prints the result of an export, on standard error if the data has taken standard output. */
    public static void printSaved(Output output, Path file, Object result, String amount) {
        if (STANDARD_OUTPUT.contains(file.toString())) {
            output.note("saved " + amount + " to standard output");
        } else {
            output.print(result, "saved " + amount + " to " + file);
        }
    }

    private static long write(OutputStream target, Export export) throws IOException {
        try (OutputStream out = new BufferedOutputStream(target, BUFFER_BYTES)) {
            return export.writeTo(out);
        }
    }

    /** Fails when its reader has gone, which {@code System.out} alone would not, and stays open. */
    private static OutputStream standardOutput(Output output) {
        return new FilterOutputStream(System.out) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                output.requireTaken();
            }

            @Override
            public void close() {
                output.requireTaken();
            }
        };
    }
}
