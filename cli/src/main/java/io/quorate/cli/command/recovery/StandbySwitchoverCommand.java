package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Converters;
import io.quorate.failover.handover.HandOverReport;
import io.quorate.failover.handover.StandbySwitchover;
import io.quorate.statemachine.ship.ShipTarget;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Swaps a primary and its standby. */
@Command(
        name = "switchover",
        description = {
            "Swaps the roles of a primary and its standby without loss; in the primary's cluster.",
            "",
            "Archives, other standbys and the arbiter move to the new primary. Both clusters must accept your credentials. Repeat the command if it is interrupted."
        },
        footer = "  quorate standby switchover orders b1:7001 --server a1:7001 --yes")
final class StandbySwitchoverCommand extends HandOverCommand {
    @Parameters(
            index = "1",
            paramLabel = "ADDRESS",
            converter = Converters.NodeAddresses.class,
            description = "host:port of the standby's nodes, separated by commas.")
    private ShipTarget nodes;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "standby",
            converter = Converters.SlotName.class,
            description = "Name of the standby's replication slot. Default: ${DEFAULT-VALUE}")
    private String slot;

    @Option(
            names = "--return-to",
            paramLabel = "ADDRESS",
            converter = Converters.Addresses.class,
            description = "Where the new primary reaches the old one, as for 'attach'. Default: its voters' addresses.")
    private ShipTarget returnTo;

    @Option(names = "--end-slots", description = "Give up the slots that cannot move, such as those of subscribers.")
    private boolean endSlots;

    @Override
    public void run() {
        if (aborts()) {
            printAbort(inBothClusters(StandbySwitchover::abort));
            return;
        }
        confirm("shard " + shard() + " takes no more writes here, and its clients must move to the standby");
        StandbySwitchover.Request request = new StandbySwitchover.Request(
                slot, returnTo == null ? List.of() : returnTo.addresses(), endSlots, maxPause());
        HandOverReport report = inBothClusters(switchover -> switchover.run(request));
        print(
                report,
                "shard " + report.successors().get(0) + " at " + String.join(",", nodes.addresses())
                        + " is the primary, and " + shard() + " here is its standby");
    }

    /** The primary's cluster is changed first, so it is the inner one, which chooses the exit code. */
    private <T> T inBothClusters(Function<StandbySwitchover, T> call) {
        return cluster()
                .adminOf(
                        nodes.addresses(),
                        output()::progress,
                        cluster().timeout(),
                        there -> withAdmin(
                                here -> call.apply(new StandbySwitchover(here, there, shard(), output()::progress))));
    }
}
