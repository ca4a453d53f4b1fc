package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins what backups and restores keep in the metadata. Add texts, but change none. */
class StoredFormsTest {
    private static final UUID ID = new UUID(1, 2);
    private static final ShardId ORDERS = new ShardId("orders");
    private static final ScheduleOps.Wanted WANTED = new ScheduleOps.Wanted(new ScheduleOps.Marker(ID, "/b"), 1000, 24);

    private static void assertStoredAs(Record value, String text) throws IOException {
        String json = text.replace("\n", "");
        assertThat(AdminJson.write(value).toString()).isEqualTo(json);
        assertThat(AdminJson.read(Json.MAPPER.readTree(json), value.getClass())).isEqualTo(value);
    }

    @Test
    void theScheduleStays() throws IOException {
        assertStoredAs(
                new StoredSchedule(ID, "/b", 1000, 24, 5, new StoredSchedule.History(3, 7, 9, 1, List.of("full"))),
                """
                {"id":"00000000-0000-0001-0000-000000000002","place":"/b","everyMillis":1000,"keep":24,"sinceMillis":5,
                "history":{"number":3,"completeMillis":7,"attemptMillis":9,"failures":1,"problems":["full"]}}""");
    }

    @Test
    void theLedgerStays() throws IOException {
        ScheduleLedger.PlaceReport report = new ScheduleLedger.PlaceReport(
                List.of(1, 2),
                List.of(2),
                Optional.of("a"),
                List.of(1),
                List.of(ORDERS),
                List.of(3),
                Optional.of("b"),
                Optional.of("c"),
                Optional.of("d"));
        assertStoredAs(
                new ScheduleLedger(5, 6, List.of(new ScheduleLedger.Commits(ID, 7)), Optional.of(WANTED), report), """
                {"declaredMillis":5,"series":6,"commits":[{"marker":"00000000-0000-0001-0000-000000000002","count":7}],
                "lapsed":{"marker":{"id":"00000000-0000-0001-0000-000000000002",
                "place":"/b"},"everyMillis":1000,"keep":24},"place":{"kept":[1,2],"damaged":[2],"damage":"a","lastCopies":[1],
                "lastCopyOf":["orders"],"lostCopies":[3],"unusable":"b","unwritable":"c","undeleted":"d"}}""");
    }

    @Test
    void aNodesCopyOfTheScheduleStaysAndIsIgnoredIfDamagedOrForeign(@TempDir Path directory) throws IOException {
        String text = """
                {"version":1,"cluster":"00000000-0000-0001-0000-000000000002","declaration":{"millis":5,"wanted":{"marker":
                {"id":"00000000-0000-0001-0000-000000000002","place":"/b"},"everyMillis":1000,"keep":24}}}""";
        ScheduleDeclaration declaration = new ScheduleDeclaration(5, Optional.of(WANTED));
        assertStoredAs(new ScheduleCopies.Stored(1, new ClusterId(ID), declaration), text);
        Path file = Files.writeString(directory.resolve(ScheduleCopies.FILE), text);

        assertThat(ScheduleCopies.read(file, new ClusterId(ID))).isEqualTo(declaration);
        assertThat(ScheduleCopies.read(file, new ClusterId(new UUID(3, 4))).wanted())
                .isEmpty();
        Files.writeString(file, text.substring(0, 100));
        assertThat(ScheduleCopies.read(file, new ClusterId(ID)).wanted()).isEmpty();
    }

    @Test
    void aCopyOfALapsedScheduleStays() throws IOException {
        assertStoredAs(new ScheduleDeclaration(5, Optional.empty(), Optional.of(WANTED)), """
                {"millis":5,"lapsed":{"marker":{"id":"00000000-0000-0001-0000-000000000002","place":"/b"},
                "everyMillis":1000,"keep":24}}""");
    }

    @Test
    void theLostFilesStay() throws IOException {
        assertStoredAs(
                new LossOps.Losses(List.of(new PossibleLoss("a", ORDERS, Optional.empty(), Optional.of("f"), "", 5))),
                """
                {"losses":[{"id":"a","shard":"orders","file":"f","message":"","timeMillis":5}]}""");
    }

    @Test
    void theArgumentsAndMemosStay() throws IOException {
        assertStoredAs(new BackupKind.Arguments("/b", ID), """
                {"place":"/b","id":"00000000-0000-0001-0000-000000000002"}""");
        assertStoredAs(new BackupProcedure.Claim(ID, 3), """
                {"backup":"00000000-0000-0001-0000-000000000002","number":3}""");
        assertStoredAs(
                new RestoreKind.Arguments(
                        "s3://b/p", 3, ID, List.of(ORDERS), true, true, false, Optional.empty(), List.of()),
                """
                {"place":"s3://b/p","number":3,"backup":"00000000-0000-0001-0000-000000000002","shards":["orders"],
                "whole":true,"files":true,"independent":false}""");
        assertStoredAs(new BackupReport.Notes(List.of("a", "b"), List.of("b")), """
                {"warnings":["a","b"],"gaps":["b"]}""");
    }

    @Test
    void theReportStays() throws IOException {
        BackupInfo.Shard shard = new BackupInfo.Shard(ORDERS, "raft", 380, 1, Optional.of("/b/state"));
        BackupInfo backup = new BackupInfo(
                3, new ClusterId(ID), Instant.ofEpochMilli(7), false, List.of(shard), List.of("a"), List.of());
        assertStoredAs(new BackupResult(backup, List.of("a"), true), """
                {"backup":{"number":3,"cluster":"00000000-0000-0001-0000-000000000002","started":"1970-01-01T00:00:00.007Z",
                "scheduled":false,"shards":[{"shard":"orders","consensus":"raft","bytes":380,"files":1,"archive":"/b/state"}],
                "gaps":["a"]},"warnings":["a"],"partial":true}""");
    }

    @Test
    void theCutInAReceiptStays() throws IOException {
        assertStoredAs(new RouteCut.Mark(ID, 2, false, Optional.of("why")), """
                {"id":"00000000-0000-0001-0000-000000000002","shards":2,"proven":false,"doubt":"why"}""");
    }

    @Test
    void anUnfinishedRestoreUnderAnotherNameStays() throws IOException {
        Mark mark = new Mark(ORDERS, ID, new UUID(3, 4), Stage.PLANNED, 0);
        assertStoredAs(mark.continuedBy(List.of("backup", "restore"), Generation.FIRST, false), """
                {"shard":"orders","backup":"00000000-0000-0001-0000-000000000002",
                "group":"00000000-0000-0003-0000-000000000004","stage":"PLANNED","files":0,
                "pending":{"generation":1,"command":["backup","restore"]}}""");
        assertStoredAs(
                new RestoreKind.Arguments(
                        "/b", 3, ID, List.of(new ShardId("x")), false, true, false, Optional.of(ORDERS), List.of()),
                """
                {"place":"/b","number":3,"backup":"00000000-0000-0001-0000-000000000002","shards":["x"],
                "whole":false,"files":true,"independent":false,"copied":"orders"}""");
    }

    @Test
    void theMarkOfARestoreIsThatOfRelease03() throws IOException {
        assertStoredAs(new Mark(ORDERS, ID, new UUID(3, 4), Stage.CONFIGURED, 2), """
                {"shard":"orders","backup":"00000000-0000-0001-0000-000000000002",
                "group":"00000000-0000-0003-0000-000000000004","stage":"CONFIGURED","files":2}""");
    }
}
