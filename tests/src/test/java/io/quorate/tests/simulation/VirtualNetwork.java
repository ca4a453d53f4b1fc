package io.quorate.tests.simulation;

import java.util.Arrays;

/** Directed links between hosts, which are numbered from 0. A message is the task that runs when it arrives. */
public final class VirtualNetwork {
    /**
     * How all links behave. The first four components are probabilities per message.
     *
     * @param reordering the message leaves the order of its link, so that it may overtake others or be overtaken
     * @param delay the message takes up to {@code maxDelayMillis}; unless it is reordered, it holds up those after it
     */
    public record Conditions(
            double loss,
            double duplication,
            double reordering,
            double delay,
            int maxLatencyMillis,
            int maxDelayMillis) {
        /** Returns links that deliver every message once and in order. */
        public static Conditions reliable(int maxLatencyMillis) {
            return new Conditions(0, 0, 0, 0, maxLatencyMillis, maxLatencyMillis);
        }
    }

    private final Simulator simulator;
    private final boolean[][] cut;
    private final long[][] lastArrival;
    private Conditions conditions = Conditions.reliable(2);

    public VirtualNetwork(Simulator simulator, int hosts) {
        this.simulator = simulator;
        this.cut = new boolean[hosts][hosts];
        this.lastArrival = new long[hosts][hosts];
    }

    public void set(Conditions newConditions) {
        simulator.trace(() -> "network " + newConditions);
        conditions = newConditions;
    }

    /** Sends a message. It is lost if the link is cut now or on arrival. */
    public void send(int from, int to, Runnable arrival) {
        if (cut[from][to] || simulator.chance(conditions.loss())) {
            return;
        }
        transmit(from, to, arrival);
        if (simulator.chance(conditions.duplication())) {
            transmit(from, to, arrival);
        }
    }

    private void transmit(int from, int to, Runnable arrival) {
        boolean delayed = simulator.chance(conditions.delay());
        long latency = simulator.between(1, delayed ? conditions.maxDelayMillis() : conditions.maxLatencyMillis());
        if (simulator.chance(conditions.reordering())) {
            latency += simulator.between(0, 3 * conditions.maxLatencyMillis());
        } else {
            latency = Math.max(latency, lastArrival[from][to] - simulator.now());
            lastArrival[from][to] = simulator.now() + latency;
        }
        simulator.after(latency, () -> {
            if (!cut[from][to]) {
                arrival.run();
            }
        });
    }

    /** Returns true if neither direction is cut. */
    public boolean connects(int one, int other) {
        return !cut[one][other] && !cut[other][one];
    }

    public void cutOneWay(int from, int to) {
        simulator.trace(() -> "cut " + from + " -> " + to);
        cut[from][to] = true;
    }

    public void mendOneWay(int from, int to) {
        simulator.trace(() -> "mend " + from + " -> " + to);
        cut[from][to] = false;
    }

    public void cut(int one, int other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    public void isolate(int host) {
        for (int other = 0; other < cut.length; other++) {
            if (other != host) {
                cut(host, other);
            }
        }
    }

    public void mendAll() {
        simulator.trace(() -> "mend all links");
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }
}
