package io.quorate.wal.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.Fuzz;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class SlotFuzzTest {
    private static Bytes creation(String name) {
        return new SlotCommand(SlotCommand.Operation.CREATE, name, Lsn.ZERO, 1000, "host:1/s1", true).encode();
    }

    private static void apply(Slots slots, long lsn, Bytes command) {
        slots.apply(new LogEntry(new Lsn(lsn), 1, 0, LogRecord.sessionless(EntryKind.SLOT, command)));
    }

    private static Bytes stored() {
        Slots slots = new Slots();
        apply(slots, 5, creation("one"));
        apply(slots, 9, creation("other"));
        return slots.drainChange().orElseThrow();
    }

    @Property(tries = 2000)
    void aBrokenCommandIsRefusedOrLeavesSlotsThatCanBeStored(@ForAll long seed) {
        Slots slots = Slots.load(stored());
        Bytes command = new Fuzz(seed).broken(creation(seed % 2 == 0 ? "one" : "third"));
        Fuzz.readsOrRefuses(() -> apply(slots, 20, command), CorruptFormatException.class);
        assertThat(Slots.load(slots.drainChange().orElse(stored())).all()).isEqualTo(slots.all());
    }

    @Property
    void brokenSlotsAreRefused(@ForAll long seed) {
        assertThatThrownBy(() -> Slots.load(new Fuzz(seed).broken(stored())))
                .isInstanceOf(CorruptFormatException.class);
    }

    @Property(tries = 2000)
    void brokenSlotsWithTheRightChecksumAreReadOrRefused(@ForAll long seed) {
        Fuzz.readsOrRefuses(() -> Slots.load(new Fuzz(seed).forged(stored())), CorruptFormatException.class);
    }
}
