package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.failover.operations.rejoin.RejoinException;
import io.quorate.failover.operations.rejoin.RejoinListener;
import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinPreparation;
import io.quorate.failover.operations.rejoin.RejoinReport;
import io.quorate.failover.operations.rejoin.RejoinRequest;
import io.quorate.failover.operations.rejoin.StandbyRejoin;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.statemachine.node.ClusterAdmin;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Brings a former primary back. */
@Command(
        name = "rejoin",
        description = {
            "Turns a former primary whose log has diverged into a standby; in the former primary's cluster.",
            "",
            "It first saves the entries that the new primary lacks, one JSON object per line, and counts them; they"
                    + " may have been acknowledged. It then recreates the shard as a standby, which you attach to the new"
                    + " primary. From feature level 10, the cluster finishes it once the entries are saved; otherwise repeat the command if it was interrupted.",
            "",
            "The two logs are compared to find these entries: a primary that was restored from a backup has some from before the"
                    + " promotion. If the logs cannot be compared, all entries that the standby did not confirm are saved.",
            "",
            "It is refused unless the new primary shows that it has the earlier entries. If that is lost, promote this shard instead.",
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

    @Option(
            names = "--set-aside",
            description =
                    "Also keep a copy of the whole shard for 'quorate salvage', so that the new primary need not answer.")
    private boolean setAside;

    @Mixin
    private Following following;

    @Override
    public void run() {
        try {
            withAdmin(this::rejoin).ifPresent(this::print);
        } catch (RejoinException e) {
            throw new CommandFailure(exitCode(e.reason()), e.getMessage(), e);
        }
    }

    private Optional<Result> rejoin(ClusterAdmin admin) {
        RejoinOptions options = new RejoinOptions(shard(), Optional.of(file), dropFiles, Optional.empty());
        RejoinRequest request =
                RejoinPreparation.prepare(admin, options, following.detaches(), setAside, new Operator());
        return following.run(
                admin,
                output(),
                Following.Request.of(RejoinOptions.KIND, request, Map.of("shard", shard())),
                result -> result,
                () -> new StandbyRejoin(admin, request, Memo.inMemory(), output()::note).run(output()::progress));
    }

    private void print(Result result) {
        result.notes().forEach(output()::note);
        RejoinReport saved = result.reportAs(RejoinReport.class);
        // An interrupted rejoin may have saved the entries elsewhere.
        String where = saved.file()
                .map(path -> path.equals(file.toAbsolutePath().toString()) ? file.toString() : path)
                .orElse("");
        Map<String, Object> json = new HashMap<>(Map.of(
                "shard", shard(), "fork", saved.fork(), "exact", saved.exact(), "saved", saved.lines(), "file", where));
        saved.setAside().ifPresent(id -> json.put("setAside", id));
        printResult(json, where.isEmpty() ? result.message() : StandbyRejoin.describe(shard(), saved, where));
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
            Confirmation.of(output()).require(confirmed, "shard " + shard() + " is recreated as a standby");
        }
    }
}
