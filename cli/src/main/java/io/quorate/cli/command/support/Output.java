package io.quorate.cli.command.support;

import io.quorate.cli.text.TerminalText;
import io.quorate.cli.text.Utf8;
import io.quorate.statemachine.client.json.Json;
import io.quorate.wal.log.Bytes;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;

/** Option {@code --json} and the one way in which commands print results. A mixin. */
public final class Output {
    private static final ObjectMapper JSON =
            Json.mapper().disable(SerializationFeature.FAIL_ON_EMPTY_BEANS).build();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--json", description = "Print one JSON object on standard output, also for an error.")
    private boolean json;

    /** Whether the option was given to the command, or to one above it. */
    public boolean json() {
        for (CommandSpec above = spec.parent(); above != null; above = above.parent()) {
            OptionSpec option = above.findOption("--json");
            if (option != null && Boolean.TRUE.equals(option.getValue())) {
                return true;
            }
        }
        return json;
    }

    /** Prints the value as one line of JSON, or the text for people. */
    public void print(Object value, String text) {
        line(json() ? toJson(value) : text);
    }

    /** The same for what goes on whether anybody reads it or not. */
    public void tell(Object value, String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(TerminalText.lines(json() ? toJson(value) : text));
        out.flush();
    }

    /** Prints text or JSON, with control characters escaped. */
    public void line(String text) {
        line(spec, text);
    }

    /** The same for a command without this mixin. */
    public static void line(CommandSpec spec, String text) {
        spec.commandLine().getOut().println(TerminalText.lines(text));
        requireTaken(spec);
    }

    /** Prints a user's data and a line end: byte for byte to a pipe or a file, escaped to a terminal. */
    public void data(Bytes data) {
        if (isTerminal()) {
            line(TerminalText.lines(data));
            return;
        }
        PrintWriter out = spec.commandLine().getOut();
        Utf8.decode(data).ifPresentOrElse(out::print, () -> System.out.writeBytes(data.toArray()));
        out.println();
        requireTaken();
    }

    /**
     * Begins a result that is printed page by page.
     *
     * @param array name of the JSON field that holds the rows
     */
    public Listing listing(String array) {
        return new Listing(spec, json(), array);
    }

    /** Prints as {@link #line} does, without the line end. */
    static void part(CommandSpec spec, String text) {
        spec.commandLine().getOut().print(TerminalText.lines(text));
        requireTaken(spec);
    }

    /** Whether a terminal shows standard output. */
    public boolean isTerminal() {
        return spec.commandLine().getOut() instanceof StandardOutput out && out.isTerminal();
    }

    /**
     * All that was printed so far has left the process; streams for printing keep it to themselves when it has not.
     *
     * @throws CommandFailure if the disk is full, or whoever reads it has gone
     */
    public void requireTaken() {
        requireTaken(spec);
    }

    private static void requireTaken(CommandSpec spec) {
        if (spec.commandLine().getOut().checkError() || System.out.checkError()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "standard output cannot be written: its disk is full, or whoever reads it has gone;"
                            + " what the command did before stays done");
        }
    }

    /** Progress for a person who waits: on standard error, and not with {@code --json}. */
    public void progress(String text) {
        if (!json()) {
            note(text);
        }
    }

    /** What an operator must hear whatever the output looks like: on standard error. */
    public void note(String text) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(TerminalText.message(text));
        err.flush();
    }

    /** Prints warnings on standard error, and returns a result that has them under {@code warnings} if there are any. */
    public Map<String, Object> withWarnings(Map<String, ?> result, List<String> warnings) {
        Map<String, Object> all = new LinkedHashMap<>(result);
        if (!warnings.isEmpty()) {
            warnings.forEach(warning -> note("warning: " + warning));
            all.put("warnings", warnings);
        }
        return all;
    }

    public static String toJson(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot be written as JSON: " + value, e);
        }
    }
}
