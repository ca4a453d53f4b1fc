package io.quorate.cli.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The contract for archives. */
class ArchiveContractTest extends CopyContract {
    @Override
    Copy begin(Shard source, Copy.Pace pace) {
        return new ShardArchive(source, pace);
    }

    @Test
    void theGapAfterAStopIsAFindingUntilItIsAcknowledged() throws IOException {
        Shard source = newSource();
        ShardArchive archive = new ShardArchive(source, Copy.Pace.PROMPT);
        archive.update();
        archive.stop().required();
        source.put("unarchived");
        source.command("snapshot take %s").required();
        source.site().start(1);

        source.command("archive start %s " + archive.place).required();

        Set<Code> alarms = archive.alarms();
        eventually("only a loss")
                .until(() -> source.findings().stream()
                        .filter(alarms::contains)
                        .toList()
                        .equals(List.of(Code.POSSIBLE_LOSS)));
        source.ask(admin -> admin.typed().possibleLosses()).stream()
                .filter(loss -> loss.shard().equals(source.id()))
                .forEach(loss ->
                        source.command("losses acknowledge --yes " + loss.id()).required());
        eventually("no finding").until(() -> source.findings().stream().noneMatch(alarms::contains));
    }

    private final class ShardArchive implements Copy {
        private final Shard source;
        private final Path place = sites.newPlace();

        ShardArchive(Shard source, Pace pace) {
            this.source = source;
            // Without the check, the command does not wait, so the contract sees the first copy being made.
            source.command("archive start %s " + place + " --no-check --keep forever --flush "
                            + (pace == Pace.PROMPT ? "1s" : "1h"))
                    .required();
        }

        @Override
        public String noun() {
            return "archive";
        }

        private boolean reaches(long lsn) {
            try {
                return Files.exists(place)
                        && Archive.find(new DirectoryArchiveStore(place))
                                .filter(archive -> archive.manifest().end().value() >= lsn)
                                .isPresent();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void update() {
            long last = source.lastWrite();
            eventually("the archive has entry " + last).until(() -> reaches(last));
        }

        private Restored restore(LocalCluster site, String name, String options) {
            Shard into = new Shard(site, name);
            return new Restored(into, into.command("restore %s --replicas 1 --archive " + place + options));
        }

        @Override
        public Set<String> keys() {
            Restored restored = restore(sites.staging(), sites.newName(), "");
            restored.answer().restored();
            return restored.shard().keys();
        }

        @Override
        public Shard stranger() {
            return Shard.create(sites.staging(), source.name());
        }

        @Override
        public Shard twin() {
            return restores().get(0).shard();
        }

        @Override
        public boolean refuses(Shard rival) {
            CopyAnswer start = rival.command("archive start %s " + place + " --flush 1s");
            return start.isRefused() || start.succeeded() && rival.isTurnedAway("archive");
        }

        @Override
        public CopyAnswer stop() {
            return source.command("archive stop %s --yes");
        }

        @Override
        public Shard dependsOn() {
            return source;
        }

        @Override
        public void damage() throws IOException {
            List<Path> objects = new ArrayList<>(Image.filesIn(place.resolve("state")));
            objects.addAll(Image.filesIn(place.resolve("log")));
            assertThat(objects).isNotEmpty();
            for (Path object : objects) {
                Files.delete(object);
            }
        }

        @Override
        public Image image() throws IOException {
            return Image.ofDirectory(place);
        }

        @Override
        public Image freeze() throws IOException {
            return image();
        }

        @Override
        public Shard reporter() {
            return source;
        }

        @Override
        public Set<Code> alarms() {
            return Set.of(Code.ARCHIVE_STOPPED, Code.POSSIBLE_LOSS);
        }

        @Override
        public boolean hasHealed() {
            return reaches(source.lastWrite())
                    && CommandRun.of("archive", "verify", place.toString()).status() == 0;
        }

        @Override
        public boolean admitsShortRestore() {
            source.put("late");
            CopyAnswer answer = restore(sites.staging(), sites.newName(), " --to-time " + Instant.now())
                    .answer();
            return !answer.restored().flag("complete") && answer.warnsOf(noun());
        }

        @Override
        public List<Restored> restores() {
            Restored restored = restore(sites.staging(), source.name(), "");
            restored.answer().restored();
            return List.of(restored);
        }
    }
}
