package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.cluster.metadata.Reconciled;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets replicas go on that have halted at other outcomes than the acknowledged ones. */
@Command(
        name = "reconcile",
        description = {
            "Lets replicas go on that have halted because their build gives an entry another outcome than the acknowledged one.",
            "",
            "Each such replica takes the leader's checkpoint, which loses nothing. It halts again at the next entry on which the builds"
                    + " disagree, so first give all members one build.",
            "",
            "Refused if no member has the acknowledged state. Restart one with the build that answered, or pass --accept."
        },
        footer = {"  quorate shards reconcile orders", "  quorate shards reconcile orders --accept --yes"})
final class ShardsReconcileCommand extends OnShards {
    @Option(
            names = "--accept",
            description =
                    "If there is no other way on, give up acknowledged outcomes for those of the running build, and record a possible loss.")
    private boolean accept;

    @Option(names = "--yes", description = "Do not ask before --accept.")
    private boolean confirmed;

    @Override
    protected List<ShardId> beforeRoute(List<ShardId> shards) {
        if (accept) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--accept may lose writes, so it takes one shard: " + RouteShards.notAShard(shard(), shards));
        }
        return shards;
    }

    @Override
    public void run() {
        ShardId shard = shard();
        if (accept) {
            Confirmation.of(output())
                    .require(
                            confirmed,
                            "acknowledged writes of shard " + shard
                                    + " may be lost, also those that a member which does not answer still has");
        }
        Reconciled done = ask(admin -> accept ? admin.acceptOutcomes(shard) : admin.reconcile(shard));
        List<String> lines = new ArrayList<>();
        if (!done.accepted().isEmpty()) {
            lines.add("shard " + shard + " goes on with the outcomes of the build on " + join(done.accepted()));
        }
        if (!done.replaced().isEmpty()) {
            lines.add("shard " + shard + " has its leader's state on " + join(done.replaced()));
        }
        done.loss().ifPresent(id -> lines.add("the possible loss " + id + " is recorded"));
        printResult(done, lines.isEmpty() ? "no replica of shard " + shard + " differs" : String.join("; ", lines));
    }

    private static String join(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
