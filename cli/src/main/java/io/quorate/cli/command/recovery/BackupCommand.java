package io.quorate.cli.command.recovery;

import io.quorate.cli.backup.BackupCreation;
import io.quorate.cli.backup.BackupManifest.SavedShard;
import io.quorate.cli.backup.BackupPlace;
import io.quorate.cli.backup.BackupReport;
import io.quorate.cli.backup.BackupRestore;
import io.quorate.cli.backup.StoredBackup;
import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Backs up and restores a whole cluster. */
@Command(
        name = "backup",
        description = {
            "Backs up and restores all shards, with their settings, routes and striped files.",
            "",
            "Each shard is consistent by itself, but different shards are copied at different moments."
        },
        footer = "  quorate backup create /mnt/backups",
        subcommands = {BackupCommand.Create.class, BackupCommand.Verify.class, BackupCommand.Restore.class})
public final class BackupCommand extends CommandGroup {
    /** @param archive the state as {@code quorate restore --archive} takes it; a gossip shard has none */
    record ShardSummary(ShardId shard, String consensus, long bytes, int files, Optional<String> archive) {
        static ShardSummary of(SavedShard shard, StoredBackup backup) {
            Consensus engine = shard.descriptor().consensus();
            return new ShardSummary(
                    shard.name(),
                    engine.engine(),
                    shard.sizeBytes(),
                    shard.files().size(),
                    shard.state().filter(state -> !engine.isMultiMaster()).map(backup::placeOf));
        }
    }

    record Summary(
            int number,
            ClusterId cluster,
            String started,
            long bytes,
            List<ShardSummary> shards,
            List<String> warnings) {}

    /** The options that name a place, and the output. */
    abstract static class OnPlace implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "PLACE",
                converter = Converters.Place.class,
                description = "A directory, or s3://bucket/prefix.")
        private String place;

        @Mixin
        ArchiveOptions storage;

        @Mixin
        Output output;

        abstract void run(BackupPlace backups, BackupReport report) throws IOException;

        @Override
        public final Integer call() throws IOException {
            BackupReport report = new BackupReport(output::progress, output::note);
            run(storage.backups(place, report), report);
            return report.exitCode().status();
        }

        void print(StoredBackup backup, List<SavedShard> shards, String result, BackupReport report) {
            String started = Instant.ofEpochSecond(backup.manifest().startedMillis() / 1000)
                    .toString();
            long bytes = shards.stream().mapToLong(SavedShard::sizeBytes).sum();
            List<ShardSummary> each =
                    shards.stream().map(shard -> ShardSummary.of(shard, backup)).toList();
            output.print(
                    AdminJson.write(new Summary(
                            backup.number(), backup.manifest().cluster(), started, bytes, each, report.warnings())),
                    "backup " + backup.number() + " of " + started + " is " + result + ": "
                            + Amount.of(shards.size(), "shard", "shards") + ", " + Amount.size(bytes)
                            + "; each shard is consistent by itself");
        }
    }

    /** Adds the choice of a backup. */
    abstract static class OnBackup extends OnPlace {
        @Option(
                names = "--number",
                paramLabel = "N",
                converter = Converters.Count.class,
                description = "The backup in PLACE/backup-N. Default: the newest finished one.")
        private Integer number;

        StoredBackup open(BackupPlace backups) throws IOException {
            return backups.open(Optional.ofNullable(number));
        }
    }

    @Command(
            name = "create",
            description = {
                "Adds a full backup to PLACE, while the cluster serves.",
                "",
                "Earlier backups stay. Only this command needs to reach PLACE."
            },
            footer = "  quorate backup create s3://bucket/backups")
    static final class Create extends OnPlace {
        @Mixin
        private ClusterOptions cluster;

        @Override
        void run(BackupPlace backups, BackupReport report) {
            StoredBackup backup = cluster.admin(output::progress, admin -> {
                try {
                    return new BackupCreation(admin, backups, report).run();
                } catch (IOException e) {
                    throw new CommandFailure(ExitCode.FAILED, "the backup failed: " + Failures.text(e), e);
                }
            });
            print(backup, backup.manifest().shards(), "written", report);
        }
    }

    @Command(
            name = "verify",
            description = "Reads a whole backup, and names what is damaged. It needs no cluster.",
            footer = "  quorate backup verify /mnt/backups")
    static final class Verify extends OnBackup {
        @Override
        void run(BackupPlace backups, BackupReport report) throws IOException {
            StoredBackup backup = open(backups);
            backup.verify(backup.manifest().shards(), report);
            print(backup, backup.manifest().shards(), "intact", report);
        }
    }

    @Command(
            name = "restore",
            description = {
                "Checks a backup, and creates its shards in a cluster.",
                "",
                "The nodes may have other names, or be fewer. Nothing is overwritten. After an interruption, repeat the command."
            },
            footer = "  quorate backup restore /mnt/backups")
    static final class Restore extends OnBackup {
        @Mixin
        private ClusterOptions cluster;

        @Option(
                names = "--only",
                paramLabel = "SHARD",
                split = ",",
                description = "Restore only these, without routes, zones and failover. Default: everything.")
        private List<ShardId> shards = List.of();

        @Option(names = "--without-files", description = "Leave out the striped files; a later run can add them.")
        private boolean withoutFiles;

        @Option(
                names = "--independent",
                description =
                        "In another cluster, restore a test copy that has no tie to the original's standbys and successors.")
        private boolean independent;

        @Override
        void run(BackupPlace backups, BackupReport report) {
            cluster.tls(); // A wrong option is reported before anything is read.
            StoredBackup backup;
            try {
                backup = open(backups);
            } catch (IOException e) {
                throw BackupRestore.refusal(e);
            }
            BackupRestore.Scope scope =
                    new BackupRestore.Scope(shards, !withoutFiles, !storage.hasEndpoint(), independent);
            List<SavedShard> restored = cluster.admin(output::progress, admin -> {
                try {
                    return new BackupRestore(admin, backup, scope, report).run();
                } catch (IOException e) {
                    throw new CommandFailure(
                            ExitCode.FAILED,
                            Failures.text(e) + "; the restore is unfinished, so repeat this command",
                            e);
                }
            });
            print(backup, restored, "restored", report);
        }
    }
}
