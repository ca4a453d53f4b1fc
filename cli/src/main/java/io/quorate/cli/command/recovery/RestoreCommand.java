package io.quorate.cli.command.recovery;

import io.quorate.cli.command.raid.OnObjects;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.PlacementOptions;
import io.quorate.failover.backup.AbandonKind;
import io.quorate.failover.backup.ArchivedShard;
import io.quorate.failover.backup.ArchivedShard.Choice;
import io.quorate.failover.backup.ArchivedShard.Origin;
import io.quorate.failover.backup.ArchivedShard.Outcome;
import io.quorate.failover.backup.BackupException;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.RestorePoint;
import io.quorate.statemachine.node.FileImport;
import io.quorate.statemachine.node.RestoreProgress;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.SnapshotFile;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Makes a shard of an archive, or of a striped snapshot. */
@Command(
        name = "restore",
        description = {
            "Creates a shard from an archive, up to its end, an entry or a time, or from a snapshot that 'quorate raid"
                    + " snapshot' wrote. With --files, it starts from an application's existing files.",
            "",
            "No shard is overwritten: choose another name, or remove the old shard first. The new shard starts its own"
                    + " timeline, so it cannot be mistaken for the old shard or its standbys.",
            "",
            "Refused if the shard exists, unless --resume continues an incomplete restore. Exits with 7 if the new shard"
                    + " may lack writes, as after restoring the end of an archive that was not ended in order."
        },
        footer = {
            "  quorate restore orders --archive /mnt/archive/orders",
            "  quorate restore orders-before --archive /mnt/archive/orders --to-time 2026-12-18T09:59:00Z",
            "  quorate restore orders-monday --snapshot orders:state/monday"
        })
public final class RestoreCommand extends OnObjects implements Callable<Integer> {
    @Mixin
    private ArchiveOptions archive;

    @Option(
            names = "--archive",
            paramLabel = "PLACE",
            converter = Converters.Place.class,
            description = "Where the archive is: a directory, or s3://bucket/prefix. Default: none, with --snapshot.")
    private String place;

    @Option(
            names = "--snapshot",
            paramLabel = "SHARD:NAME",
            description = "The striped file that is the snapshot. Default: none, with --archive.")
    private Converters.ShardFile snapshot;

    @Option(
            names = "--files",
            paramLabel = "DIRECTORY",
            description = "Existing files of an application that keeps its own state. Default: none.")
    private Path files;

    @Option(
            names = "--application",
            paramLabel = "NAME",
            converter = Converters.Text.class,
            description = "The application that opens --files. Default: none.")
    private String application;

    @Option(
            names = "--apply-version",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "The version of that application with which the shard begins. Default: 1.")
    private Integer applyVersion;

    @Option(
            names = "--to-lsn",
            paramLabel = "LSN",
            converter = Converters.Position.class,
            description = "The last entry to restore. Default: the last one that there is.")
    private Lsn lsn;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            converter = Converters.Moment.class,
            description =
                    "Restore nothing later than this, as 2026-12-18T09:59:00Z; by the clocks of the shard's leaders. Default: all.")
    private Instant time;

    @Mixin
    private PlacementOptions placement;

    @Mixin
    private EngineOptions engine;

    @Option(
            names = "--independent",
            description =
                    "In another cluster, restore a test copy that has no tie to the original's standbys and successors.")
    private boolean independent;

    @Option(names = "--resume", description = "Continue an interrupted restore.")
    private boolean resume;

    @Option(
            names = "--pause",
            description =
                    "Stop before the shard takes writes, so that --resume can continue an archive with another build.")
    private boolean pause;

    @Option(
            names = "--accept",
            description = "Keep this build's outcomes where the archive has others, and record a possible loss.")
    private boolean accept;

    @Option(
            names = "--abort",
            description =
                    "Give up the unfinished restore of SHARD, also from a backup. Only shards that are not loaded yet are removed.")
    private boolean abort;

    @Option(
            names = "--acknowledge",
            description = "Accept what a restore has left out of SHARD, so that the status no longer reports it.")
    private boolean acknowledge;

    @Override
    public Integer call() {
        cluster().tls(); // wrong options are named before anything is read
        engine.consensus();
        if (abort) {
            abort();
            return ExitCode.OK.status();
        }
        if (acknowledge) {
            acknowledge();
            return ExitCode.OK.status();
        }
        if ((pause || accept) && (place == null || files != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--pause and --accept go with --archive");
        }
        if (files != null || application != null || applyVersion != null) {
            return print(restoreFiles());
        }
        if ((place == null) == (snapshot == null)) {
            throw new CommandFailure(ExitCode.USAGE, "say what to restore: either --archive or --snapshot");
        }
        if (snapshot != null && (lsn != null || time != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "a snapshot is of one entry: --to-lsn and --to-time go with --archive");
        }
        Outcome done = snapshot == null
                ? restoreArchive(archive.locateArchive(place, output()))
                : objects(snapshot.shard(), this::restoreSnapshot);
        return print(done);
    }

    private void requireAlone(String option) {
        if (resume
                || pause
                || accept
                || abort && acknowledge
                || independent
                || Stream.of(place, snapshot, files, application, applyVersion, lsn, time)
                        .anyMatch(Objects::nonNull)) {
            throw new CommandFailure(ExitCode.USAGE, option + " takes only the shard, and no source or --resume");
        }
    }

    private void acknowledge() {
        requireAlone("--acknowledge");
        withAdmin(admin -> {
            RestoreProgress.note(admin, BackupOps.Omissions.none(shard()));
            return shard();
        });
        printResult(
                Map.of("shard", shard()),
                "the status no longer reports what a restore has left out of shard " + shard());
    }

    private void abort() {
        requireAlone("--abort");
        AbandonKind.Outcome left = withAdmin(admin -> AbandonKind.run(admin, shard(), archive::backupsIfKnown));
        left.holds()
                .forEach(
                        hold -> output().note(
                                        "warning: backup " + hold.number() + " at " + hold.place()
                                                + " may stay on hold for up to seven days, because neither the nodes nor this command could release it; 'quorate backup delete --force' deletes it anyway"));
        printResult(
                Map.of("shard", shard(), "removed", left.removed(), "kept", left.kept()),
                "shard " + shard() + " has no unfinished restore now"
                        + (left.removed().isEmpty() ? "" : "; removed " + left.removed() + ", which had no data yet")
                        + (left.kept().isEmpty()
                                ? ""
                                : "; kept " + left.kept()
                                        + ", which may lack members, routes and striped files, and may take no writes until you run 'quorate standby promote'"));
    }

    /** Returns the options with which the status advises repeating this restore. */
    private List<String> source() {
        if (files != null) {
            return RestoreProgress.ofFiles(files, application, applyVersion == null ? 1 : applyVersion);
        }
        // Every reader sees the status, so it names no striped file.
        List<String> words = new ArrayList<>(
                snapshot != null
                        ? List.of("--snapshot", "{snapshot}")
                        : List.of("--archive", ArchiveOptions.forNodes(place)));
        words.addAll(accept ? List.of("--accept") : List.of());
        words.addAll(lsn == null || pause ? List.of() : List.of("--to-lsn", lsn.toString()));
        words.addAll(time == null || pause ? List.of() : List.of("--to-time", time.toString()));
        words.addAll(snapshot == null ? archive.toRepeat() : List.of());
        words.addAll(independent ? List.of("--independent") : List.of());
        return words;
    }

    private Outcome restoreFiles() {
        if (files != null && (files.toString().isEmpty() || !Files.isDirectory(files))) {
            throw new CommandFailure(ExitCode.USAGE, "--files: '" + files + "' is not a directory");
        }
        if (files == null || application == null || place != null || snapshot != null || lsn != null || time != null) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--files and --application need each other, and exclude --archive, --snapshot, --to-lsn and --to-time");
        }
        if (independent) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--independent goes with --archive or --snapshot, because files have no original");
        }
        try {
            return FileImport.run(
                    shard(),
                    application,
                    applyVersion == null ? 1 : applyVersion,
                    files,
                    from -> restoreWhole(new Origin.Imported(), from));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot import " + files + ": " + e.getMessage(), e);
        }
    }

    private int print(Outcome done) {
        printResult(
                Map.of(
                        "shard",
                        shard(),
                        "restored",
                        done.restored().last().value(),
                        "lsn",
                        done.restored().first().value(),
                        "complete",
                        !done.mayLackWrites() && !pause,
                        "warnings",
                        done.warnings()),
                "shard " + shard() + " is restored up to entry "
                        + done.restored().last() + (pause ? ", and waits for --resume" : ", and takes writes"));
        return (done.mayLackWrites() && !pause ? ExitCode.PARTLY : ExitCode.OK).status();
    }

    private Outcome restoreSnapshot(StripedStore store) throws IOException {
        try (BlockFile file = store.open(find(store, snapshot.name()))) {
            Archive from = SnapshotFile.find(file)
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.REFUSED,
                            "file " + snapshot.name()
                                    + " is no snapshot, or one of a newer build; 'quorate raid snapshot' writes one"));
            return restoreWhole(new Origin.Snapshot(snapshot.shard()), from);
        }
    }

    private Outcome restoreArchive(String found) {
        RestorePoint point;
        try {
            point = RestorePoint.of(archive.open(found), Optional.ofNullable(lsn), Optional.ofNullable(time));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.NOT_FOUND, e.getMessage(), e);
        } catch (IOException e) {
            throw ArchiveOptions.failure(e);
        }
        return restore(new Origin.Archived(ArchiveOptions.forNodes(found)), point);
    }

    private Outcome restoreWhole(Origin origin, Archive from) {
        return restore(origin, new RestorePoint(from, ArchiveRestore.Until.END, List.of()));
    }

    private Outcome restore(Origin origin, RestorePoint point) {
        Set<Choice> choices = EnumSet.allOf(Choice.class);
        choices.removeIf(choice -> !switch (choice) {
            case RESUME -> resume;
            case PAUSE -> pause;
            case ACCEPT -> accept;
            case INDEPENDENT -> independent;
        });
        return withAdmin(admin -> {
            try {
                return new ArchivedShard(
                                admin,
                                new ArchivedShard.Source(origin, point, source()),
                                new ArchivedShard.Target(
                                        shard(), placement.nodes(), placement.replicas(), engine.consensus()),
                                choices,
                                progress(point.source(), point.until()),
                                warning -> output().note("warning: " + warning))
                        .restore();
            } catch (BackupException e) { // The message may name an application's exception, which its author needs.
                boolean refused = e.reason() == BackupException.Reason.REFUSED;
                throw new CommandFailure(refused ? ExitCode.REFUSED : ExitCode.FAILED, e.getMessage(), e);
            } catch (AdminException e) {
                throw switch (e.kind()) {
                    case RESTORE_FENCED -> new CommandFailure(ExitCode.PARTLY, e.getMessage(), e);
                    case COMPLETE -> new CommandFailure(ExitCode.REFUSED, e.getMessage(), e);
                    default -> e;
                };
            }
        });
    }

    private ArchiveRestore.Progress progress(Archive from, ArchiveRestore.Until until) {
        long end = Math.min(until.lsn().value(), from.manifest().end().value());
        long[] told = {System.nanoTime()};
        return (applied, bytes) -> {
            if (System.nanoTime() - told[0] > Duration.ofSeconds(1).toNanos()) {
                told[0] = System.nanoTime();
                output().progress(bytes / 1_000_000 + " MB read, restored up to entry " + applied + " of " + end);
            }
        };
    }
}
