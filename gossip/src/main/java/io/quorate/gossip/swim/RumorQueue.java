package io.quorate.gossip.swim;

import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The members about which there is news. It has one entry for each at most, so it cannot outgrow the table and never drops one. */
final class RumorQueue {
    private static final int RUMORS_PER_MESSAGE = 24;
    private static final int SENDS_PER_DIGIT = 4;

    private record Entry(PeerId id, int sends, long number) {}

    private final Map<PeerId, Entry> entries = new HashMap<>();
    private final TreeSet<Entry> order =
            new TreeSet<>(Comparator.comparingInt(Entry::sends).thenComparingLong(entry -> -entry.number()));
    private long added;

    void add(PeerId id) {
        remove(id);
        put(new Entry(id, 0, added++));
    }

    void remove(PeerId id) {
        Entry old = entries.remove(id);
        if (old != null) {
            order.remove(old);
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the news for one message: the least sent first, and among those the newest. */
    List<PeerId> take(int members) {
        if (isEmpty()) {
            return List.of();
        }
        int limit = SENDS_PER_DIGIT * (int) Math.ceil(StrictMath.log10(members + 1));
        List<Entry> taken = new ArrayList<>();
        while (taken.size() < RUMORS_PER_MESSAGE && !order.isEmpty()) {
            taken.add(order.pollFirst());
        }
        for (Entry entry : taken) {
            entries.remove(entry.id());
            if (entry.sends() + 1 < limit) {
                put(new Entry(entry.id(), entry.sends() + 1, entry.number()));
            }
        }
        return taken.stream().map(Entry::id).toList();
    }

    private void put(Entry entry) {
        entries.put(entry.id(), entry);
        order.add(entry);
    }
}
