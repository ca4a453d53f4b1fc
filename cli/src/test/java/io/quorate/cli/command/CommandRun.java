package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** What a command printed and how it ended, run within the test's JVM. */
record CommandRun(int status, String out, String err) {
    static CommandRun of(String... args) {
        return in(Main.commandLineFor(args), args);
    }

    static CommandRun in(CommandLine tree, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = tree.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
        return new CommandRun(status, out.toString(), err.toString());
    }

    /** Runs a line that has to succeed; with patience, where it asks a cluster. */
    static CommandRun run(String line) {
        CommandRun run = of((line + (line.contains("--server") ? " --timeout 60s" : "")).split(" +"));
        assertThat(run.status()).as(line + ": " + run).isZero();
        return run;
    }
}
