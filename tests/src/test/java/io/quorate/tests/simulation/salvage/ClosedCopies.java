package io.quorate.tests.simulation.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.HeldWrites.Coverage;
import io.quorate.statemachine.store.replica.HeldWritesReader;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.recovery.LogGap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Draws a closed replica and a live one whose logs may have forked, damages the closed one, and checks what counts as covered. */
public final class ClosedCopies implements Consumer<Simulator> {

    private static final int DRAWS = 3000;

    /** @param write empty for a leader's first entry */
    private record Entry(long epoch, String write) {
        Bytes payload() {
            List<LogRecord> records = List.of(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(write)));
            return write.isEmpty()
                    ? Bytes.EMPTY
                    : new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, records).encode();
        }
    }

    @Override
    public void accept(Simulator random) {
        for (int draw = 0; draw < DRAWS; draw++) {
            List<Entry> shared = extend(random, List.of(new Entry(1, "")), 1, "s");
            long epoch = shared.get(shared.size() - 1).epoch;
            List<Entry> closed = random.chance(0.3) ? shared : extend(random, shared, epoch, "c");
            List<Entry> live = new ArrayList<>(random.chance(0.3) ? closed : shared);
            // Voters that went back to a disk image may use an epoch a second time, but only after the shared part.
            live.add(new Entry(live.get(live.size() - 1).epoch + random.between(1, 2), ""));
            check(random, closed, extend(random, live, live.get(live.size() - 1).epoch, "l"));
        }
    }

    private static List<Entry> extend(Simulator random, List<Entry> start, long firstEpoch, String side) {
        List<Entry> log = new ArrayList<>(start);
        long epoch = firstEpoch;
        for (int count = random.between(0, 5); count > 0; count--) {
            log.add(random.chance(0.25) ? new Entry(++epoch, "") : new Entry(epoch, side + log.size()));
        }
        return log;
    }

    private static void check(Simulator random, List<Entry> closed, List<Entry> live) {
        int applied = random.between(-1, closed.size() - 1);
        int damaged = random.between(0, closed.size());
        HeldWritesReader reader = new HeldWritesReader(
                chainOf(closed.subList(0, applied + 1))
                        .newest()
                        .map(LogChain::of)
                        .orElse(LogChain.EMPTY),
                Optional.empty());
        for (int index = (int) reader.start() + 1; index < closed.size(); index++) {
            if (index == damaged) {
                reader.skipped(new LogGap(LogGap.Kind.DAMAGED, index, index, "", Bytes.EMPTY));
            } else {
                reader.accept(closed.get(index).epoch, index, closed.get(index).payload());
            }
        }
        Coverage found = reader.result().coverageBy(chainOf(live));
        String logs = closed + ", applied " + applied + ", damaged " + damaged + ", beside " + live;
        List<Integer> lacking = IntStream.range(0, closed.size())
                .filter(i -> !closed.get(i).write.isEmpty() && !live.contains(closed.get(i)))
                .boxed()
                .toList();
        if (!lacking.isEmpty()) {
            String kind = lacking.equals(List.of(damaged))
                    ? "a hidden"
                    : lacking.get(0) > applied ? "an uncommitted" : "a committed";
            assertThat(found).as("%s write would be lost: %s", kind, logs).isNotEqualTo(Coverage.COVERED);
        }
        if (lacking.isEmpty() && (damaged == closed.size() || damaged <= reader.start())) {
            assertThat(found).as("a covered copy would be kept: %s", logs).isEqualTo(Coverage.COVERED);
        }
    }

    private static LogChain chainOf(List<Entry> log) {
        HeldWritesReader reader = new HeldWritesReader(LogChain.EMPTY, Optional.empty());
        for (int index = 0; index < log.size(); index++) {
            reader.accept(log.get(index).epoch, index, log.get(index).payload());
        }
        HeldWrites held = reader.result();
        List<LogRun> runs =
                held.chains().isEmpty() ? List.of() : held.chains().get(0).runs();
        return new LogChain(-1, log.size() - 1, runs);
    }
}
