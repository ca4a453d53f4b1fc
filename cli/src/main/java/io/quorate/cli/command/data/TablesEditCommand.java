package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.setting.SmallFile;
import io.quorate.tables.rows.RowEditor;
import io.quorate.tables.rows.Rows;
import io.quorate.wal.io.TextInput;
import io.quorate.wal.log.AppendOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.util.RawValue;

/** Changes one row through the log. */
abstract class TablesEditCommand extends TablesCommand.OnOneTable {
    @Spec
    private CommandSpec spec;

    String read(String option, Path file) {
        DataFiles.checkInput(spec, option, file);
        try (InputStream in = DataFiles.open(file)) {
            return TextInput.decode(SmallFile.bytes(in));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, option + " " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    ExitCode print(RowEditor.Edited edited) {
        AppendOutcome.Committed done = Outcomes.committed(edited.outcome());
        Map<String, Object> result = new LinkedHashMap<>();
        edited.row().ifPresent(row -> result.put("row", new RawValue(row)));
        result.put("lsn", done.lsn().value());
        result.put("missing", new TreeSet<>(done.missing()));
        output().print(result, edited.row().orElse("deleted 1 row"));
        if (done.missing().isEmpty()) {
            return ExitCode.OK;
        }
        output().progress("lsn " + done.lsn() + ", committed, but not yet on " + done.missing());
        return ExitCode.PARTLY;
    }

    /** Inserts or changes a row. */
    @Command(
            name = "put",
            description = "Inserts one row, or changes some fields of one, and prints it.",
            footer = "  quorate tables put shop orders '{\"cents\": 250}' --was order.json")
    static final class Put extends TablesEditCommand {
        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "JSON",
                description = "Its fields, unless --input is given.")
        private String fields;

        @Option(
                names = "--input",
                paramLabel = "FILE",
                converter = Converters.Input.class,
                description = "Read the JSON from this file; - is standard input. Default: none")
        private Path input;

        @Option(
                names = "--was",
                paramLabel = "FILE",
                converter = Converters.Input.class,
                description = "The row as 'tables get' has shown it. Default: the key must be absent")
        private Path was;

        private String json;
        private Optional<String> shown;

        @Override
        public Integer call() throws IOException {
            if (input != null && was != null && DataFiles.isStandard(input) && DataFiles.isStandard(was)) {
                throw new CommandFailure(ExitCode.USAGE, "--input and --was cannot share standard input");
            }
            shown = Optional.ofNullable(was).map(file -> read("--was", file));
            if ((fields == null) == (input == null)) {
                throw new CommandFailure(ExitCode.USAGE, "give either JSON or --input");
            }
            json = input == null ? Encoding.TEXT.argument("JSON", fields).utf8() : read("--input", input);
            return super.call();
        }

        @Override
        ExitCode run(Rows rows) {
            RowEditor editor = rows.editor(table());
            return print(shown.map(row -> editor.update(row, json)).orElseGet(() -> editor.insert(json)));
        }
    }

    /** Deletes a row. */
    @Command(
            name = "delete",
            description = "Deletes one row, and cancels its timer.",
            footer = "  quorate tables delete shop orders --was order.json")
    static final class Delete extends TablesEditCommand {
        @Option(
                names = "--was",
                paramLabel = "FILE",
                required = true,
                converter = Converters.Input.class,
                description = "The row as 'tables get' has shown it; - is standard input.")
        private Path was;

        private String shown;

        @Override
        public Integer call() throws IOException {
            shown = read("--was", was);
            return super.call();
        }

        @Override
        ExitCode run(Rows rows) {
            return print(rows.editor(table()).delete(shown));
        }
    }
}
