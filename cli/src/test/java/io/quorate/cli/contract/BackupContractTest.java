package io.quorate.cli.contract;

import io.quorate.failover.backup.BackupInfo;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.ScheduleStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The contract for scheduled backups. */
class BackupContractTest extends CopyContract {
    @Override
    Copy begin(Shard source, Copy.Pace pace) {
        return new ScheduledBackups(source, pace);
    }

    private final class ScheduledBackups implements Copy {
        private final Shard source;
        private final Pace pace;
        private final Path place = sites.newPlace();
        private int number;

        ScheduledBackups(Shard source, Pace pace) {
            this.source = source;
            this.pace = pace;
            source.command("backup schedule " + place + " --keep 1000 --every " + (pace == Pace.PROMPT ? "1s" : "1h"))
                    .required();
        }

        @Override
        public String noun() {
            return "backup";
        }

        @Override
        public void update() {
            Instant since = pace == Pace.PROMPT && number > 0 ? Instant.now() : Instant.EPOCH;
            number = eventually("a backup")
                    .until(
                            () -> Backups.in(place).list().stream()
                                    .filter(backup -> backup.started().isAfter(since))
                                    .map(BackupInfo::number)
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
        }

        private Restored restore(Shard into, String options) {
            return new Restored(
                    into,
                    into.command("backup restore " + place + (number == 0 ? "" : " --number " + number) + options)
                            .required());
        }

        /** Of a backup that may have become the last copy of some writes, the newest one with those writes stays. */
        @Override
        public Set<String> keys() {
            Backups.in(place).inspect().stream()
                    .filter(backup -> backup.lastCopyOf().contains(source.id()))
                    .forEach(backup -> number = backup.backup().number());
            return restore(new Shard(sites.away(), source.name()), " --only %s")
                    .shard()
                    .keys();
        }

        @Override
        public Shard stranger() {
            return Shard.create(sites.staging(), source.name());
        }

        @Override
        public Shard twin() {
            return restore(new Shard(sites.staging(), source.name()), " --only %s")
                    .shard();
        }

        @Override
        public boolean refuses(Shard rival) {
            return rival.command("backup schedule " + place).isRefused()
                    && rival.command("backup create " + place).isRefused();
        }

        @Override
        public CopyAnswer stop() {
            return source.command("backup schedule --remove");
        }

        @Override
        public Shard dependsOn() {
            return source;
        }

        @Override
        public void damage() throws IOException {
            // The run deletes its receipts in this directory after its commit.
            eventually("the end of the run").until(() -> lastFinished() >= number);
            for (Path object : Image.filesIn(place.resolve("backup-" + number + "/data"))) {
                Files.delete(object);
            }
        }

        @Override
        public Image image() throws IOException {
            Image image = Image.ofDirectory(place);
            return () -> {
                // A run that loses its place before it has ended fails and is repeated, so no backup would be missed.
                eventually("the end of the run").until(() -> lastFinished() >= number);
                image.putBack();
            };
        }

        private int lastFinished() {
            return source.ask(admin -> BackupScheduleAdmin.of(admin).status())
                    .flatMap(ScheduleStatus::lastNumber)
                    .orElse(0);
        }

        @Override
        public void expire() {
            source.command("backup schedule " + place + " --keep 1").required();
        }

        @Override
        public Shard reporter() {
            return source;
        }

        @Override
        public Set<Code> alarms() {
            return Set.of(Code.BACKUP_DAMAGED, Code.BACKUP_RETAINED);
        }

        @Override
        public boolean admitsShortRestore() {
            Shard later = newSource();
            CopyAnswer answer = CopyAnswer.of(
                    sites.away(), "backup restore " + place + " --only " + source.name() + "," + later.name());
            return !answer.succeeded() && answer.run().out().contains(later.name());
        }

        @Override
        public List<Restored> restores() {
            return List.of(
                    restore(new Shard(sites.staging(), source.name()), ""),
                    restore(new Shard(sites.away(), source.name()), " --only %s"));
        }
    }
}
