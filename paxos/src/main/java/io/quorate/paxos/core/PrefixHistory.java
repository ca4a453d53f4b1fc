package io.quorate.paxos.core;

import java.util.ArrayList;
import java.util.List;

/** The {@link Prefix} at every index from the log's base to its committed slot, stored only where it changes. */
final class PrefixHistory {
    private final List<Prefix> steps;

    PrefixHistory(List<Prefix> steps) {
        this.steps = new ArrayList<>(steps);
    }

    long base() {
        return steps.get(0).index();
    }

    /** Returns the prefix at the committed slot, apart from its index. */
    Prefix head() {
        return steps.get(steps.size() - 1);
    }

    /** Returns the prefix at an index that is not below the base, apart from its index. */
    Prefix covering(long index) {
        return steps.get(position(index));
    }

    void append(long slot, Entry chosen) {
        Prefix next = head().then(slot, chosen);
        if (next != head()) {
            steps.add(next);
        }
    }

    /** Makes a prefix the base, and keeps what is known about later slots. */
    void rebase(Prefix base) {
        steps.subList(0, position(base.index())).clear();
        steps.set(0, base);
    }

    List<Prefix> steps() {
        return steps;
    }

    private int position(long index) {
        int low = 0;
        int high = steps.size() - 1;
        if (steps.get(high).index() <= index) {
            return high;
        }
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (steps.get(middle).index() <= index) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
