package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.node.TypedAdmin;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and acknowledges possible losses. */
@Command(
        name = "losses",
        description = {
            "Lists and acknowledges events that may have lost acknowledged data.",
            "",
            "The cluster records one when a gossip replica leaves without handing its writes over or finds a suspect key, a standby"
                    + " promotes itself, or damage destroys a striped file. It is degraded until you acknowledge each."
        },
        footer = "  quorate losses list",
        subcommands = {LossesCommand.ListAll.class, LossesCommand.Acknowledge.class})
public final class LossesCommand extends CommandGroup {
    @Command(name = "list", description = "Lists the possible losses, oldest first.", footer = "  quorate losses list")
    static final class ListAll extends OnCluster implements Runnable {
        @Override
        public void run() {
            List<PossibleLoss> losses = ask(TypedAdmin::possibleLosses);
            String text = losses.stream()
                    .map(loss -> String.format(
                            Locale.ROOT,
                            "%s  shard %s, %s%n  %s%n",
                            loss.id(),
                            loss.shard(),
                            Instant.ofEpochMilli(loss.timeMillis()).truncatedTo(ChronoUnit.SECONDS),
                            loss.message()))
                    .collect(Collectors.joining());
            printResult(
                    Map.of("losses", losses),
                    losses.isEmpty()
                            ? "no possible loss is recorded"
                            : text + "restore what is missing, then run 'quorate losses acknowledge ID'");
        }
    }

    @Command(
            name = "acknowledge",
            description = "Accepts possible losses, so that the status no longer reports them. It changes no data.",
            footer = "  quorate losses acknowledge carts-5f3a9c01b2d4 --yes")
    static final class Acknowledge extends OnCluster implements Runnable {
        @Parameters(paramLabel = "ID", arity = "1..*", description = "The ids that 'quorate losses list' prints.")
        private List<String> ids;

        @Option(names = "--yes", description = "Do not ask whether the losses are accepted.")
        private boolean confirmed;

        @Override
        public void run() {
            List<PossibleLoss> acknowledged = ask(admin -> {
                List<String> known =
                        admin.possibleLosses().stream().map(PossibleLoss::id).toList();
                ids.stream().filter(id -> !known.contains(id)).findFirst().ifPresent(id -> {
                    throw LossOps.unknown(id);
                });
                Confirmation.of(output())
                        .require(
                                confirmed,
                                "the cluster no longer reports what may have been lost in " + String.join(", ", ids));
                return ids.stream().distinct().map(admin::acknowledgeLoss).toList();
            });
            printResult(Map.of("acknowledged", acknowledged), "acknowledged " + String.join(", ", ids));
        }
    }
}
