package io.quorate.cli.command.recovery;

import io.quorate.cli.command.raid.OnObjects;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.PlacementOptions;
import io.quorate.failover.backup.AbandonKind;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.RestorePoint;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.FileImport;
import io.quorate.statemachine.node.RestoreProgress;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.node.ShardRestore.Restored;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    private List<String> warnings = List.of();
    private List<String> shortfalls = List.of();

    @Override
    public Integer call() {
        run();
        return (shortfalls.isEmpty() || pause ? ExitCode.OK : ExitCode.PARTLY).status();
    }

    private void run() {
        cluster().tls(); // wrong options are named before anything is read
        engine.consensus();
        if (abort) {
            abort();
            return;
        }
        if (acknowledge) {
            acknowledge();
            return;
        }
        if ((pause || accept) && (place == null || files != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--pause and --accept go with --archive");
        }
        if (files != null || application != null || applyVersion != null) {
            print(restoreFiles());
            return;
        }
        if ((place == null) == (snapshot == null)) {
            throw new CommandFailure(ExitCode.USAGE, "say what to restore: either --archive or --snapshot");
        }
        if (snapshot != null && (lsn != null || time != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "a snapshot is of one entry: --to-lsn and --to-time go with --archive");
        }
        Restored done = snapshot == null
                ? restoreArchive(archive.locateArchive(place, output()))
                : objects(snapshot.shard(), this::restoreSnapshot);
        print(done);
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

    private Restored restoreFiles() {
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
                    from -> restore(from, Optional.empty(), ArchiveRestore.Until.END));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot import " + files + ": " + e.getMessage(), e);
        }
    }

    private void print(Restored done) {
        printResult(
                Map.of(
                        "shard",
                        shard(),
                        "restored",
                        done.last().value(),
                        "lsn",
                        done.first().value(),
                        "complete",
                        shortfalls.isEmpty() && !pause,
                        "warnings",
                        warnings),
                "shard " + shard() + " is restored up to entry " + done.last()
                        + (pause ? ", and waits for --resume" : ", and takes writes"));
    }

    private Restored restoreSnapshot(StripedStore store) throws IOException {
        try (BlockFile file = store.open(find(store, snapshot.name()))) {
            Archive from = SnapshotFile.find(file)
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.REFUSED,
                            "file " + snapshot.name()
                                    + " is no snapshot, or one of a newer build; 'quorate raid snapshot' writes one"));
            return restore(from, Optional.empty(), ArchiveRestore.Until.END);
        }
    }

    private Restored restoreArchive(String found) {
        RestorePoint point;
        try {
            point = RestorePoint.of(archive.open(found), Optional.ofNullable(lsn), Optional.ofNullable(time));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.NOT_FOUND, e.getMessage(), e);
        } catch (IOException e) {
            throw ArchiveOptions.failure(e);
        }
        shortfalls = Stream.concat(
                        point.shortfalls().stream(),
                        Stream.of("the outcomes of its entries are not checked, so acknowledged writes may be missing")
                                .filter(any -> accept))
                .toList();
        return restore(point.source(), Optional.of(ArchiveOptions.forNodes(found)), point.until());
    }

    private Restored restore(Archive from, Optional<String> forNodes, ArchiveRestore.Until until) {
        boolean exists = withAdmin(this::exists);
        if (exists && !resume && snapshot != null && snapshot.shard().equals(shard())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "shard " + shard() + " exists: choose another name; removing it would destroy the snapshot");
        }
        if (exists && !resume) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "shard " + shard()
                            + " exists: choose another name, or remove it; --resume goes on with one that an earlier restore left"
                            + " incomplete");
        }
        warnings = files == null
                ? Stream.concat(omissions(from.manifest()).stream(), shortfalls.stream())
                        .toList()
                : List.of();
        return withAdmin(admin -> {
            ShardRestore restore = new ShardRestore(admin, from, forNodes, until, progress(from, until));
            restore = accept ? restore.acceptingOutcomes() : restore;
            return restore(independent ? restore.independent() : restore, from.manifest());
        });
    }

    /** An archive or a snapshot does not record what else its shard had, so these hold for every restore. */
    private List<String> omissions(ArchiveManifest manifest) {
        String source = snapshot == null ? "the archive" : "the snapshot";
        return List.of(
                source + " carries over none of the standbys, slots and striped files of shard " + manifest.shard()
                        + ", nor its arbiter, its tiering policy or its cluster's backup schedule; set up again those that it had",
                "shard " + shard() + " is not archived; run 'quorate archive start' with a new place if it should be");
    }

    private void warnOfOriginal(ShardRestore restore, ArchiveManifest manifest) {
        warn(restore.warning()
                .orElse((snapshot == null ? "the archive" : "the snapshot")
                        + " does not tell whether the original shard " + manifest.shard()
                        + " still takes writes, or a standby has taken its place, and this restore stops neither; check"
                        + " both before you move its clients"));
    }

    private void warn(String warning) {
        warnings = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
        output().note("warning: " + warning);
    }

    private boolean exists(ClusterAdmin admin) {
        for (ShardInfo record : admin.typed().shards()) {
            if (record.descriptor().shard().equals(shard())) {
                return true;
            }
        }
        return false;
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

    private Restored restore(ShardRestore restore, ArchiveManifest manifest) {
        ShardRecord reserved =
                restore.reserve(shard(), placement.nodes(), placement.replicas(), engine.consensus(), source());
        try {
            restore.load(reserved);
        } catch (IOException e) {
            throw brokeOff(
                    e,
                    restore.releaseIfRefused(reserved, e)
                            ? "was not created, and its name is free"
                            : "is not complete, and takes no writes: repeat this with --resume, or remove it");
        }
        warnings.forEach(warning -> output().note("warning: " + warning));
        try {
            if (pause) {
                Lsn last = restore.pause(reserved);
                return new Restored(last, last);
            }
            Restored done = restore.open(reserved);
            if (files == null) {
                warnOfOriginal(restore, manifest);
                restore.warningOfMessages(shard()).ifPresent(this::warn);
            }
            return done;
        } catch (IOException | AdminException e) {
            if (e instanceof AdminException held && held.error().equals(LineageOperations.RESTORE_FENCED)) {
                throw new CommandFailure(ExitCode.PARTLY, e.getMessage(), e);
            }
            if (e instanceof AdminException refusal && refusal.error().equals(ShardRestore.COMPLETE)) {
                throw new CommandFailure(ExitCode.REFUSED, e.getMessage(), e);
            }
            throw brokeOff(e, "is there, and may or may not take writes: repeat this with --resume, or look at it");
        }
    }

    private CommandFailure brokeOff(Exception cause, String then) {
        return new CommandFailure(ExitCode.FAILED, cause.getMessage() + "; shard " + shard() + " " + then, cause);
    }
}
