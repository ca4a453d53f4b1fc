package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import java.util.Set;

/**
 * What a node says about itself in each answer.
 *
 * @param cutOff whether it reaches no majority
 * @param hears the nodes that answer its polls
 */
public record Vitals(Disk disk, boolean cutOff, Set<PeerId> hears) {
    /** The vitals of a node that has measured nothing yet. */
    public static final Vitals INITIAL = new Vitals(new Disk(0, 0, "", false), false, Set.of());

    public Vitals {
        hears = Set.copyOf(hears);
    }

    /**
     * The disk of the data directory.
     *
     * @param fsyncMicros the median of the last probes; 0 until there are enough
     * @param stalledMillis for how long the node has waited for a probe to succeed
     * @param error why the last probe failed; empty if it did not
     */
    public record Disk(long fsyncMicros, long stalledMillis, String error, boolean full) {}
}
