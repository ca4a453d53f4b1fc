package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.repair.ClusterRepair;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Refills damaged and missing replicas. */
@Command(
        name = "repair",
        description = {
            "Refills damaged and missing replicas, wiped nodes, missing voters and lost chunks.",
            "",
            "Each replica leaves its shard and joins it as a new member, while the shard serves. The damaged files are deleted only if"
                    + " the shard proves to have all their writes. Otherwise, and for a closed gossip replica, they stay set aside for"
                    + " 'quorate salvage'. If the command or a node is killed, repeat it.",
            "",
            "Exits with 7 if something could not be checked or repaired."
        },
        footer = {"  quorate repair", "  quorate repair orders --node n2", "  quorate repair --scrub --dry-run"})
public final class RepairCommand extends OnCluster implements Callable<Integer> {
    @Parameters(paramLabel = "SHARD", arity = "0..1", description = "Its name. Default: all shards, and wiped nodes.")
    private ShardId shard;

    @Option(names = "--node", paramLabel = "NODE", description = "Repair only this node. Default: all nodes")
    private NodeId node;

    @Option(
            names = "--scrub",
            description = "Also read all checkpoints, closed log segments and chunks, at full speed.")
    private boolean scrub;

    @Option(names = "--dry-run", description = "Only show what needs a repair.")
    private boolean dryRun;

    private record Repair(
            ClusterRepair.Kind kind,
            NodeId node,
            Optional<ShardId> shard,
            String reason,
            boolean repaired,
            String detail) {}

    private record Json(boolean dryRun, boolean complete, List<Repair> repairs, List<String> problems) {}

    @Override
    public Integer call() {
        return withAdmin(this::repair);
    }

    private int repair(ClusterAdmin admin) {
        if (shard != null) {
            admin.find(shard);
        }
        if (node != null
                && admin.typed().nodes().stream()
                        .noneMatch(known -> known.peer().node().equals(node))) {
            throw new AdminException("UNKNOWN_NODE", "the cluster has no node " + node);
        }
        ClusterRepair repair = new ClusterRepair(admin, output()::progress, targets(admin));
        List<String> problems = repair.check(this::isChosen, Optional.ofNullable(shard), scrub);
        List<ClusterRepair.Result> results = new ArrayList<>();
        boolean complete = problems.isEmpty();
        for (ClusterRepair.Task task : repair.plan(found -> isChosen(found.node())
                && (shard == null || found.shard().orElse(shard).equals(shard)))) {
            boolean excluded = shard != null && task.shard().isEmpty();
            Optional<String> obstacle =
                    excluded ? Optional.of("it was wiped; run 'quorate repair' without a shard") : task.obstacle();
            ClusterRepair.Result result = dryRun || excluded
                    ? new ClusterRepair.Result(
                            task, false, obstacle.orElse("would be repaired, because " + task.reason()))
                    : repair.run(task);
            complete &= dryRun ? obstacle.isEmpty() : result.repaired();
            results.add(result);
        }
        for (ClusterRepair.Result result : repair.chunks(this::isChosen, Optional.ofNullable(shard), scrub, dryRun)) {
            complete &= result.task().obstacle().isEmpty();
            results.add(result);
        }
        return print(results, problems, complete);
    }

    private int print(List<ClusterRepair.Result> results, List<String> problems, boolean complete) {
        List<Repair> repairs = new ArrayList<>();
        List<String> lines = new ArrayList<>(problems);
        for (ClusterRepair.Result result : results) {
            ClusterRepair.Task task = result.task();
            repairs.add(new Repair(
                    task.kind(), task.node(), task.shard(), task.reason(), result.repaired(), result.detail()));
            lines.add(task.subject() + ": " + (dryRun || result.repaired() ? "" : "not repaired: ") + result.detail());
        }
        printResult(
                new Json(dryRun, complete, repairs, problems),
                lines.isEmpty() ? "nothing needs a repair" : String.join(System.lineSeparator(), lines));
        return (complete ? ExitCode.OK : ExitCode.PARTLY).status();
    }

    private static ClusterRepair.Targets targets(ClusterAdmin admin) {
        FailoverPolicy policy = EvacuationCommand.Drain.policy(admin);
        return new ClusterRepair.Targets(Set.of(), policy.spares(), policy.maintenance());
    }

    private boolean isChosen(NodeId other) {
        return node == null || node.equals(other);
    }
}
