package io.quorate.statemachine.node.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.node.ops.NoteBoard.Note;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A map stands in for the metadata's leader. {@code UnlistedSurvivorTest} has the real one. */
class NoteOutboxTest {
    private static final PossibleLoss LOSS = loss("s-1");
    private static final EndedArchive ARCHIVE = new EndedArchive("s", "/a");
    private static final String LOSSES_OF_0_5 =
            "{\"version\":1,\"losses\":[{\"id\":\"s-1\",\"shard\":\"s\",\"message\":\"promoted\",\"timeMillis\":5}]}";

    /** Every later build must read this. */
    private static final String VERSION_1 = """
            QUORATE-OUTBOX d3c64216
            1
            {"entries":[{"note":{"key":"loss/s-1","json":"{\\"id\\":\\"s-1\\",\\"shard\\":\\"s\\",\\"message\\":\\"promoted\\",\
            \\"timeMillis\\":5}"},"sinceMillis":5,"storedIn":0}]}
            """;

    @TempDir
    private Path directory;

    private final Leader leader = new Leader();
    private long nowMillis = 1000;

    private final class Leader implements NoteOutbox.Metadata {
        final Map<String, Note> notes = new TreeMap<>();
        final List<NoteBoard.Settlement> settled = new ArrayList<>();
        final Map<String, AdminError> refusals = new HashMap<>();
        long generation = 1;
        long known = 1;
        int readings;
        boolean reachable = true;
        boolean answers = true;
        boolean replicated;

        @Override
        public NoteBoard read() {
            readings++;
            if (!reachable) {
                throw new AdminException(AdminError.NO_LEADER, "no leader");
            }
            return new NoteBoard(generation, List.copyOf(notes.values()), settled, nowMillis);
        }

        @Override
        public <Q, R> R call(AdminOperation<Q, R> operation, Q request) {
            if (request instanceof LossOps.Id id) {
                settle("loss/" + id.id());
            } else if (request instanceof EndedArchive archive
                    && archive.place().isEmpty()) {
                settle("ended-archive/" + archive.shard());
            } else if (request instanceof EndedArchive archive) {
                store(NoteKind.ENDED_ARCHIVE.encode(archive));
            } else {
                store(NoteKind.LOSS.encode((PossibleLoss) request));
            }
            if (!answers) {
                throw new AdminException(AdminError.NO_ANSWER, "no answer");
            }
            return null; // An outbox reads no reply.
        }

        void store(Note note) {
            if (refusals.containsKey(note.key())) {
                throw new AdminException(refusals.get(note.key()), "refused");
            }
            notes.put(note.key(), note);
        }

        void settle(String key) {
            nowMillis += 10;
            Optional.ofNullable(notes.remove(key))
                    .ifPresent(note -> settled.add(NoteBoard.Settlement.of(note, nowMillis)));
            nowMillis += 10;
        }

        void rebuild() {
            notes.clear();
            settled.clear();
            generation += 1_000_000;
            known = generation;
        }

        @Override
        public long knownGeneration() {
            return known;
        }

        @Override
        public boolean isReplicatedHere() {
            return replicated;
        }
    }

    private static PossibleLoss loss(String id) {
        return new PossibleLoss(id, new ShardId("s"), Optional.empty(), Optional.empty(), "promoted", 5);
    }

    private NoteOutbox start(Path dataDirectory) throws IOException {
        NoteOutbox outbox = new NoteOutbox(
                new NodeId("n1"),
                new OutboxFile(dataDirectory),
                leader,
                Duration.ofDays(1),
                () -> Instant.ofEpochMilli(nowMillis));
        outbox.load();
        return outbox;
    }

    private NoteOutbox start() throws IOException {
        return start(directory);
    }

    @Test
    void aNoteThatTheMetadataHasNotTakenSurvivesARestartUntilItIsWithdrawn() throws IOException {
        leader.reachable = false;
        start().record(LOSS);
        start().post(NoteKind.ENDED_ARCHIVE, ARCHIVE);

        NoteOutbox restarted = start();
        assertThat(restarted.undelivered(NoteKind.LOSS)).containsExactly(LOSS);
        restarted.withdraw(LOSS.id());
        restarted.poll();

        leader.reachable = true;
        start().poll();
        assertThat(leader.notes).containsOnlyKeys("ended-archive/s");
    }

    @Test
    void openNotesOfAnyWriterOutliveARestartAndRebuiltMetadata() throws IOException {
        NoteOutbox outbox = start();
        outbox.record(LOSS);
        outbox.record(loss("acknowledged"));
        leader.store(NoteKind.ENDED_ARCHIVE.encode(ARCHIVE));
        leader.settle("loss/acknowledged");
        outbox.flush();
        assertThat(outbox.undelivered(NoteKind.LOSS)).isEmpty();

        leader.rebuild();
        NoteOutbox restarted = start();
        assertThat(restarted.undelivered(NoteKind.LOSS)).containsExactly(LOSS);
        restarted.poll();

        assertThat(leader.notes).containsOnlyKeys("loss/s-1", "ended-archive/s");
        List.copyOf(leader.notes.keySet()).forEach(leader::settle);
        restarted.flush();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aCopyReplacesNoNewerNoteAndIsNotDeliveredByANodeThatServesNothing() throws IOException {
        leader.store(NoteKind.ENDED_ARCHIVE.encode(ARCHIVE));
        leader.store(NoteKind.LOSS.encode(LOSS));
        NoteOutbox outbox = start();
        outbox.poll();
        leader.rebuild();
        Note newer = NoteKind.ENDED_ARCHIVE.encode(new EndedArchive("s", "/b"));
        leader.store(newer);

        leader.known = 0;
        outbox.record(loss("own"));
        assertThat(leader.notes).containsOnlyKeys("loss/own", newer.key());

        leader.known = leader.generation;
        outbox.poll();
        assertThat(leader.notes).containsKey("loss/s-1").containsValue(newer);
    }

    @Test
    void aSettledNoteDoesNotComeBackButANewEventDoes() throws IOException {
        leader.answers = false;
        NoteOutbox outbox = start();
        outbox.post(NoteKind.ENDED_ARCHIVE, ARCHIVE);
        outbox.record(LOSS);
        outbox.flush();
        assertThat(leader.notes).hasSize(2);
        List.copyOf(leader.notes.keySet()).forEach(leader::settle);

        leader.answers = true;
        NoteOutbox restarted = start();
        restarted.poll();
        assertThat(leader.notes).isEmpty();

        restarted.post(NoteKind.ENDED_ARCHIVE, ARCHIVE);
        nowMillis += 5000;
        restarted.poll();
        assertThat(leader.notes).containsOnlyKeys("ended-archive/s");
    }

    @Test
    void theMetadataOfALostMajorityNeitherTakesNorSettlesANote() throws IOException {
        leader.known = 1_000_001;
        NoteOutbox outbox = start();
        outbox.record(LOSS);

        assertThat(leader.notes).isEmpty();
        assertThat(outbox.undelivered(NoteKind.LOSS)).containsExactly(LOSS);
    }

    @Test
    void aWithdrawalThatIsOutdatedDeletesNothing() throws IOException {
        leader.store(NoteKind.ENDED_ARCHIVE.encode(ARCHIVE));
        NoteOutbox outbox = start();
        outbox.withdraw(NoteKind.ENDED_ARCHIVE, "s", () -> false);
        outbox.poll();
        assertThat(leader.notes).hasSize(1);

        outbox.withdraw(NoteKind.ENDED_ARCHIVE, "s", () -> true);
        outbox.poll();
        assertThat(leader.notes).isEmpty();
    }

    @Test
    void oneUndeliverableNoteHoldsUpNoOther() throws IOException {
        leader.refusals.putAll(Map.of("loss/refused", AdminError.UNKNOWN_OPERATION, "loss/slow", AdminError.NO_ANSWER));
        NoteOutbox outbox = start();
        List.of("refused", "a", "slow", "b").forEach(id -> outbox.post(NoteKind.LOSS, loss(id)));

        outbox.flush();
        assertThat(leader.notes).containsOnlyKeys("loss/a");
        outbox.flush();
        assertThat(leader.notes).containsOnlyKeys("loss/a", "loss/b");
        assertThat(outbox.undelivered(NoteKind.LOSS)).containsExactlyInAnyOrder(loss("refused"), loss("slow"));
    }

    @Test
    void aNodeWithTheMetadataAndNoNoteMakesNoCall() throws IOException {
        leader.replicated = true;
        start().flush();

        assertThat(leader.readings).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFullOutboxGivesUpCopiesAndThenStopsTheStepThatWouldLoseData() throws IOException {
        List<OutboxFile.Entry> entries = new ArrayList<>();
        for (int i = 0; i < NoteBoard.MAX_NOTES; i++) {
            entries.add(new OutboxFile.Entry(NoteKind.LOSS.encode(loss("old-" + i)), 5, i == 7 ? 1 : 0));
        }
        new OutboxFile(directory).write(entries);
        leader.reachable = false;
        NoteOutbox outbox = start();

        outbox.record(LOSS);

        assertThat(outbox.post(NoteKind.ENDED_ARCHIVE, ARCHIVE)).isFalse();
        assertThatThrownBy(() -> outbox.record(loss("more"))).hasMessageContaining("1024 notes of node n1");
        assertThat(start().undelivered(NoteKind.LOSS))
                .hasSize(NoteBoard.MAX_NOTES)
                .contains(LOSS);
    }

    @Test
    void aLossThatCanBeStoredNowhereStopsTheStepThatWouldCauseIt() throws IOException {
        NoteOutbox outbox = start(directory.resolve("absent"));
        leader.reachable = false;
        assertThatThrownBy(() -> outbox.record(LOSS))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("neither");

        leader.reachable = true;
        outbox.record(loss("taken"));
        assertThat(leader.notes).containsOnlyKeys("loss/taken");
    }

    @Test
    void theLossesOfAnEarlierReleaseMoveToTheOutboxAlsoAfterACrash() throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            Files.writeString(directory.resolve("LOSSES"), LOSSES_OF_0_5);

            assertThat(start().undelivered(NoteKind.LOSS)).containsExactly(LOSS);
            assertThat(directory.resolve("LOSSES")).doesNotExist();
            assertThat(Files.readString(directory.resolve("OUTBOX"))).isEqualTo(VERSION_1);
        }
        start().poll();
        assertThat(leader.notes).containsOnlyKeys("loss/s-1");
    }

    @Test
    void aDamagedOutboxIsKeptAndReportedAsAPossibleLoss() throws IOException {
        for (String content : List.of(VERSION_1.replace("\n1\n", "\n3\n"), VERSION_1.substring(0, 60), "")) {
            Path node = Files.createTempDirectory(directory, "node");
            Files.writeString(node.resolve("OUTBOX"), content);
            new OutboxFile(node).check();
            start(node);

            String copy = "OUTBOX.damaged-" + checksum(content);
            assertThat(Files.readString(node.resolve(copy))).isEqualTo(content);
            assertThat(start(node).undelivered(NoteKind.LOSS))
                    .singleElement()
                    .satisfies(loss -> assertThat(loss.message()).contains("node n1 was damaged", copy));
        }
    }

    @Test
    void aNewerOutboxAndDamagedOrNewerLossesAreRefusedByName() throws IOException {
        assertRefused("OUTBOX", "QUORATE-OUTBOX " + checksum("2\n{}") + "\n2\n{}");
        for (String content : List.of(LOSSES_OF_0_5.substring(1), LOSSES_OF_0_5.replace(":1,", ":2,"), "")) {
            assertRefused("LOSSES", content);
        }
    }

    private void assertRefused(String name, String content) throws IOException {
        Path node = Files.createTempDirectory(directory, "node");
        Files.writeString(node.resolve(name), content);

        assertThatThrownBy(() -> start(node)).isInstanceOf(IOException.class).hasMessageContaining(name);
        assertThatThrownBy(new OutboxFile(node)::check).hasMessageContaining(name);
        assertThat(Files.readString(node.resolve(name))).isEqualTo(content);
    }

    private static String checksum(String text) {
        return HexFormat.of().toHexDigits(Bytes.utf8(text).crc32c());
    }
}
