package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.CommandGroup;
import picocli.CommandLine.Command;

/** Striped objects. */
@Command(
        name = "raid",
        description = {
            "Stores files in stripes over the nodes of a cluster, with parity or copies.",
            "",
            "A file belongs to a shard, whose log records where its chunks are. It stays readable while no more nodes"
                    + " are lost than its redundancy allows, and 'quorate raid rebuild' restores lost chunks.",
            "",
            "Redundancy: raid0:K (none), raid1:COPIES, raid10:KxCOPIES, raid5:K+1, raid6:K+2, rs:K+M. K+M nodes are needed, and any M may"
                    + " be lost, as long as the shard and the metadata shard keep a majority of their voters."
        },
        footer = {
            "  quorate raid put orders backup backup.tar --redundancy raid6:4+2",
            "  quorate raid status orders",
            "  quorate raid get orders backup --save restored.tar"
        },
        subcommands = {
            RaidFiles.Put.class,
            RaidFiles.Get.class,
            RaidFiles.Delete.class,
            RaidFiles.Convert.class,
            RaidSnapshot.class,
            RaidStatus.class,
            RaidLocate.class,
            RaidRebuild.class,
            RaidScrub.class,
            RaidCollect.class,
            RaidTier.class
        })
public final class RaidCommand extends CommandGroup {}
