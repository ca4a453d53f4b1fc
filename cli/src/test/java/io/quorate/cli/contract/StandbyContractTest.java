package io.quorate.cli.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.contract.Copy.Pace;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The contract for standbys. A promotion is their restore. */
class StandbyContractTest extends CopyContract {
    @Override
    Copy begin(Shard source, Pace pace) {
        return new Standby(source, pace);
    }

    @Test
    void aDetachmentWarnsOnlyIfTheStandbyCannotBeCompleted() throws IOException {
        Shard source = newSource();
        Copy copy = copyOf(source, Pace.PROMPT);
        source.command("slots pause %s standby").required();
        source.put("late");
        assertThat(copy.stop().required().warnsOf("standby")).isTrue();

        source.command("standby attach %s " + sites.away().servers()).required();
        assertThat(copy.stop().required().warnings()).isEmpty();
        assertThat(copy.keys()).contains("late");
    }

    private final class Standby implements Copy {
        private final Shard source;
        private final Shard standby;

        Standby(Shard source, Pace pace) {
            this.source = source;
            this.standby = new Shard(sites.away(), source.name());
            standby.command("standby create %s --replicas 1").required();
            attach(source, pace == Pace.PROMPT ? "" : " --linger 1s").required();
        }

        private CopyAnswer attach(Shard primary, String options) {
            return primary.command("standby attach %s " + standby.site().servers() + options);
        }

        @Override
        public String noun() {
            return "standby";
        }

        @Override
        public void update() {
            long last = source.lastWrite();
            eventually("the standby has entry " + last).until(() -> standby.end() >= last);
        }

        @Override
        public Set<String> keys() {
            return standby.keys();
        }

        @Override
        public Shard stranger() {
            return Shard.create(sites.staging(), source.name());
        }

        /** The backup comes after the last confirmation, so that the twin's log continues the standby's. */
        @Override
        public Shard twin() {
            long last = source.lastWrite();
            eventually("a confirmation")
                    .until(() -> source.slot("standby").orElseThrow().confirmed() >= last);
            return restoredFromBackup(source);
        }

        @Override
        public boolean refuses(Shard rival) {
            attach(rival, "").required();
            return rival.isTurnedAway("standby") && rival.findings().contains(Code.STANDBY_STOPPED);
        }

        @Override
        public CopyAnswer stop() {
            return source.command("standby detach %s --yes");
        }

        @Override
        public Shard dependsOn() {
            return source;
        }

        /** The leader does the same to a slot that retains too much. */
        @Override
        public void damage() {
            source.command("slots pause %s standby").required();
            Lsn confirmed = new Lsn(source.slot("standby").orElseThrow().confirmed());
            source.ask(admin -> admin.typed()
                    .changeSlot(
                            source.id(), new SlotCommand(SlotCommand.Operation.INVALIDATE, "standby", confirmed, 0)));
        }

        @Override
        public Image image() throws IOException {
            return Image.ofNode(standby.site());
        }

        @Override
        public Shard reporter() {
            return source;
        }

        @Override
        public Set<Code> alarms() {
            return Set.of(Code.STANDBY_STOPPED);
        }

        @Override
        public boolean hasHealed() {
            return standby.end() >= source.lastWrite();
        }

        @Override
        public boolean admitsShortRestore() {
            source.command("slots pause %s standby").required();
            source.put("late");
            long late = source.lastWrite();
            long promotion =
                    standby.command("standby promote %s --yes").required().number("lsn");
            return promotion <= late && !standby.keys().contains("late");
        }

        @Override
        public List<Restored> restores() {
            return List.of(new Restored(
                    standby, standby.command("standby promote %s --yes").required()));
        }
    }
}
