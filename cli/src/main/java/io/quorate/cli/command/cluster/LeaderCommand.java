package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.protocol.AdminReplies.LeaderMove;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Leadership of a shard. */
@Command(
        name = "leader",
        description = "Shows a shard's leader, transfers leadership, and spreads leaders over the nodes.",
        footer = {"  quorate leader show orders", "  quorate leader transfer orders n2", "  quorate leader balance"},
        subcommands = {LeaderCommand.Show.class, LeaderCommand.Transfer.class, LeaderCommand.Balance.class})
public final class LeaderCommand extends CommandGroup {
    /** Shows. */
    @Command(
            name = "show",
            description = "Shows the node that reports itself as a shard's leader.",
            footer = "  quorate leader show orders --json")
    static final class Show extends OnShards {
        @Override
        public void run() {
            ReplicaStatus leader = ask(admin -> admin.leader(shard()));
            if (leader.isMultiMaster()) {
                throw new CommandFailure(
                        ExitCode.REFUSED, AdminProtocol.needsLeader(shard()).getMessage());
            }
            printResult(leader, leader.self() + " at " + leader.address() + ", epoch " + leader.epoch());
        }
    }

    /** Transfers. */
    @Command(
            name = "transfer",
            description = "Hands leadership of a shard to the voter on a node. A no-op if it leads already.",
            footer = "  quorate leader transfer orders n2")
    static final class Transfer extends OnShards {
        @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Override
        public void run() {
            ask(admin -> admin.transferLeadership(shard(), node));
            printResult(Map.of("shard", shard(), "leader", node), "shard " + shard() + " is led by " + node);
        }
    }

    /** Balances. */
    @Command(
            name = "balance",
            description = {
                "Spreads the leaders of all shards evenly over the nodes.",
                "After restarts, a few nodes may lead most shards. Leaders move one at a time, and each move briefly"
                        + " delays that shard's writes. No leader moves to a replica that has failed or is behind, or to a"
                        + " node in maintenance. Safe to repeat."
            },
            footer = {"  quorate leader balance --dry-run", "  quorate leader balance"})
    static final class Balance extends OnCluster implements Callable<Integer> {
        @Option(names = "--dry-run", description = "Change nothing; only say which leaders would move.")
        private boolean dryRun;

        @Override
        public Integer call() {
            List<LeaderMove> moves = ask(admin -> admin.balanceLeaders(dryRun));
            List<String> lines = new ArrayList<>();
            boolean failed = false;
            for (LeaderMove move : moves) {
                failed |= move.error().isPresent();
                lines.add("shard " + move.shard() + " from "
                        + move.from() + " to " + move.to()
                        + move.error().map(why -> ": " + why).orElse(""));
            }
            printResult(
                    Map.of("moves", moves),
                    lines.isEmpty() ? "leaders are spread evenly" : String.join(System.lineSeparator(), lines));
            return (failed ? ExitCode.PARTLY : ExitCode.OK).status();
        }
    }
}
