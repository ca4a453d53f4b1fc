package io.quorate.tests.sequences;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** A command's exit code, with its standard output and error. */
record Reply(int code, String text) {
    static Reply of(String line) {
        String[] words = line.split(" +");
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int code = Main.commandLineFor(words).setOut(out).setErr(out).execute(words);
        return new Reply(code, text.toString().strip());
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
