package io.quorate.cli.compatibility;

import io.quorate.cli.command.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import picocli.CommandLine;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The exit status and the output of a command that ran with {@code --json}. */
record CommandReply(int status, String out, String err) {
    private static final JsonMapper JSON = new JsonMapper();

    /** Runs a command of the build on the class path, in this JVM. */
    static CommandReply of(String line, Path directory) {
        String[] arguments = arguments(line, directory);
        return run(Main.commandLineFor(arguments), arguments);
    }

    private static CommandReply run(CommandLine commands, String[] arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = commands.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        return new CommandReply(status, out.toString(), err.toString());
    }

    /** Runs a command for a caller with another class loader, and returns the status, the output and the errors. */
    static String[] parts(String line, Path directory) {
        CommandReply reply = of(line, directory);
        return new String[] {Integer.toString(reply.status()), reply.out(), reply.err()};
    }

    /** Splits a line at its spaces, replaces {@code @} by the directory, and adds a timeout that suits a busy machine. */
    static String[] arguments(String line, Path directory) {
        String timeout = line.contains("--server") && !line.contains("--timeout") ? " --timeout 60s" : "";
        return Arrays.stream((line + timeout + " --json").split(" +"))
                .map(word -> word.replace("@", directory.toString()))
                .toArray(String[]::new);
    }

    static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JacksonException e) {
            throw new AssertionError("not JSON: " + text, e);
        }
    }

    JsonNode json() {
        return parse(out);
    }
}
