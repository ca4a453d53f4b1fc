package io.quorate.statemachine.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.subscribe.TrailEntry.Outcome;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrailTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId B = new ShardId("b");
    private static final LogRecord COMMAND = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x"));

    private final TrailMerge merge = new TrailMerge();

    /** Each entry's time is its LSN. */
    private static List<LogEntry> entries(LogRecord record, long... lsns) {
        return LongStream.of(lsns)
                .mapToObj(lsn -> new LogEntry(new Lsn(lsn), 1, lsn, record))
                .toList();
    }

    private static List<TrailEntry> page(LogRecord record, long... lsns) {
        return TrailEntry.join(entries(record, lsns), EntryOutcomes.unknownUpTo(new Lsn(99)), EntryDetails.NONE);
    }

    private List<String> released(long nowNanos) {
        return Stream.generate(() -> merge.poll(nowNanos))
                .takeWhile(Optional::isPresent)
                .map(next -> next.get().shard().value() + next.get().entry().lsn())
                .toList();
    }

    @Test
    void anOutcomeSaysNoMoreThanTheReplicaKnows() {
        EntryOutcomes outcomes = new EntryOutcomes(new Lsn(2), Set.of(new Lsn(3), new Lsn(4)));
        EntryDetails details =
                new EntryDetails(List.of(new EntryDetails.Refused(new Lsn(4), Optional.of("sold"))), List.of());

        List<TrailEntry> trail = TrailEntry.join(entries(COMMAND, 1, 2, 3, 4), outcomes, details);

        assertThat(trail)
                .extracting(TrailEntry::outcome)
                .containsExactly(Outcome.UNKNOWN, Outcome.APPLIED, Outcome.NO_EFFECT, Outcome.REFUSED);
        assertThat(trail.getLast().code()).contains("sold");
        assertThat(trail).noneMatch(entry -> entry.time().orElseThrow().wallClock());
    }

    @Test
    void aUsersClaimsAreNotPartOfTheName() {
        TrailEntry entry = page(COMMAND.calledBy(Optional.of("login|ann\0tenant\0acme")), 1)
                .getFirst();

        assertThat(entry.caller()).contains("login|ann");
        assertThat(entry.claims()).isEqualTo(Map.of("tenant", List.of("acme")));
    }

    @Test
    void theMergeWaitsForAShardThatMayHaveAnEarlierEntry() {
        merge.open(A, 0);
        merge.open(B, 0);
        merge.add(A, page(COMMAND, 1, 4, 6), false, 0);
        assertThat(released(0)).isEmpty();
        merge.add(B, page(COMMAND, 2, 3), false, 0);
        assertThat(released(0)).containsExactly("a1", "b2", "b3");
        merge.add(B, List.of(), true, 0);
        assertThat(released(0)).containsExactly("a4", "a6");
    }

    @Test
    void aSilentShardHoldsTheOthersUpOnlyOnce() {
        long later = TrailMerge.MAX_SILENCE.toNanos();
        merge.open(A, 0);
        merge.open(B, 0);
        merge.add(A, page(COMMAND, 5), false, 0);
        assertThat(released(later - 1)).isEmpty();
        assertThat(released(later)).containsExactly("a5");
        merge.add(A, page(COMMAND, 6), true, later);
        assertThat(released(later)).containsExactly("a6");
        merge.add(B, page(COMMAND, 1), true, later);
        assertThat(released(later)).containsExactly("b1");
    }
}
