package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.failover.handover.HandOverReport;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Option;

/** What a split and a switchover have in common. */
abstract class HandOverCommand extends OnOneShard implements Runnable {
    @Option(
            names = "--max-pause",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = Converters.Time.class,
            description =
                    "How long to wait for the last entries before the shard takes writes again. Default: ${DEFAULT-VALUE}")
    private Duration maxPause;

    @Option(names = "--abort", description = "Undo an interrupted run, if that is still possible.")
    private boolean abort;

    @Option(names = "--yes", description = "Do not ask before writes are stopped.")
    private boolean confirmed;

    Duration maxPause() {
        return maxPause;
    }

    boolean aborts() {
        return abort;
    }

    void confirm(String consequence) {
        Confirmation.of(output()).require(confirmed, consequence);
    }

    void printAbort(String outcome) {
        printResult(Map.of("shard", shard(), "outcome", outcome), outcome);
    }

    void print(HandOverReport report, String text) {
        report.notes().forEach(output()::note);
        printResult(
                report,
                text
                        + report.pauseMillis()
                                .map(millis -> "; writes paused for " + millis + " ms")
                                .orElse(""));
    }
}
