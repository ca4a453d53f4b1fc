package io.quorate.tests.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A random subset of features with random weights. Runs that leave features out reach states that a uniform mix of all features
 * suppresses; the technique is known as swarm testing.
 *
 * @param <F> the features
 */
public final class Swarm<F extends Enum<F>> {
    private final Simulator simulator;
    private final Set<F> enabled;
    private final List<F> weighted = new ArrayList<>();

    public Swarm(Simulator simulator, Class<F> features) {
        this.simulator = simulator;
        this.enabled = EnumSet.noneOf(features);
        double share = simulator.oneOf(25, 50, 50, 80) / 100.0;
        for (F feature : features.getEnumConstants()) {
            if (simulator.chance(share)) {
                enabled.add(feature);
                for (int weight = simulator.oneOf(1, 2, 6); weight > 0; weight--) {
                    weighted.add(feature);
                }
            }
        }
        simulator.trace(() -> "swarm " + enabled);
    }

    public boolean has(F feature) {
        return enabled.contains(feature);
    }

    /** Draws an enabled feature by its weight; empty if none is enabled. */
    public Optional<F> next() {
        return weighted.isEmpty() ? Optional.empty() : Optional.of(simulator.pick(weighted));
    }
}
