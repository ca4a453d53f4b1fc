package io.quorate.statemachine.store.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.AppendListener;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.AgreedVersions;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.log.WriterId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The batcher in front of a real sequencer. An entry is applied when the test says so. */
class OrderedGroupsTest {
    private static final ClusterId CLUSTER = new ClusterId(UUID.randomUUID());
    private static final WriterId HOARDER = new WriterId(1);
    private static final WriterId ORDERED = new WriterId(2);
    private static final long HOARDER_TTL_MILLIS = 10;
    private static final int ROOM_BYTES = 10_000;

    private final BatchSequencer sequencer = new BatchSequencer(
            new WriterSessions(new SessionLimits(9, 99, 1 << 20, ROOM_BYTES, 9999)),
            AgreedVersions.first(),
            Lsn.ZERO,
            0);
    private final ArrayDeque<PendingBatch> inFlight = new ArrayDeque<>();
    private final List<String> log = new ArrayList<>();
    private final Map<String, AppendOutcome> outcomes = new HashMap<>();
    private boolean ready = true;
    private long nowMillis = 1;
    private long sequence;

    private final RaftBatcher batcher = new RaftBatcher(
            new WriteLimits(1024, 1 << 20, 3, 4, 100, 1 << 20),
            () -> ready,
            append -> append.isOrdered() && isForeign(append.record()),
            records -> new EntryBatch(CLUSTER, Generation.FIRST, 1, records),
            batch -> {
                inFlight.add(batch);
                return batch.ended();
            },
            new SubmissionTurns(8, Runnable::run));

    private static boolean isForeign(LogRecord record) {
        return record.payload().equals(Bytes.utf8("foreign"));
    }

    @BeforeEach
    void openSessions() {
        sequencer.ownKeysWith(
                record -> Optional.of(new Rejected(RejectReason.WRONG_SHARD, "a key of another shard"))
                        .filter(rejected -> isForeign(record)),
                entry -> ApplyResult.OK);
        apply(List.of(
                LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(HOARDER_TTL_MILLIS)),
                LogRecord.sessionless(EntryKind.SESSION_OPEN, BatchSequencer.sessionOpenPayload(9999))));
    }

    private List<AppendOutcome> apply(List<LogRecord> records) {
        return sequencer.apply(new EntryBatch(CLUSTER, Generation.FIRST, nowMillis, records), 1, entry -> {
            if (entry.record().writer() == HOARDER.value()) {
                return ApplyResult.of(Bytes.wrap(new byte[ROOM_BYTES]));
            }
            log.add(entry.payload().utf8());
            return ApplyResult.OK;
        });
    }

    private void append(boolean ordered, String... commands) {
        AppendListener listener = (position, outcome) -> outcomes.put(commands[position], outcome);
        long never = System.nanoTime() + Long.MAX_VALUE / 2;
        List<PendingAppend> group = new ArrayList<>();
        for (String command : commands) {
            LogRecord record = ordered
                    ? LogRecord.of(EntryKind.USER, ORDERED, ++sequence, 0, Bytes.utf8(command))
                    : LogRecord.sessionless(EntryKind.USER, Bytes.utf8(command));
            group.add(new PendingAppend(record, WriteConcern.MAJORITY, never, listener, group.size(), ordered));
        }
        batcher.append(group);
    }

    private void applyNext() {
        PendingBatch batch = inFlight.remove();
        List<AppendOutcome> answers = apply(batch.batch().records());
        batch.markApplied();
        for (int i = 0; i < answers.size(); i++) {
            batch.appends().get(i).answer(answers.get(i));
        }
        batch.markSettled();
    }

    private void applyAll() {
        while (!inFlight.isEmpty()) {
            applyNext();
        }
        assertThat(batcher.isIdle()).isTrue();
        assertThat(batcher.queuedBytes()).isZero();
    }

    private void fillTheRoomForResults() {
        apply(List.of(LogRecord.of(EntryKind.USER, HOARDER, 1, 0, Bytes.EMPTY)));
    }

    private List<RejectReason> reasons(String... commands) {
        return Stream.of(commands)
                .map(command -> ((Rejected) outcomes.get(command)).reason())
                .toList();
    }

    @Test
    void aCommandThatWaitedBehindAChangeOfTheKeysIsCheckedAgain() {
        boolean[] keysChanged = {false};
        append(true, "foreign");
        PendingAppend checked = new PendingAppend(
                LogRecord.sessionless(EntryKind.USER, Bytes.utf8("checked")),
                WriteConcern.MAJORITY,
                System.nanoTime() + Long.MAX_VALUE / 2,
                (position, outcome) -> outcomes.put("checked", outcome),
                0);
        checked.sendAgainIf(() -> keysChanged[0]);
        batcher.append(List.of(checked));
        append(false, "other");

        keysChanged[0] = true;
        applyAll();

        assertThat(log).containsExactly("other");
        assertThat(outcomes).containsEntry("checked", PendingAppend.SEND_AGAIN);
    }

    @Test
    void theRestIsNotLoggedIfRoomAppearsAfterTheFirstEntryWasRejected() {
        fillTheRoomForResults();
        append(true, "a", "b", "c", "d", "e", "f");
        append(false, "other");
        applyNext();
        nowMillis += 2 * HOARDER_TTL_MILLIS;
        applyAll();

        assertThat(log).containsExactly("other");
        assertThat(reasons("a", "b", "c")).containsOnly(RejectReason.SESSION_FULL);
        assertThat(reasons("d", "e", "f")).containsOnly(RejectReason.QUEUE_FULL);
    }

    @Test
    void theRestFollowsAFirstEntryThatWasCommitted() {
        append(true, "a", "b", "c", "d", "e", "f", "g");
        append(false, "other");
        applyAll();

        assertThat(log).containsExactly("a", "b", "c", "d", "e", "f", "g", "other");
    }

    @Test
    void aGroupThatFitsIntoAnEntryIsNotCutAndDelaysNoOther() {
        ready = false;
        append(false, "x", "y");
        append(true, "a", "b", "c");
        append(false, "p", "q", "r", "s", "t", "u");
        ready = true;
        batcher.pump();

        assertThat(inFlight).extracting(batch -> batch.appends().size()).containsExactly(2, 3, 3, 3);
        applyAll();
        assertThat(log).containsExactly("x", "y", "a", "b", "c", "p", "q", "r", "s", "t", "u");
    }

    @Test
    void theRestIsNotLoggedIfTheFirstEntryFailsLater() {
        append(true, "a", "b", "c", "d", "e", "f");
        append(false, "other");
        inFlight.remove().failed(RejectReason.NOT_LEADER, "deposed");
        applyAll();

        assertThat(log).containsExactly("other");
        assertThat(reasons("a", "d", "f")).containsOnly(RejectReason.NOT_LEADER);
    }

    @Test
    void nothingIsLoggedAfterACommandForAnotherShardsKey() {
        append(true, "a", "foreign", "b");
        applyAll();

        assertThat(log).containsExactly("a");
        assertThat(reasons("foreign", "b")).containsExactly(RejectReason.WRONG_SHARD, RejectReason.QUEUE_FULL);
    }
}
