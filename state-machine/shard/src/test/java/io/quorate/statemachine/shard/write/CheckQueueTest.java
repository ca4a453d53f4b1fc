package io.quorate.statemachine.shard.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.statemachine.store.batch.WriteLimits;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckQueueTest {
    private static final WriteLimits LIMITS = new WriteLimits(100, 1000, 10, 4, 5, 1000);

    private final ArrayDeque<Runnable> lane = new ArrayDeque<>();
    private final CheckQueue queue = new CheckQueue(lane::add, LIMITS);
    private final List<String> events = new ArrayList<>();
    private final long now = System.nanoTime();

    private long inHours(int hours) {
        return now + Duration.ofHours(hours).toNanos();
    }

    private void add(String command, int hours, Runnable duringCheck) {
        PendingAppend append = new PendingAppend(
                LogRecord.sessionless(EntryKind.USER, Bytes.utf8(command)),
                WriteConcern.MAJORITY,
                inHours(hours),
                (position, outcome) -> events.add(command + " " + ((Rejected) outcome).reason()),
                0);
        queue.add(List.of(append), () -> {
            duringCheck.run();
            return () -> events.add(command + " passed");
        });
    }

    private void runAll() {
        while (!lane.isEmpty()) {
            lane.remove().run();
        }
    }

    @Test
    void commandsAreCheckedInOrderAndNotByTheCaller() {
        add("a", 1, () -> {});
        add("b", 1, () -> {});
        assertThat(events).isEmpty();
        assertThat(lane).hasSize(1);

        runAll();
        assertThat(events).containsExactly("a passed", "b passed");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void aCheckThatOutlastsItsDeadlineIsGivenUpAndItsCommandIsNeverPassedOn() {
        add("stuck", 1, () -> {
            queue.expire(inHours(1));
            runAll();
            events.add("the check returns");
        });
        add("behind", 1, () -> events.add("checked too late"));
        add("patient", 2, () -> {});

        runAll();
        assertThat(events).containsExactly("stuck DEADLINE", "behind DEADLINE", "patient passed", "the check returns");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void aFullQueueRejects() {
        for (int i = 0; i < LIMITS.maxQueuedRecords(); i++) {
            add("a", 1, () -> {});
        }
        add("b", 1, () -> {});

        assertThat(events).containsExactly("b QUEUE_FULL");
    }

    @Test
    void closingRejectsWhatIsCheckedWhatWaitsAndWhatComes() {
        add("checked", 1, queue::close);
        add("waits", 1, () -> {});
        runAll();
        add("comes", 1, () -> {});

        assertThat(events).containsExactly("checked UNAVAILABLE", "waits UNAVAILABLE", "comes UNAVAILABLE");
    }
}
