package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The operator sequences of a bank, unchanged, must fail with each bug in the cut of a backup or in the counts of messages. */
@Tag("chaos")
class PlantedBankBugsTest {
    private static final String BACKUPS = "backupsOfABusyBankAddUp";
    private static final String PROMOTIONS = "aBankIsPromotedWithALaggingStandbyAtEachSite";
    private static final String RESTORES = "aBankNamesWhatTheRestoreOfOneShardHasUndone";

    private static final Patch LATE_COPIES =
            ofBackup("ShardBackup", "if (cut.isPresent()) { return cut.get().download(shard); }", "");

    enum PlantedBug {
        THE_COPIES_ARE_NOT_FROM_THE_CUT(BACKUPS, "fails its verification", LATE_COPIES),
        NEITHER_THE_BACKUP_NOR_ITS_VERIFICATION_KEEPS_THE_CUT(
                BACKUPS,
                "no sound cut",
                LATE_COPIES,
                ofBackup("StoredBackup", "RouteGroup.doubt(found)", "Optional.empty()")),
        A_RECEIVER_IS_NOT_REFILLED(
                PROMOTIONS, "do not explain", ofTables("messages.SenderChannels", "(lacks ? lacking : left)", "left")),
        UNDONE_MESSAGES_ARE_NOT_NAMED(
                PROMOTIONS,
                "do not explain",
                ofTables("messages.RouteAudit", "if (ahead.isEmpty())", "if (ahead != null)")),
        A_LOSS_COUNTS_ONE_MESSAGE_TOO_MANY(
                RESTORES,
                "do not explain",
                ofTables("messages.MessageLosses", "Math.max(loss.count(), listed)", "listed + 1"));

        private final String scenario;
        private final String symptom;
        private final List<Patch> patches;

        PlantedBug(String scenario, String symptom, Patch... patches) {
            this.scenario = scenario;
            this.symptom = symptom;
            this.patches = List.of(patches);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theMessagesDoNotAddUpWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        PatchedTestRun run = new PatchedTestRun("tests", "io.quorate.tests.sequences.SequenceScenariosTest");

        assertThat(run.failureOf(bug.scenario, bug.patches, directory)).contains("MESSAGES_ADD_UP", bug.symptom);
    }

    private static Patch ofBackup(String className, String before, String after) {
        return Patch.ofMain("failover/backup", "io.quorate.failover.backup." + className, before, after);
    }

    private static Patch ofTables(String className, String before, String after) {
        return Patch.ofMain("state-machine/tables", "io.quorate.tables." + className, before, after);
    }
}
