package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.Output;
import io.quorate.failover.backup.BackupCondition;
import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupJob;
import io.quorate.failover.backup.BackupListener;
import io.quorate.failover.backup.BackupResult;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.ClusterPlaces;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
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
            "Each shard is consistent by itself, and the messages between the shards of a route add up."
        },
        footer = "  quorate backup create /mnt/backups",
        subcommands = {
            BackupCommand.Create.class,
            BackupScheduleCommand.class,
            BackupCommand.ListAll.class,
            BackupCommand.Verify.class,
            BackupCommand.Restore.class,
            BackupCommand.Delete.class
        })
public final class BackupCommand extends CommandGroup {
    record Summary(
            int number,
            ClusterId cluster,
            String started,
            long bytes,
            List<BackupInfo.Shard> shards,
            List<String> provenRoutes,
            List<String> warnings) {}

    record Listed(
            int number,
            String started,
            boolean scheduled,
            long bytes,
            int shards,
            boolean complete,
            List<String> gaps,
            List<String> provenRoutes,
            long ageMillis,
            Optional<String> verified,
            Optional<String> damage,
            boolean inUse,
            List<ShardId> lastCopyOf) {
        static Listed of(BackupCondition found) {
            BackupInfo backup = found.backup();
            return new Listed(
                    backup.number(),
                    time(backup.started()),
                    backup.scheduled(),
                    backup.sizeBytes(),
                    backup.shards().size(),
                    backup.isComplete() && found.damage().isEmpty(),
                    backup.gaps(),
                    backup.provenRoutes(),
                    Math.max(
                            0, Duration.between(backup.started(), Instant.now()).toMillis()),
                    found.verified().map(BackupCommand::time),
                    found.damage(),
                    found.inUse(),
                    found.lastCopyOf());
        }

        String line() {
            return "backup " + number + " of " + started + ": " + Amount.of(shards, "shard", "shards") + ", "
                    + Amount.size(bytes) + (scheduled ? ", scheduled" : "") + ", " + age() + " old, "
                    + damage.map(why -> "damaged: " + why)
                            .or(() -> verified.map(time -> "verified " + time))
                            .orElse("not verified")
                    + (inUse ? ", in use" : "")
                    + (lastCopyOf.isEmpty() ? "" : ", may be the last copy of writes to " + lastCopyOf)
                    + (gaps.isEmpty() ? "" : ", incomplete: " + String.join("; ", gaps));
        }

        private String age() {
            Duration age = Duration.ofMillis(ageMillis);
            if (age.toMinutes() < 2) {
                return age.toSeconds() + " s";
            }
            if (age.toHours() < 2) {
                return age.toMinutes() + " min";
            }
            return age.toDays() < 2 ? age.toHours() + " h" : age.toDays() + " days";
        }
    }

    record Deleted(List<Integer> deleted) {}

    record Listing(List<Listed> backups) {}

    static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Shows progress and warnings. */
    private record Progress(Output output) implements BackupListener {
        @Override
        public void step(String description) {
            output.progress(description);
        }

        @Override
        public void step(String description, long sizeBytes) {
            step(description + ", " + Amount.size(sizeBytes));
        }

        @Override
        public LongConsumer bytes(String verb) {
            return ByteProgress.of(output, verb);
        }

        @Override
        public void warning(String text) {
            output.note("warning: " + Failures.plain(text));
        }
    }

    /** The options that name a place, and the output. */
    abstract static class OnPlace implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "PLACE",
                converter = Converters.Place.class,
                description = "A directory, or s3://bucket/prefix.")
        String place;

        @Mixin
        ArchiveOptions storage;

        @Mixin
        Output output;

        /** Opens the place for reading. */
        Backups backups() {
            return open(storage.locateBackups(place, true, output));
        }

        private Backups open(String located) {
            return storage.backups(located).withListener(new Progress(output));
        }

        /** Lets the cluster do the work if it can, and returns the exit status. */
        int run(
                ClusterOptions cluster,
                Following following,
                boolean reading,
                String outcome,
                Function<BackupJob, Optional<BackupResult>> work) {
            String located = storage.locateBackups(place, reading, output);
            Backups backups = open(located);
            String forNodes = ArchiveOptions.forNodes(located);
            return cluster.admin(
                            output::progress,
                            admin -> work.apply(new BackupJob(
                                    admin,
                                    backups,
                                    forNodes,
                                    following.detaches(),
                                    (kind, arguments, ended, own) -> following.run(
                                            admin,
                                            output,
                                            Following.Request.of(kind, arguments, Map.of("place", forNodes)),
                                            ended,
                                            own))))
                    .map(result -> print(result, outcome))
                    .orElse(ExitCode.OK.status());
        }

        /** Returns the exit status. */
        int print(BackupResult result, String outcome) {
            BackupInfo backup = result.backup();
            String started = time(backup.started());
            output.print(
                    AdminJson.write(new Summary(
                            backup.number(),
                            backup.cluster(),
                            started,
                            backup.sizeBytes(),
                            backup.shards(),
                            backup.provenRoutes(),
                            result.warnings())),
                    "backup " + backup.number() + " of " + started + " is " + outcome + ": "
                            + Amount.of(backup.shards().size(), "shard", "shards") + ", "
                            + Amount.size(backup.sizeBytes())
                            + "; each shard is consistent by itself"
                            + (backup.provenRoutes().isEmpty()
                                    ? ""
                                    : ", and the messages of " + backup.provenRoutes() + " add up"));
            return (result.partial() ? ExitCode.PARTLY : ExitCode.OK).status();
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

        Optional<Integer> number() {
            return Optional.ofNullable(number);
        }
    }

    @Command(
            name = "create",
            description = {
                "Adds a full backup to PLACE, while the cluster serves.",
                "",
                "Earlier backups stay. The cluster writes it if the nodes' backupPlaces allow PLACE, and they see it with the same key; otherwise this command does."
            },
            footer = "  quorate backup create s3://bucket/backups")
    static final class Create extends OnPlace {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Following following;

        @Override
        public Integer call() {
            return run(cluster, following, false, "written", BackupJob::create);
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the finished backups in PLACE, the oldest first, with their age and condition. It needs no cluster.",
            footer = "  quorate backup list /mnt/backups")
    static final class ListAll extends OnPlace {
        @Override
        public Integer call() {
            List<Listed> all = backups().inspect().stream().map(Listed::of).toList();
            output.print(
                    AdminJson.write(new Listing(all)),
                    all.isEmpty()
                            ? "no backups"
                            : all.stream().map(Listed::line).collect(Collectors.joining("\n")));
            return ExitCode.OK.status();
        }
    }

    @Command(
            name = "verify",
            description = "Reads a whole backup, adds up its messages, and names what is damaged. It needs no cluster.",
            footer = "  quorate backup verify /mnt/backups")
    static final class Verify extends OnBackup {
        @Override
        public Integer call() {
            return print(backups().verify(number()), "intact");
        }
    }

    @Command(
            name = "delete",
            description = {
                "Deletes backups, except for the objects that other backups share.",
                "",
                "It may run beside a schedule, and needs a cluster only with --by-cluster."
            },
            footer = "  quorate backup delete /mnt/backups --number 1,2 --yes")
    static final class Delete extends OnPlace {
        @Option(
                names = "--number",
                paramLabel = "N",
                split = ",",
                required = true,
                converter = Converters.Count.class,
                description = "The backups, as 'backup list' numbers them.")
        private List<Integer> numbers;

        @Option(
                names = "--force",
                description =
                        "Also delete a backup that is in use or unfinished, and end a scheduled run that is under way.")
        private boolean force;

        @Option(
                names = "--by-cluster",
                description = "Let the cluster delete them, with the nodes' credentials and key.")
        private boolean byCluster;

        @Mixin
        private ClusterOptions cluster;

        @Option(names = "--yes", description = "Do not ask whether the backups may be deleted.")
        private boolean confirmed;

        @Override
        public Integer call() {
            cluster.tls(); // A wrong option is refused even if the cluster is not asked.
            List<Integer> distinct = numbers.stream().distinct().sorted().toList();
            Confirmation.of(output).require(confirmed, named(distinct) + " will be deleted permanently");
            if (byCluster) {
                cluster.admin(
                                output::progress,
                                admin -> new ClusterPlaces(admin)
                                        .delete(ArchiveOptions.forNodes(place), distinct, force))
                        .forEach(new Progress(output)::warning);
            } else {
                backups().delete(distinct, force);
            }
            output.print(AdminJson.write(new Deleted(distinct)), "deleted " + named(distinct));
            return ExitCode.OK.status();
        }
    }

    static String named(List<Integer> numbers) {
        if (numbers.size() > 10) {
            return numbers.size() + " backups, from " + numbers.get(0) + " to " + numbers.get(numbers.size() - 1);
        }
        return (numbers.size() == 1 ? "backup " : "backups ")
                + numbers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    @Command(
            name = "restore",
            description = {
                "Checks a backup, and creates its shards in a cluster.",
                "",
                "The nodes may have other names, or be fewer. Nothing is overwritten.",
                "The cluster does the work where it would for 'backup create'. Otherwise, repeat the command after an interruption."
            },
            footer = "  quorate backup restore /mnt/backups")
    static final class Restore extends OnBackup {
        @Mixin
        private ClusterOptions cluster;

        @Option(
                names = "--only",
                paramLabel = "SHARD",
                split = ",",
                description =
                        "Restore only these shards, or these routes of the backup with their shards; no zones or failover. Default: everything.")
        private List<ShardId> shards = List.of();

        @Option(names = "--without-files", description = "Leave out the striped files; a later run can add them.")
        private boolean withoutFiles;

        @Option(
                names = "--independent",
                description =
                        "In another cluster, restore a test copy that has no tie to the original's standbys and successors.")
        private boolean independent;

        @Option(
                names = "--as",
                paramLabel = "NAME",
                description =
                        "Restore the one shard of --only as an independent copy under this name. Default: its own name.")
        private ShardId name;

        @Mixin
        private Following following;

        @Override
        public Integer call() {
            if (name != null && shards.size() != 1) {
                throw new CommandFailure(ExitCode.USAGE, "--as needs --only with exactly one shard");
            }
            RestoreOptions options = new RestoreOptions(
                    shards, !withoutFiles, !storage.hasEndpoint(), independent, Optional.ofNullable(name));
            return run(cluster, following, true, "restored", job -> job.restore(number(), options));
        }
    }
}
