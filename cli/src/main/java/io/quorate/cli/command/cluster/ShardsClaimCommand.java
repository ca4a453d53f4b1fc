package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.OnShards;
import java.util.Map;
import picocli.CommandLine.Command;

/** Gives a shard the keys of its routes without deleting anything. */
@Command(
        name = "claim",
        description = {
            "Makes a shard refuse the keys that its routes send to other shards, and deletes nothing.",
            "",
            "It fails and changes nothing if the shard holds data of such keys. The application must name its keys and trim, as tables do."
        },
        footer = "  quorate shards claim shop-1")
final class ShardsClaimCommand extends OnShards {
    @Override
    public void run() {
        withAdmin(admin -> {
            admin.find(shard());
            admin.topology().claimKeys(shard());
            return shard();
        });
        printResult(Map.of("shard", shard()), "shard " + shard() + " takes only the keys that its routes send to it");
    }
}
