package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.Shipping;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The standby ends with entry 2, and its primary's log begins with entry 3. */
@Tag("integration")
class StandbyForkTest extends StandbyPair {
    private static final Lsn LAST = new Lsn(2);

    @Test
    void anotherEntryInPlaceOfTheOneThatCreatedTheSlotIsFound() {
        sendForgottenEntry();
        createSlot(Lsn.ZERO);
        dropLog();

        assertThat(ship()).hasValueSatisfying(problem -> assertThat(problem).contains("the logs differ"));
        assertThat(standby.status().applied()).isEqualTo(LAST);
    }

    @Test
    void aStandbyWhoseLastEntryCannotBeComparedIsSentNothing() {
        sendForgottenEntry();
        append("in its place", PATIENCE);
        dropLog();
        createSlot(Lsn.ZERO);

        assertThat(ship())
                .hasValueSatisfying(problem -> assertThat(problem)
                        .contains("cannot be compared", "first save")
                        .doesNotContain("promote"));
        assertThat(standby.status().applied()).isEqualTo(LAST);
    }

    @Test
    void aStandbyThatEndsWithTheCreationOfItsSlotFollows() {
        createSlot(Lsn.ZERO);
        assertThat(send(batch(log()))).isEmpty();
        dropLog();

        assertThat(ship()).isEmpty();
    }

    /** No checksum is stored for that entry, as after a confirmation or for a slot of an earlier release. */
    @Test
    void aStandbyThatEndsAtThePositionOfItsSlotFollows() {
        change(SlotCommand.of(Operation.CREATE, "reader"));
        assertThat(send(batch(log()))).isEmpty();
        createSlot(LAST.next());
        dropLog();

        assertThat(ship()).isEmpty();
    }

    /** A standby that is restored from such a copy can then be compared. */
    @Test
    void aCopyOfAStateHasTheChecksumOfItsLastEntry() {
        createSlot(Lsn.ZERO);
        int checksum = log().get(1).checksum();
        assertThat(send(batch(log()))).isEmpty();
        dropLog();

        assertThat(checksumOfCopy(primary)).isEqualTo(checksum);
        assertThat(checksumOfCopy(standby)).isEqualTo(checksum);
    }

    private static int checksumOfCopy(ManagedShard shard) {
        List<ShippedState> parts = new ArrayList<>();
        shard.shipping().copyState(1, 1 << 20, parts::add);
        return parts.get(parts.size() - 1).copy().checksum();
    }

    /** The primary has lost this entry, as when it goes back to an image of its disks. */
    private void sendForgottenEntry() {
        LogEntry shared = log().get(0);
        LogEntry forgotten = new LogEntry(LAST, shared.epoch(), shared.timestampMillis(), record("forgotten"));
        assertThat(send(batch(List.of(shared, forgotten)))).isEmpty();
    }

    private void createSlot(Lsn from) {
        change(new SlotCommand(
                Operation.CREATE, SLOT, from, 0, second.peer("n1").address(), false));
    }

    private void dropLog() {
        primary = ArchiveForkTest.dropLog(first, primary, LAST);
    }

    /** Appends an entry, and returns the problem that keeps it from the standby. */
    private Optional<String> ship() {
        Lsn next = append("next", PATIENCE).lsn();
        shipping.add(new Shipping(first));
        await().atMost(PATIENCE)
                .until(() -> standby.status().applied().compareTo(next) >= 0
                        || problem().isPresent());
        return problem();
    }

    private Optional<String> problem() {
        return primary.shipping()
                .progress(SLOT)
                .flatMap(ShipProgress::problem)
                .filter(problem -> problem.contains("last entry"));
    }
}
