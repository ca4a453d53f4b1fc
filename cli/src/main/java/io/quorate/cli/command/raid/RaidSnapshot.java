package io.quorate.cli.command.raid;

import io.quorate.statemachine.node.ShardSnapshot;
import io.quorate.topology.ShardId;
import io.quorate.wal.stripe.StripedObject;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes a shard's state as a striped file. */
@Command(
        name = "snapshot",
        description = {
            "Writes a shard's state, as it is at one entry, as a striped file; 'quorate restore --snapshot' makes a new shard of it.",
            "",
            "Writes continue meanwhile. The file belongs to SHARD and is lost with it, so keep a backup in another"
                    + " shard than its source (--of)."
        },
        footer = {
            "  quorate raid snapshot orders state/monday",
            "  quorate raid snapshot backups orders/monday --of orders --redundancy rs:10+4"
        })
final class RaidSnapshot extends RaidFiles.OnNewFile {
    @Option(
            names = "--of",
            paramLabel = "SHARD",
            description = "The shard whose state is saved. Default: the file's shard.")
    private ShardId of;

    @Override
    public void run() {
        ShardId source = of == null ? shard() : of;
        cluster().admin(output()::progress, admin -> {
            try (ShardSnapshot state = new ShardSnapshot(admin, source)) {
                StripedObject written = objects(store -> write(store, state, 0));
                print(
                        written,
                        "has shard " + source + " at entry " + state.lsn(),
                        Map.of("of", source.value(), "lsn", state.lsn().value()));
                return written;
            }
        });
    }
}
