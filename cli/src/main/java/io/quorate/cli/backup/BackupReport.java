package io.quorate.cli.backup;

import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.ExitCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Tells the operator how a command progresses, and collects what the operator has to know afterwards. */
public final class BackupReport {
    private final Consumer<String> progress;
    private final Consumer<String> notes;
    private final Set<String> warnings = new LinkedHashSet<>();
    private boolean partial;

    public BackupReport(Consumer<String> progress, Consumer<String> notes) {
        this.progress = progress;
        this.notes = notes;
    }

    void progress(String line) {
        progress.accept(line);
    }

    /** Returns a receiver for the number of bytes that one step has handled so far. */
    LongConsumer bytes(String verb) {
        return ByteProgress.of(progress, verb);
    }

    void warn(String warning) {
        if (warnings.add(warning)) {
            notes.accept("warning: " + warning);
        }
    }

    /** Warns that the result may lack data. */
    void lacks(String warning) {
        partial = true;
        warn(warning);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public ExitCode exitCode() {
        return partial ? ExitCode.PARTLY : ExitCode.OK;
    }
}
