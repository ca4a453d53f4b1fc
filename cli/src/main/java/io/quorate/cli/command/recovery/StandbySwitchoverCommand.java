package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.OtherClusterOptions;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.handover.StandbySwitchover;
import io.quorate.failover.operations.kinds.SwitchoverKind;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Swaps a primary and its standby. */
@Command(
        name = "switchover",
        description = {
            "Swaps the roles of a primary and its standby without loss; in the primary's cluster.",
            "",
            "Archives, other standbys and the arbiter move to the new primary. You must be an operator of both clusters; the --other options give credentials for the standby's. From feature level 10, the cluster finishes it without this command, if its nodes are operators in the standby's."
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

    @Mixin
    private OtherClusterOptions otherCredentials;

    @Override
    public void run() {
        confirm("shard " + shard() + " takes no more writes here, and its clients must move to the standby");
        // The primary's cluster is changed first, so it is the inner one, which chooses the exit code.
        otherCredentials
                .resolve(cluster(), nodes.addresses(), output())
                .admin(output()::progress, there -> withAdmin(here -> switchOver(here, there)))
                .run();
    }

    private Runnable switchOver(ClusterAdmin here, ClusterAdmin there) {
        Optional<AdminException> obstacle = obstacleIn(there);
        SwitchoverOptions options = new SwitchoverOptions(
                shard(),
                nodes.addresses(),
                there.cluster(),
                slot,
                returnTo == null ? List.of() : returnTo.addresses(),
                endSlots,
                maxPauseMillis());

        InThisProcess own = new InThisProcess(
                progress -> SwitchoverKind.result(
                        options,
                        new StandbySwitchover(here, there, shard(), progress).run(SwitchoverKind.request(options))),
                progress -> new StandbySwitchover(here, there, shard(), progress).abort());
        return execute(here, SwitchoverOptions.KIND, options, obstacle, own);
    }

    /** The nodes are not asked to do in the standby's cluster what this caller may not do there. */
    private Optional<AdminException> obstacleIn(ClusterAdmin there) {
        try {
            if (aborts()) { // An abort must not wait for a standby's site that is cut off.
                SwitchoverKind.checkOperator(there);
            } else {
                SwitchoverKind.checkOperatorOfSlowNodes(there);
            }
            return Optional.empty();
        } catch (AdminException e) {
            return Optional.of(e);
        }
    }
}
