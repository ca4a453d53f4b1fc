package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.node.DurationText;
import io.quorate.failover.backup.BackupSchedule;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets, shows or removes the cluster's backup schedule. */
@Command(
        name = "schedule",
        description = {
            "Lets the cluster back itself up to PLACE; without PLACE, shows the schedule.",
            "",
            "The nodes' backupPlaces must allow PLACE, and they use their own s3 settings and archiveKey. A run uploads only what has changed."
        },
        footer = "  quorate backup schedule s3://bucket/backups --every 1h --keep 24")
final class BackupScheduleCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PLACE",
            converter = Converters.Place.class,
            description = "A directory, or s3://bucket/prefix.")
    private String place;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = Converters.PositiveSpan.class,
            description = "The time between backups. Default: as before, or 1h.")
    private Duration every;

    @Option(
            names = "--keep",
            paramLabel = "N",
            converter = Converters.Count.class,
            description = "How many scheduled backups stay. Default: as before, or 24, or as many as PLACE has.")
    private Integer keep;

    @Option(names = "--remove", description = "End the schedule. Its backups stay.")
    private boolean remove;

    @Option(names = "--yes", description = "Do not ask at a terminal whether a lower --keep may delete backups.")
    private boolean confirmed;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output output;

    record Shown(
            String place,
            long everyMillis,
            int keep,
            Optional<Integer> lastNumber,
            Optional<String> lastComplete,
            String next,
            boolean overdue,
            List<String> problems) {
        static Shown of(ScheduleStatus status) {
            BackupSchedule schedule = status.schedule();
            return new Shown(
                    schedule.place(),
                    schedule.every().toMillis(),
                    schedule.keep(),
                    status.lastNumber(),
                    status.lastComplete().map(BackupCommand::time),
                    BackupCommand.time(status.next()),
                    status.overdue(),
                    status.problems().stream().map(Failures::plain).toList());
        }

        String text() {
            return "a backup goes to " + place + " every " + DurationText.format(Duration.ofMillis(everyMillis))
                    + ", keeping " + keep + "\nlast complete backup: " + lastComplete.orElse("none")
                    + (overdue ? " (overdue)" : "") + "; next: " + next
                    + problems.stream().map(problem -> "\nlast run: " + problem).collect(Collectors.joining());
        }
    }

    record Answer(@OrNull Optional<Shown> schedule, @IfSet List<String> warnings) {}

    @Override
    public Integer call() {
        Optional<String> wanted = wanted().map(BackupSchedule::place);
        List<String> warnings = new ArrayList<>();
        Optional<Shown> shown = cluster.admin(output::progress, admin -> {
                    BackupScheduleAdmin schedules = BackupScheduleAdmin.of(admin);
                    if (remove) {
                        schedules
                                .status()
                                .map(BackupScheduleCommand::describeEnd)
                                .ifPresent(warnings::add);
                        schedules.remove();
                        return Optional.<ScheduleStatus>empty();
                    }
                    return wanted.map(named -> set(schedules, named)).or(schedules::status);
                })
                .map(Shown::of);
        warnings.forEach(warning -> output.note("warning: " + Failures.plain(warning)));
        output.print(
                AdminJson.write(new Answer(shown, warnings)),
                shown.map(Shown::text).orElse("the cluster has no backup schedule"));
        return ExitCode.OK.status();
    }

    private static String describeEnd(ScheduleStatus ended) {
        String place = ended.schedule().place();
        return ended.lastComplete()
                        .map(time -> "the last complete backup in " + place + " is of " + BackupCommand.time(time)
                                + ", and later writes are in no backup")
                        .orElse("the schedule has made no complete backup in " + place)
                + "; 'quorate backup create' adds one";
    }

    /** Only an explicit --keep deletes backups. In a script, that stands for the consent. */
    private ScheduleStatus set(BackupScheduleAdmin schedules, String named) {
        BackupScheduleAdmin.Plan plan = schedules.plan(named, Optional.ofNullable(every), Optional.ofNullable(keep));
        if (plan.expiring().isEmpty()) {
            return schedules.set(plan.schedule());
        }
        String deletion = "--keep " + keep + " deletes " + BackupCommand.named(plan.expiring());
        Confirmation.of(output).requireAtTerminal(confirmed, deletion);
        ScheduleStatus status = schedules.set(plan.schedule());
        output.note("warning: " + deletion);
        return status;
    }

    private Optional<BackupSchedule> wanted() {
        if (remove && (place != null || every != null || keep != null)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--remove takes no PLACE, --every or --keep; a cluster has one schedule");
        }
        if (place == null && (every != null || keep != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--every and --keep need a PLACE");
        }
        try {
            return Optional.ofNullable(place)
                    .map(named -> new BackupSchedule(
                            ArchiveOptions.forNodes(named),
                            every == null ? BackupSchedule.DEFAULT_EVERY : every,
                            keep == null ? BackupSchedule.DEFAULT_KEEP : keep));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }
}
