package io.quorate.topology.layout;

import java.util.ArrayList;
import java.util.List;

/** Redundancies for tests. */
final class Layouts {
    private Layouts() {}

    /** Every redundancy with at most {@code width} chunks in a stripe. */
    static List<Redundancy> upTo(int width) {
        List<Redundancy> all = new ArrayList<>();
        for (Redundancy.Level level : Redundancy.Level.values()) {
            for (int data = 1; data <= width; data++) {
                for (int copies = 1; data * copies <= width; copies++) {
                    for (int parity = 0; data * copies + parity <= width; parity++) {
                        addIfValid(all, level, data, copies, parity);
                    }
                }
            }
        }
        return all;
    }

    private static void addIfValid(List<Redundancy> all, Redundancy.Level level, int data, int copies, int parity) {
        try {
            all.add(new Redundancy(level, data, copies, parity));
        } catch (IllegalArgumentException noSuchLevel) {
            // RedundancyTest says which there are
        }
    }
}
