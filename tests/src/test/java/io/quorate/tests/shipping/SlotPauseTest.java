package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.cluster.ship.ShippingConfig;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A sender stops at the entry that stops its slot. The tests poll the slots themselves, so no periodic check stops it in time by chance. */
@Tag("integration")
class SlotPauseTest extends StandbyPair {
    private static final String NAME = "stopped";

    @Test
    void aStandbyGetsNoEntryThatIsCommittedAfterAPauseOrADetach() {
        try (StandbyShippers senders = senders()) {
            create(second.peer("n1").address());
            assertStopsAt(Operation.PAUSE, senders);
            change(SlotCommand.of(Operation.RESUME, NAME));
            assertStopsAt(Operation.DROP, senders);
        }
    }

    @Test
    void anArchiveGetsNoEntryThatIsCommittedAfterAPause() {
        try (StandbyShippers senders = senders()) {
            create("archive:" + directory.resolve("archive") + " flush=1");
            assertStopsAt(Operation.PAUSE, senders);
            change(SlotCommand.of(Operation.RESUME, NAME));
            assertStopsAt(Operation.PAUSE, senders);
        }
    }

    private static StandbyShippers senders() {
        return new StandbyShippers(Optional.empty(), ShippingConfig.NONE, new Random(1), new ThreadOwner());
    }

    private void create(String target) {
        change(new SlotCommand(Operation.CREATE, NAME, Lsn.ZERO, 0, target, false));
    }

    private void assertStopsAt(Operation stop, StandbyShippers senders) {
        senders.look(List.of(primary));
        Lsn before = append("before", PATIENCE).lsn();
        await().atMost(PATIENCE).until(() -> delivered().compareTo(before) >= 0);

        change(SlotCommand.of(stop, NAME));
        Lsn after = append("after", PATIENCE).lsn();

        await().atMost(PATIENCE).until(() -> !isSending() || delivered().compareTo(after) >= 0);
        assertThat(delivered()).isLessThan(after);
        assertThat(standby.status().applied()).isLessThan(after);
    }

    private Lsn delivered() {
        return primary.shipping().progress(NAME).map(ShipProgress::applied).orElseThrow();
    }

    private static boolean isSending() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().matches("(ship|archive)-s1/" + NAME));
    }
}
