package io.quorate.paxos.storage;

import static io.quorate.paxos.storage.Records.A;
import static io.quorate.paxos.storage.Records.B;
import static io.quorate.paxos.storage.Records.CLUSTER;
import static io.quorate.paxos.storage.Records.FIRST;
import static io.quorate.paxos.storage.Records.SEGMENT_BYTES;
import static io.quorate.paxos.storage.Records.SELF;
import static io.quorate.paxos.storage.Records.batch;
import static io.quorate.paxos.storage.Records.state;
import static io.quorate.paxos.storage.Records.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.paxos.core.Vote;
import io.quorate.paxos.storage.AcceptorLogException.Reason;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.segment.EntryPosition;
import io.quorate.wal.segment.LogRepair;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log of three segments, of which something is changed or lost. */
class AcceptorDamageTest {
    private static final int SLOTS = 8;
    private static final int PAYLOAD_BYTES = 1000;

    private final MemoryDisk disk = new MemoryDisk();
    private AcceptorFiles files;

    @BeforeEach
    void writeThreeSegments() throws IOException {
        files = open(disk);
        files.write(batch(A, FIRST));
        for (int slot = 0; slot < SLOTS; slot++) {
            files.write(batch(A, vote(slot, 1, PAYLOAD_BYTES)));
        }
        assertThat(disk.segments()).hasSize(3);
    }

    private static AcceptorFiles open(MemoryDisk disk) throws AcceptorLogException {
        return new AcceptorFiles(disk, CLUSTER, SELF, SEGMENT_BYTES);
    }

    private static AcceptorLogException refusal(MemoryDisk disk, Reason reason) {
        AcceptorLogException refusal = catchThrowableOfType(AcceptorLogException.class, () -> open(disk));
        assertThat(refusal).isNotNull().hasMessageNotContaining("wal repair");
        assertThat(refusal.reason()).isEqualTo(reason);
        return refusal;
    }

    private MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk();
        disk.names().forEach(name -> copy.put(name, disk.get(name)));
        return copy;
    }

    private EntryPosition positionOf(long slot) {
        return files.index().position(A, slot).orElseThrow();
    }

    private String fileOf(long slot) {
        return positionOf(slot).file(disk).getFileName().toString();
    }

    private List<Vote> read(long from, long to) {
        try (VoteReader reader = files.reader()) {
            return reader.read(A, from, to, Long.MAX_VALUE);
        }
    }

    private void collectAll() throws IOException {
        for (int steps = 0; files.isCollectionDue(); steps++) {
            assertThat(steps).isLessThan(100);
            files.collect(2000);
        }
    }

    @Test
    void aChangedBitInAnyVoteIsNamedByFileAndOffsetAtTheStartAlsoAfterAKill() {
        for (int slot = 0; slot < SLOTS; slot++) {
            EntryPosition position = positionOf(slot);
            for (int at = 0; at < position.bytes(); at += at < 100 ? 3 : 211) {
                MemoryDisk damaged = copy();
                damaged.flip(fileOf(slot), position.offset() + at);

                assertThat(refusal(damaged, Reason.DAMAGED))
                        .hasMessageContaining(fileOf(slot) + " at offset " + position.offset())
                        .hasMessageContaining("Do not repair it");
            }
        }
    }

    @Test
    void aRewriteReplacesEverySegmentAndKeepsTheLiveVotes() throws IOException {
        List<Vote> live = read(0, SLOTS - 1);
        List<String> before = List.copyOf(disk.segments());

        CompletableFuture<Void> done = files.requestRewrite();
        collectAll();

        assertThat(done).isCompleted();
        assertThat(disk.segments()).doesNotContainAnyElementsOf(before);
        files.close();
        files = open(disk);
        assertThat(read(0, SLOTS - 1)).hasSize(SLOTS).isEqualTo(live);
    }

    @Test
    void aTornTailIsCutAndReported() throws IOException {
        int end = positionOf(SLOTS - 1).offset() + positionOf(SLOTS - 1).bytes();
        disk.failsNextSync = true;
        assertThatThrownBy(() -> files.write(batch(A, vote(SLOTS, 1, PAYLOAD_BYTES))))
                .isInstanceOf(AcceptorLogException.class);
        String last = fileOf(SLOTS - 1);
        disk.put(last, Arrays.copyOf(disk.get(last), end + 600));

        files = open(disk);

        assertThat(files.mended()).singleElement().asString().contains(last + " ended at offset " + end);
        assertThat(read(0, 99)).hasSize(SLOTS).noneMatch(Vote::isDamaged);
    }

    @Test
    void everyMissingSegmentIsNoticedAtEveryStart() throws IOException {
        List<String> segments = disk.segments();
        for (int subset = 1; subset < 1 << segments.size(); subset++) {
            MemoryDisk damaged = copy();
            for (int i = 0; i < segments.size(); i++) {
                if ((subset >> i & 1) == 1) {
                    damaged.delete(segments.get(i));
                }
            }
            assertThat(refusal(damaged, Reason.DAMAGED)).hasMessageContaining("missing");
            refusal(damaged, Reason.DAMAGED);
        }
    }

    @Test
    void aMissingOldestSegmentIsToldFromACollectedOne() throws IOException {
        files.write(batch(A, state(1, 2, 2)));
        collectAll();
        assertThat(disk.segments()).hasSize(2);
        open(copy());
        disk.delete(disk.segments().get(0));

        assertThat(refusal(disk, Reason.DAMAGED)).hasMessageContaining("missing");
    }

    @Test
    void aFileThatIsCutAfterAnOrderlyStopIsNotTakenForATornOne() throws IOException {
        files.write(batch(A, vote(SLOTS, 1, 10)));
        files.close();
        disk.put(
                fileOf(SLOTS),
                Arrays.copyOf(disk.get(fileOf(SLOTS)), positionOf(SLOTS).offset()));

        assertThat(refusal(disk, Reason.DAMAGED)).hasMessageContaining(fileOf(SLOTS));
    }

    @Test
    void aLogThatARepairHasCutIsRefused() throws IOException {
        files.write(batch(A, vote(SLOTS, 1, 10)));
        disk.flip(fileOf(SLOTS), positionOf(SLOTS).offset() + 70);
        LogRepair.plan(disk).orElseThrow().apply();

        assertThat(refusal(disk, Reason.DAMAGED)).hasMessageContaining("a repair has cut records off");
    }

    @Test
    void aVoteThatIsDamagedWhileTheLogIsOpenStaysDamagedAndNeverBecomesTheOlderVote() throws IOException {
        files.write(batch(A, vote(0, 2, PAYLOAD_BYTES), vote(SLOTS, 1, 3000)));
        String place = fileOf(0) + " at offset " + positionOf(0).offset();
        disk.flip(fileOf(0), positionOf(0).offset() + 500);

        assertThat(read(0, 1)).containsExactly(Vote.damaged(0), vote(1, 1, PAYLOAD_BYTES));
        assertThat(files.index().damage().orElseThrow()).contains(place);

        collectAll();
        assertThat(files.index().damage()).isEmpty();
        files = open(disk.afterPowerLoss(new Random(1)));
        assertThat(read(0, 1)).containsExactly(Vote.damaged(0), vote(1, 1, PAYLOAD_BYTES));

        files.write(batch(A, vote(0, 2, PAYLOAD_BYTES)));
        assertThat(read(0, 0)).containsExactly(vote(0, 2, PAYLOAD_BYTES));
    }

    @Test
    void theVotesOfASegmentThatVanishesWhileTheLogIsOpenAreDamaged() throws IOException {
        disk.delete(fileOf(0));

        assertThat(read(0, 0)).containsExactly(Vote.damaged(0));
        assertThat(files.index().damage().orElseThrow()).contains(fileOf(0), "the file is missing");
    }

    @Test
    void aHoleIsDamageAndNotTheEndOfTheLog() throws IOException {
        files.write(batch(A, vote(SLOTS + 1, 1, 10)));

        assertThat(read(SLOTS, 99)).containsExactly(Vote.damaged(SLOTS), vote(SLOTS + 1, 1, 10));
    }

    @Test
    void votesWithoutAStateAreRefused() throws IOException {
        files.write(batch(B, vote(0, 1, 10)));

        assertThat(refusal(disk, Reason.DAMAGED)).hasMessageContaining("no state of group " + B);
    }

    @Test
    void aRecordOfANewerVersionIsRefusedAndNamed() throws IOException {
        StoredRecord.Encoded known = batch(A, FIRST).get(0);
        byte[] payload = known.bytes().payload().toArray();
        payload[Integer.BYTES] = 2;
        files.write(List.of(
                new StoredRecord.Encoded(known.record(), LogRecord.sessionless(EntryKind.USER, Bytes.wrap(payload)))));
        int offset = positionOf(SLOTS - 1).offset() + positionOf(SLOTS - 1).bytes();

        assertThat(refusal(disk, Reason.REFUSED))
                .hasMessageContaining(fileOf(SLOTS - 1) + " at offset " + offset + ": the record has version 2");
    }

    @Test
    void theLogOfAnotherNodeOrClusterIsRefused() {
        PeerId wiped = PeerId.parse("n1.00000000000000a2");

        assertThatThrownBy(() -> new AcceptorFiles(copy(), CLUSTER, wiped, SEGMENT_BYTES))
                .hasMessageContaining("belongs to " + SELF + ", not to " + wiped);
        assertThatThrownBy(() -> new AcceptorFiles(copy(), new ClusterId(new UUID(9, 9)), SELF, SEGMENT_BYTES))
                .hasMessageContaining("cluster " + CLUSTER);
    }
}
