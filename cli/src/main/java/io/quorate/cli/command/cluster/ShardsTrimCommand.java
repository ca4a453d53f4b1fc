package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.failover.operations.handover.ShardTrim;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes a shard own the keys that its routes send to it. */
@Command(
        name = "trim",
        description = {
            "Makes a shard delete the keys that its routes send to other shards; a kv shard also refuses them.",
            "",
            "A split does this by itself from feature level 10 on. Use it for older halves, or after a change of routes.",
            "An application other than kv must implement trim."
        },
        footer = "  quorate shards trim users-2 --yes")
final class ShardsTrimCommand extends OnShards {
    @Option(names = "--accept-all", description = "Let it take every key again instead, and delete nothing.")
    private boolean acceptAll;

    @Option(names = "--yes", description = "Do not ask first.")
    private boolean confirmed;

    @Override
    protected List<ShardId> beforeRoute(List<ShardId> shards) {
        if (acceptAll) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--accept-all takes one shard: " + RouteShards.notAShard(shard(), shards));
        }
        Confirmation.of(output())
                .require(
                        confirmed, "each of the shards " + shards + " deletes the keys that its routes send elsewhere");
        confirmed = true;
        return shards;
    }

    @Override
    public void run() {
        if (acceptAll) {
            Confirmation.of(output())
                    .require(
                            confirmed,
                            "shard " + shard()
                                    + " will take the keys of other shards, and may return old values of them");
            withAdmin(admin -> {
                new ShardTrim(admin, shard(), output()::progress).acceptAll();
                return shard();
            });
            printResult(Map.of("shard", shard(), "others", List.of()), "shard " + shard() + " takes every key");
            return;
        }
        Confirmation.of(output())
                .require(
                        confirmed,
                        "shard " + shard()
                                + " deletes the keys that its routes send elsewhere, including those that were written only here");
        List<ShardId> others = withAdmin(admin -> new ShardTrim(admin, shard(), output()::progress).run());
        printResult(
                Map.of("shard", shard(), "others", others),
                "shard " + shard()
                        + (others.isEmpty() ? " owns all keys of its routes" : " holds no keys of " + others));
    }
}
