package io.quorate.statemachine.shard.log;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import io.quorate.wal.slot.SlotNeed;
import io.quorate.wal.slot.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** All that a shard has committed: entries at random, among them those by which two slots come, advance, go and come again. */
final class SlotHistory {
    /** Other members keep entries from a multiple of it on, as if their segments began there. */
    private static final int SEGMENT_ENTRIES = 6;

    private final RandomGenerator random;
    private final Slots slots = new Slots();
    private final List<LogEntry> entries = new ArrayList<>();
    /** By LSN, from 0. */
    private final List<Optional<SlotNeed>> needs = new ArrayList<>(List.of(Optional.empty()));

    private long timeMillis;

    SlotHistory(RandomGenerator random) {
        this.random = random;
    }

    long last() {
        return entries.size();
    }

    Optional<SlotNeed> needAt(long lsn) {
        return needs.get((int) lsn);
    }

    List<LogEntry> entries(long first, long last) {
        return List.copyOf(entries.subList((int) first - 1, (int) last));
    }

    void commit(int count) {
        for (int i = 0; i < count; i++) {
            boolean ofSlot = random.nextInt(slots.need().isEmpty() ? 2 : 6) == 0;
            LogRecord record = ofSlot
                    ? LogRecord.sessionless(EntryKind.SLOT, command().encode())
                    : LogRecord.sessionless(EntryKind.USER, payload());
            timeMillis += random.nextInt(250);
            LogEntry entry = new LogEntry(new Lsn(last() + 1), 1, timeMillis, record);
            if (ofSlot) {
                slots.apply(entry);
            }
            entries.add(entry);
            needs.add(slots.need());
        }
    }

    private Bytes payload() {
        byte[] payload = new byte[random.nextInt(1200)];
        random.nextBytes(payload);
        return Bytes.wrap(payload);
    }

    private SlotCommand command() {
        List<Slot> all = slots.all();
        if (all.isEmpty() || random.nextInt(6) == 0) {
            return SlotCommand.of(Operation.CREATE, random.nextBoolean() ? "one" : "other");
        }
        Slot slot = all.get(random.nextInt(all.size()));
        Lsn read = new Lsn(random.nextLong(slot.confirmed().value(), last() + 1));
        return random.nextInt(3) == 0
                ? SlotCommand.of(Operation.DROP, slot.name())
                : new SlotCommand(Operation.CONFIRM, slot.name(), read, 0);
    }

    /** As {@link MissingEntries#read}, by a member that has applied all and keeps no more than it must. */
    List<LogEntry> answer(Lsn from, boolean wholeSegment) {
        Optional<SlotNeed> need = slots.need();
        if (need.isEmpty() || from.value() < segmentStart(need.get().first())) {
            return List.of();
        }
        long first = wholeSegment ? segmentStart(from) : from.value();
        return entries(first, Math.min(last(), first + random.nextInt(SEGMENT_ENTRIES)));
    }

    private long segmentStart(Lsn lsn) {
        long since = slots.need().orElseThrow().since().value();
        return Math.max(since + 1, lsn.value() - lsn.value() % SEGMENT_ENTRIES);
    }
}
