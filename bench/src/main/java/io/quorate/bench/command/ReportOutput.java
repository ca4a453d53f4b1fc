package io.quorate.bench.command;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.text.TerminalText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints one result as text or JSON, and writes it to files as JSON and HTML. A mixin. */
public final class ReportOutput {
    private static final String STANDARD_OUTPUT = "-";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            arity = "0..1",
            fallbackValue = STANDARD_OUTPUT,
            converter = Converters.Destination.class,
            description = "Print one JSON object instead of the table, or write it to a file. Default: only the table.")
    private Path jsonFile;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            converter = Converters.OutputFile.class,
            description = "Write a page with charts to this file. Default: none is written.")
    private Path htmlFile;

    /** The files are written even if standard output fails, because a measurement takes long to repeat. */
    public void print(String text, String json, Supplier<String> html) throws IOException {
        boolean printsJson = printsJson();
        try {
            Output.line(spec, printsJson ? json : text);
        } finally {
            if (jsonFile != null && !printsJson) {
                Files.writeString(jsonFile, json + "\n");
            }
            if (htmlFile != null) {
                Files.writeString(htmlFile, html.get());
            }
        }
    }

    private boolean printsJson() {
        return jsonFile != null && jsonFile.toString().equals(STANDARD_OUTPUT);
    }

    Confirmation confirmation() {
        return Confirmation.of(printsJson());
    }

    public void progress(String line) {
        spec.commandLine().getErr().println(TerminalText.message(line));
        spec.commandLine().getErr().flush();
    }
}
