package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.procedure.OperationStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists, shows and aborts long operations. */
@Command(
        name = "operations",
        description = {
            "Shows and aborts the long operations that the cluster runs.",
            "",
            "The metadata leader runs them, and its successor continues them. The cluster remembers the last 50 that have ended."
        },
        footer = "  quorate operations list",
        subcommands = {OperationsCommand.ListAll.class, OperationsCommand.Show.class, OperationsCommand.Abort.class})
public final class OperationsCommand extends CommandGroup {
    private static String headline(OperationStatus operation) {
        return String.format(
                Locale.ROOT,
                "%s  %s of %s, %s, started %s%s",
                operation.id(),
                operation.kind(),
                operation.subject(),
                operation.state(),
                Instant.ofEpochMilli(operation.startedMillis()).truncatedTo(ChronoUnit.SECONDS),
                operation
                        .caller()
                        .map(caller -> caller == OperationStatus.Caller.RUNS
                                ? ", run by its caller"
                                : ", waiting for its caller")
                        .orElse(""));
    }

    /** Returns its result, else its problem, else its newest progress. */
    private static String news(OperationStatus operation) {
        return operation
                .result()
                .map(OperationStatus.Result::message)
                .or(() -> operation.problem().map(OperationsCommand::text))
                .or(() -> operation.progress().stream().reduce((older, newer) -> newer))
                .orElse("it has reported no progress yet");
    }

    private static String text(OperationStatus.Failure failure) {
        return failure.message() + " [" + failure.error() + "]";
    }

    @Command(name = "list", description = "Lists the operations, oldest first.", footer = "  quorate operations list")
    static final class ListAll extends OnCluster implements Runnable {
        @Override
        public void run() {
            List<OperationStatus> all =
                    withAdmin(admin -> OperationsAdmin.of(admin).list());
            printResult(
                    Map.of("operations", all),
                    all.isEmpty()
                            ? "the cluster has run no operation"
                            : all.stream()
                                    .map(operation -> headline(operation) + "\n  " + news(operation))
                                    .collect(Collectors.joining("\n")));
        }
    }

    abstract static class OnOneOperation extends OnCluster implements Runnable {
        @Parameters(paramLabel = "ID", description = "The id that 'quorate operations list' prints.")
        private String id;

        String id() {
            return id;
        }
    }

    @Command(
            name = "show",
            description = "Shows an operation's progress, and its result or error.",
            footer = "  quorate operations show split-5f3a9c01b2d4")
    static final class Show extends OnOneOperation {
        @Override
        public void run() {
            OperationStatus operation =
                    withAdmin(admin -> OperationsAdmin.of(admin).get(id()));
            List<String> lines = new ArrayList<>();
            lines.add(headline(operation)
                    + operation.node().map(node -> ", run by " + node).orElse(""));
            operation.progress().forEach(line -> lines.add("  " + line));
            operation.abortRefusal().ifPresent(why -> lines.add("an abort was refused: " + text(why)));
            operation
                    .problem()
                    .ifPresent(why -> lines.add((operation.hasEnded() ? "failed: " : "delayed: ") + text(why)));
            operation.result().ifPresent(result -> {
                lines.add(result.message());
                lines.addAll(result.notes());
            });
            printResult(operation, String.join("\n", lines));
        }
    }

    @Command(
            name = "abort",
            description = "Undoes a running operation, if that is still possible. Otherwise it continues.",
            footer = "  quorate operations abort split-5f3a9c01b2d4")
    static final class Abort extends OnOneOperation {
        @Override
        public void run() {
            OperationStatus operation =
                    withAdmin(admin -> OperationsAdmin.of(admin).abort(id(), output()::progress));
            printResult(operation, news(operation));
        }
    }
}
