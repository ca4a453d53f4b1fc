package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.host.ShardVerification.Replica;
import io.quorate.statemachine.host.ShardVerification.Result;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ShardId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Compares the replicas of shards. */
@Command(
        name = "verify",
        description = {
            "Checks that the replicas of a shard hold the same data.",
            "",
            "Each replica reads its whole state at the same LSN, while the shard serves. One that differs from the majority is stopped"
                    + " and set aside; see 'quorate salvage'. Gossip replicas can be compared only at a moment when they have the same writes.",
            "",
            "Exits with 1 if replicas differ, and otherwise with 7 if one could not be compared."
        },
        footer = {"  quorate verify", "  quorate verify orders --json"})
public final class VerifyCommand extends OnCluster implements Callable<Integer> {
    private static final int DIGEST_DIGITS = 16;

    @Parameters(paramLabel = "SHARD", arity = "0..1", description = OnShards.NAME + " Default: all shards.")
    private ShardId shard;

    private record ShardJson(String shard, Result result, List<Replica> replicas) {}

    private record Json(Result result, List<ShardJson> shards) {}

    @Override
    public Integer call() {
        List<ShardVerification> found = withAdmin(admin -> shard == null
                ? admin.verify()
                : RouteShards.named(NodeModules.calls(admin), shard).stream()
                        .map(admin::verify)
                        .toList());
        Result worst = found.stream()
                .map(ShardVerification::result)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        printResult(
                new Json(
                        worst,
                        found.stream()
                                .map(one -> new ShardJson(one.shard(), one.result(), one.replicas()))
                                .toList()),
                found.stream().map(VerifyCommand::text).collect(Collectors.joining(System.lineSeparator())));
        return (worst == Result.EQUAL ? ExitCode.OK : worst == Result.NOT_COMPARED ? ExitCode.PARTLY : ExitCode.FAILED)
                .status();
    }

    private static String text(ShardVerification found) {
        StringBuilder text = new StringBuilder(found.shard() + ": " + summary(found));
        for (Replica replica : found.replicas()) {
            text.append(String.format(
                    Locale.ROOT,
                    "%n  %-10s %-13s %s",
                    replica.node(),
                    replica.result().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    replica.sha256().isEmpty() || !replica.detail().isEmpty()
                            ? replica.detail()
                            : "lsn " + replica.lsn() + ", " + Amount.of(replica.keys(), "key", "keys") + ", digest "
                                    + replica.sha256().substring(0, DIGEST_DIGITS)));
        }
        return text.toString();
    }

    private static String summary(ShardVerification found) {
        return switch (found.result()) {
            case EQUAL -> found.replicas().size() == 1 ? "its only replica is readable" : "all replicas are equal";
            case NOT_COMPARED -> "not all replicas could be compared";
            case DIFFERENT -> "a replica differs and is set aside; 'quorate salvage list' tells how to rebuild it";
            case DISPUTED ->
                "the replicas differ, and all still serve because no majority agrees. Check that the application's apply"
                        + " is deterministic. Then choose the replica to keep, rebuild the others with 'quorate peers remove' and"
                        + " 'quorate peers add', and verify again";
        };
    }
}
