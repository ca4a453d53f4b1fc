package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.quorate.cli.logging.LogSetup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** What a command printed and how it ended, run within the test's JVM. */
public record CommandRun(int status, String out, String err) {
    public static CommandRun of(String... args) {
        return in(Main.commandLineFor(args), args);
    }

    /** Runs a command, which waits while the hook handles each line of its progress. The output is stripped. */
    public static CommandRun watched(Consumer<String> hook, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        PrintWriter watched = new PrintWriter(err, true) {
            @Override
            public void println(String text) {
                super.println(text);
                hook.accept(text);
            }
        };
        int status = Main.commandLineFor(args)
                .setOut(new PrintWriter(out, true))
                .setErr(watched)
                .execute(args);
        return new CommandRun(status, out.toString().strip(), err.toString());
    }

    public static CommandRun in(CommandLine tree, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = tree.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
        if (args.length > 0 && args[0].equals("node")) {
            forgetNodeLog();
        }
        return new CommandRun(status, out.toString(), err.toString());
    }

    /** A node takes over the log of its process. The nodes of later tests in this JVM would treat that log as their own. */
    private static void forgetNodeLog() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).removeObject("quorate.log.node");
        assertThat(LogSetup.nodeLog()).isEmpty();
    }

    /** Runs a line that has to succeed; with patience, where it asks a cluster. */
    public static CommandRun run(String line) {
        CommandRun run = of((line + (line.contains("--server") ? " --timeout 60s" : "")).split(" +"));
        assertThat(run.status()).as(line + ": " + run).isZero();
        return run;
    }
}
