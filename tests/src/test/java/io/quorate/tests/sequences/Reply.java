package io.quorate.tests.sequences;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.client.json.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A command's exit code, with its standard output and error. */
record Reply(int code, String text) {
    /** The exit code of a process that got SIGKILL. */
    static final int KILLED = 137;

    static Reply of(String line) {
        StringWriter text = new StringWriter();
        return of(line, text, new PrintWriter(text, true));
    }

    /** @param errors writes to {@code text} */
    static Reply of(String line, StringWriter text, PrintWriter errors) {
        String[] words = line.split(" +");
        int code = Main.commandLineFor(words)
                .setOut(new PrintWriter(text, true))
                .setErr(errors)
                .execute(words);
        return new Reply(code, text.toString().strip());
    }

    /** Returns the command's line, with {@code --yes} if it could ask for a confirmation. */
    static String confirmed(List<String> words) {
        CommandLine command = Main.commandLineFor(words.toArray(String[]::new));
        for (int i = 0; i < words.size() && command.getSubcommands().containsKey(words.get(i)); i++) {
            command = command.getSubcommands().get(words.get(i));
        }
        boolean asks = command.getCommandSpec().findOption("--yes") != null && !words.contains("--yes");
        return String.join(" ", words) + (asks ? " --yes" : "");
    }

    /** Returns the answer to {@code --json}, or a missing node if there is none. */
    JsonNode json() {
        return text.lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .map(line -> Disk.call(() -> Json.MAPPER.readTree(line)))
                .orElse(MissingNode.getInstance());
    }

    boolean ok() {
        return code == 0;
    }

    /** Returns false if the exit code promises that nothing was changed. */
    boolean mayHaveChanged() {
        return Stream.of(ExitCode.USAGE, ExitCode.REFUSED, ExitCode.UNAVAILABLE, ExitCode.NOT_FOUND)
                .noneMatch(exit -> exit.status() == code);
    }
}
