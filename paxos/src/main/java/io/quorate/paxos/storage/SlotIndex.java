package io.quorate.paxos.storage;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Where the newest vote of each slot of one group is, in about 13 bytes per slot. Slots may arrive in any order, because collection
 * moves old votes after newer ones. Not thread-safe.
 */
final class SlotIndex {
    private static final int PAGE_SLOTS = 128;
    private static final int FIELDS = 3;

    /** Each page has the segment, offset and length of consecutive slots. A length of 0 means that the slot has no vote. */
    private final NavigableMap<Long, int[]> pages = new TreeMap<>();

    private long last = -1;

    /**
     * The place of a record.
     *
     * @param segment counts the segments since the log was opened
     */
    record Place(int segment, int offset, int bytes) {}

    /** Returns the highest slot that has a vote; -1 for none. */
    long last() {
        return last;
    }

    Optional<Place> get(long slot) {
        int[] page = pages.get(Math.floorDiv(slot, PAGE_SLOTS));
        return page == null ? Optional.empty() : get(page, (int) (slot % PAGE_SLOTS));
    }

    /** Returns the place of the vote that is replaced. */
    Optional<Place> put(long slot, Place place) {
        int[] page = pages.computeIfAbsent(slot / PAGE_SLOTS, number -> new int[PAGE_SLOTS * FIELDS]);
        int cell = (int) (slot % PAGE_SLOTS);
        Optional<Place> replaced = get(page, cell);
        page[cell * FIELDS] = place.segment();
        page[cell * FIELDS + 1] = place.offset();
        page[cell * FIELDS + 2] = place.bytes();
        last = Math.max(last, slot);
        return replaced;
    }

    /** Forgets the slots up to one, and reports the place of each. */
    void removeUpTo(long upTo, Consumer<Place> removed) {
        Iterator<Map.Entry<Long, int[]>> oldest =
                pages.headMap(Math.floorDiv(upTo, PAGE_SLOTS), true).entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<Long, int[]> page = oldest.next();
            long lastCell = Math.min(PAGE_SLOTS - 1, upTo - page.getKey() * PAGE_SLOTS);
            for (int cell = 0; cell <= lastCell; cell++) {
                get(page.getValue(), cell).ifPresent(removed);
                page.getValue()[cell * FIELDS + 2] = 0;
            }
            if (lastCell == PAGE_SLOTS - 1 || upTo >= last) {
                oldest.remove();
            }
        }
        if (upTo >= last) {
            last = -1;
        }
    }

    /** Reports the slots whose votes are in a segment, in rising order. */
    void slotsIn(int segment, LongConsumer slots) {
        pages.forEach((number, page) -> {
            for (int cell = 0; cell < PAGE_SLOTS; cell++) {
                if (page[cell * FIELDS] == segment && page[cell * FIELDS + 2] > 0) {
                    slots.accept(number * PAGE_SLOTS + cell);
                }
            }
        });
    }

    private static Optional<Place> get(int[] page, int cell) {
        int at = cell * FIELDS;
        return page[at + 2] == 0 ? Optional.empty() : Optional.of(new Place(page[at], page[at + 1], page[at + 2]));
    }
}
