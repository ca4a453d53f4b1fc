package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.DefaultKeep;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveCheck;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchiveNotes;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Archives: the log of a shard outside of the cluster. */
@Command(
        name = "archive",
        description = {
            "Stores a shard's log and copies of its state outside the cluster, for point-in-time restore.",
            "",
            "The leader archives committed entries asynchronously. While the archive is unavailable, the cluster"
                    + " retains the log. 'quorate restore' creates a shard from an archive."
        },
        footer = {
            "  quorate archive start orders /mnt/archive/orders --keep 720h",
            "  quorate archive list /mnt/archive/orders",
            "  quorate archive verify /mnt/archive/orders"
        },
        subcommands = {
            ArchiveCommand.Start.class,
            ArchiveCommand.Stop.class,
            ArchiveCommand.ListPieces.class,
            ArchiveCommand.Verify.class
        })
public final class ArchiveCommand extends CommandGroup {
    private static final String SLOT = "archive";

    private static ArchiveNotes notesOf(Archive archive) {
        try {
            return archive.notes();
        } catch (IOException e) {
            throw ArchiveOptions.failure(e);
        }
    }

    /** Starts. */
    @Command(
            name = "start",
            description = {
                "Begins to archive a shard.",
                "",
                "The nodes' archivePlaces must allow PLACE. A directory must be shared by all nodes of the shard under the same path. For S3, nodes find credentials"
                        + " as the AWS tools do, and other settings under 's3' in their configuration. An existing archive of this"
                        + " shard is continued. 'quorate standby list' shows the progress.",
                "",
                "First each voter writes and deletes a small object there. The command is refused if the leader cannot, and warns of"
                        + " other voters that cannot. A new archive is also refused if the voters do not share its directory.",
                "",
                "It then waits until the archive can be restored. If that takes longer than --timeout, it warns, and the copy goes on."
            },
            footer = "  quorate archive start orders /mnt/archive/orders --flush 10s --keep 720h")
    static final class Start extends OnShards {
        @Parameters(
                index = "1",
                paramLabel = "PLACE",
                converter = Converters.Place.class,
                description =
                        "A directory without spaces, or s3://bucket/prefix. Each shard of a route gets PLACE/SHARD.")
        private String given;

        @Option(
                names = "--flush",
                paramLabel = "TIME",
                defaultValue = "60s",
                converter = Converters.Time.class,
                description =
                        "The longest time that an entry waits to be archived; a bare number is seconds. Default: ${DEFAULT-VALUE}")
        private Duration flush;

        @Option(
                names = "--state-every",
                paramLabel = "TIME",
                defaultValue = "24h",
                converter = Converters.Span.class,
                description =
                        "How often the whole state is archived, too: a restore begins there. Default: ${DEFAULT-VALUE}")
        private Duration state;

        @Option(
                names = "--keep",
                paramLabel = "TIME",
                converter = KeepConverter.class,
                description =
                        "How far back a restore must reach, or forever. Default: 30d, or that of the running archive.")
        private Duration keep;

        @Option(
                names = "--max-backlog",
                paramLabel = "BYTES",
                defaultValue = "0",
                converter = Converters.Room.class,
                description =
                        "The shard refuses writes while more log than this awaits archiving; 0 for no limit. Default:"
                                + " ${DEFAULT-VALUE}")
        private long maxBacklogBytes;

        @Option(
                names = "--compress",
                paramLabel = "HOW",
                defaultValue = "zstd",
                description = "none, lz4 (quick) or zstd (smaller). Default: ${DEFAULT-VALUE}")
        private Compression compression;

        @Option(
                names = "--no-check",
                description =
                        "Start even if the shard's leader cannot write to the place now, and do not wait for the first copy.")
        private boolean unchecked;

        /** Each shard of a route may have a running archive with its own value. */
        private Duration chosenKeep;

        private String place() {
            return isInRoute() ? given + (given.endsWith("/") ? "" : "/") + shard() : given;
        }

        private ArchiveTarget target(Duration kept) {
            try {
                return new ArchiveTarget(
                        ArchiveOptions.forNodes(place()), compression, flush, state, kept, maxBacklogBytes);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
            }
        }

        @Override
        public void run() {
            String place = place();
            String where =
                    target(keep == null ? DefaultKeep.OF_NEW_ARCHIVE : keep).place();
            FormerS3Place.of(place).ifPresent(former -> output().note(former.describe()));
            Logged answer = withAdmin(admin -> {
                if (!unchecked) {
                    admin.checkArchive(shard(), where).forEach(output()::note);
                }
                chosenKeep = keep == null ? DefaultKeep.of(NodeModules.calls(admin), shard(), where) : keep;
                ArchiveTarget target = target(chosenKeep);
                // A repeated start must name the target as the slot has it.
                boolean marked = admin.typed().slots(shard()).stream()
                        .filter(slot -> slot.name().equals(SLOT) && ArchiveTarget.isOne(slot.target()))
                        .map(slot -> ArchiveTarget.parse(slot.target()).marked())
                        .findAny()
                        .orElseGet(() -> !unchecked
                                && ArchiveTarget.getsMarker(
                                        target.place(),
                                        admin.typed().leader(shard()).versions()));
                SlotCommand command = new SlotCommand(
                        Operation.CREATE,
                        SLOT,
                        Lsn.ZERO,
                        0,
                        target.withMarker(marked).toString(),
                        false);
                Logged started = admin.typed().changeSlot(shard(), command);
                if (!unchecked) {
                    admin.awaitArchive(shard()).ifPresent(output()::note);
                }
                return started;
            });
            String kept = KeepConverter.format(chosenKeep);
            printResult(
                    Map.of("shard", shard(), "place", place, "lsn", answer.lsn(), "keep", kept),
                    "shard " + shard() + " is archived to " + place + ", with --keep " + kept);
        }
    }

    /** Stops. */
    @Command(
            name = "stop",
            description = "Stops archiving a shard, and keeps the archive.",
            footer = "  quorate archive stop orders --yes")
    static final class Stop extends OnShards {
        @Option(names = "--yes", description = "Do not ask before stopping.")
        private boolean confirmed;

        @Override
        public void run() {
            Confirmation.of(output())
                    .require(confirmed || isInRoute(), "later writes to " + shard() + " are not archived");
            SlotCommand command = SlotCommand.of(Operation.DROP, SLOT);
            Logged answer = withAdmin(admin -> {
                boolean reported = !LapseNotices.ofArchive(admin, shard()).isEmpty();
                try {
                    return admin.typed().changeSlot(shard(), command);
                } catch (AdminException e) {
                    if (hasEnded(admin, e)
                            && (LapseNotices.withdraw(admin, shard(), output())
                                    || reported
                                            && LapseNotices.ofArchive(admin, shard())
                                                    .isEmpty())) {
                        return new Logged(Lsn.ZERO);
                    }
                    throw e;
                }
            });
            printResult(
                    output().withWarnings(Map.of("shard", shard(), "lsn", answer.lsn()), answer.warnings()),
                    "shard " + shard() + " is archived no more");
        }

        /** Returns whether the slot could not be dropped because it went with the role of primary. */
        private boolean hasEnded(ClusterAdmin admin, AdminException refusal) {
            return refusal.error().equals("UNKNOWN_SHARD")
                    || refusal.error().equals("REFUSED")
                            && (admin.typed().leader(shard()).isStandby()
                                    || admin.typed().slots(shard()).stream()
                                            .map(SlotInfo::name)
                                            .noneMatch(SLOT::equals));
        }
    }

    /** Lists. */
    @Command(
            name = "list",
            description = "Shows what an archive can restore.",
            footer = "  quorate archive list /mnt/archive/orders --json")
    static final class ListPieces implements Runnable {
        @Mixin
        private Output output;

        @Mixin
        private ArchiveOptions archive;

        @Parameters(
                paramLabel = "PLACE",
                converter = Converters.Place.class,
                description = "Where the archive is: a directory, or s3://bucket/prefix.")
        private String place;

        @Override
        public void run() {
            Archive found = archive.open(archive.locateArchive(place, output));
            ArchiveManifest manifest = found.manifest();
            Optional<Instant> ended = notesOf(found).endOf(manifest);
            List<Map<String, Object>> pieces = manifest.pieces().stream()
                    .map(piece -> Map.<String, Object>of(
                            "kind",
                            piece.kind().name().toLowerCase(Locale.ROOT),
                            "first",
                            piece.first().value(),
                            "last",
                            piece.last().value(),
                            "fromMillis",
                            manifest.times()
                                    .of(piece.first(), piece.fromMillis())
                                    .toEpochMilli(),
                            "toMillis",
                            manifest.times().of(piece.last(), piece.toMillis()).toEpochMilli(),
                            "bytes",
                            piece.bytes()))
                    .toList();
            long bytes =
                    manifest.pieces().stream().mapToLong(ArchivePiece::bytes).sum();
            output.print(
                    Map.of(
                            "shard",
                            manifest.shard().value(),
                            "application",
                            manifest.application(),
                            "version",
                            manifest.version(),
                            "end",
                            manifest.end().value(),
                            "ended",
                            ended.isPresent(),
                            "pieces",
                            pieces),
                    "shard " + manifest.shard() + " (application " + manifest.application() + "): can restore "
                            + manifest.range() + "; " + Amount.of(pieces.size(), "piece", "pieces") + ", " + bytes
                            + " bytes"
                            + ended.map(time -> "; ended in order at " + time).orElse(""));
        }
    }

    /** Verifies. */
    @Command(
            name = "verify",
            description = "Reads a whole archive and checks its integrity, without restoring it.",
            footer = "  quorate archive verify /mnt/archive/orders")
    static final class Verify implements Callable<Integer> {
        @Mixin
        private Output output;

        @Mixin
        private ArchiveOptions archive;

        @Parameters(
                paramLabel = "PLACE",
                converter = Converters.Place.class,
                description = "Where the archive is: a directory, or s3://bucket/prefix.")
        private String place;

        @Override
        public Integer call() {
            Archive found = archive.open(archive.locateArchive(place, output));
            List<String> problems = new ArrayList<>(found.manifest().holes());
            ArchiveNotes notes = notesOf(found);
            long entries = 0;
            for (ArchivePiece piece : found.manifest().pieces()) {
                output.progress("reading " + piece.name());
                try {
                    ArchiveCheck check = new ArchiveCheck(piece);
                    found.read(piece, check::read);
                    check.end();
                    entries += check.entries();
                    if (notes.isDamaged(piece)) {
                        found.noteCheck(piece, true);
                    }
                } catch (ArchiveDamagedException e) {
                    problems.add(e.getMessage());
                    found.noteCheck(piece, false);
                } catch (IOException e) {
                    problems.add(e.getMessage());
                }
            }
            List<String> strays;
            try {
                strays = found.strays();
            } catch (IOException e) {
                throw ArchiveOptions.failure(e);
            }
            StringBuilder text = new StringBuilder();
            problems.forEach(problem -> text.append(problem).append(System.lineSeparator()));
            text.append(problems.isEmpty() ? "whole: " : "NOT WHOLE: ")
                    .append(Amount.entries(entries))
                    .append(" in ")
                    .append(Amount.of(found.manifest().pieces().size(), "piece", "pieces"));
            if (!strays.isEmpty()) {
                text.append("; ")
                        .append(Amount.of(strays.size(), "object belongs", "objects belong"))
                        .append(" to no piece, and may be removed if nobody writes just now: ")
                        .append(strays);
            }
            output.print(
                    Map.of("whole", problems.isEmpty(), "entries", entries, "problems", problems, "strays", strays),
                    text.toString());
            return problems.isEmpty() ? ExitCode.OK.status() : ExitCode.FAILED.status();
        }
    }
}
