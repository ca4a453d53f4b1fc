package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.failover.rejoin.RejoinException;
import io.quorate.failover.rejoin.RejoinListener;
import io.quorate.failover.rejoin.RejoinPlan;
import io.quorate.failover.rejoin.StandbyRejoin;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Brings a former primary back. */
@Command(
        name = "rejoin",
        description = {
            "Turns a former primary whose log has diverged into a standby; in the former primary's cluster.",
            "",
            "It first saves the entries that the new primary lacks, one JSON object per line, and counts them; they"
                    + " may have been acknowledged. It then recreates the shard as a standby, which you attach to the new"
                    + " primary. Repeat the command if it was interrupted.",
            "",
            "The two logs are compared to find these entries: a primary that was restored from a backup has some from before the"
                    + " promotion. If the logs cannot be compared, all entries that the standby did not confirm are saved.",
            "",
            "A former primary without such entries, and without striped files, needs none of this: attach it."
        },
        footer = "  quorate standby rejoin orders --save lost-orders.jsonl --server a1:7001 --yes")
final class StandbyRejoinCommand extends OnOneShard implements Runnable {
    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.OutputFile.class,
            description = "Where to put the entries that only this shard has; must not exist yet.")
    private Path file;

    @Option(names = "--yes", description = "Do not ask whether the shard may be recreated.")
    private boolean confirmed;

    @Option(
            names = "--drop-files",
            description = "Give up the shard's striped files, which its successor does not have.")
    private boolean dropFiles;

    @Override
    public void run() {
        RejoinPlan.Saved saved;
        try {
            saved = withAdmin(admin -> new StandbyRejoin(admin, shard(), file, dropFiles, new Operator()).run());
        } catch (RejoinException e) {
            throw new CommandFailure(exitCode(e.reason()), e.getMessage(), e);
        }
        // An interrupted rejoin may have saved the entries to another file.
        String where = saved.file().equals(file.toAbsolutePath().toString()) ? file.toString() : saved.file();
        printResult(
                Map.of(
                        "shard",
                        shard(),
                        "fork",
                        saved.fork(),
                        "exact",
                        saved.exact(),
                        "saved",
                        saved.lines(),
                        "file",
                        where),
                "shard " + shard() + " is a standby that waits for its primary; " + saved.describe()
                        + (saved.wholeState() ? " is in " : " behind entry " + saved.fork() + " are in ") + where);
    }

    private static ExitCode exitCode(RejoinException.Reason reason) {
        return switch (reason) {
            case REFUSED -> ExitCode.REFUSED;
            case UNAVAILABLE -> ExitCode.UNAVAILABLE;
            case FILE_EXISTS -> ExitCode.USAGE;
            case NOT_SAVED -> ExitCode.FAILED;
        };
    }

    private final class Operator implements RejoinListener {
        @Override
        public void progress(String line) {
            output().progress(line);
        }

        @Override
        public void note(String text) {
            output().note(text);
        }

        @Override
        public void confirm() {
            Confirmation.of(output()).require(confirmed, "shard " + shard() + " is made anew as a standby");
        }
    }
}
