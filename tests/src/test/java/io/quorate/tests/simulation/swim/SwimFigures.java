package io.quorate.tests.simulation.swim;

import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualNetwork.Conditions;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MemberState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The simulated speed of one cluster size, with the LAN preset and 1 % loss. Times are in periods.
 *
 * @param messages per member and period, without failures
 * @param suspicionP99 from a crash to its first suspicion anywhere
 * @param dissemination from a first suspicion until every member has heard of it; the worst of all crashes
 * @param death from a crash until every member has declared it dead; the median
 */
record SwimFigures(
        int members,
        int crashes,
        double messages,
        double suspicionMean,
        double suspicionP99,
        double dissemination,
        double death) {
    private static final double PERIOD_MILLIS = 1_000;
    private static final int QUIET_PERIODS = 30;
    private static final int ROUNDS = 4;

    private static final class Crash {
        final long at;
        long firstHeard = -1;
        long lastHeard;
        long lastDeath;
        int deaths;
        final boolean[] heard;

        Crash(long at, int members) {
            this.at = at;
            this.heard = new boolean[members];
        }
    }

    /** Each cluster loses one member in 128, and at least one, up to four times over. */
    static SwimFigures measure(int members, int leastCrashes) {
        List<Crash> crashes = new ArrayList<>();
        double messages = 0;
        for (long seed = 0; crashes.size() < leastCrashes; seed++) {
            SwimCluster cluster = SwimCluster.formed(new Simulator(seed), members, 0, SwimSettings.lan());
            cluster.network.set(new Conditions(0.01, 0, 0, 0, 2, 2));
            cluster.run(5);
            if (seed == 0) {
                long before = cluster.messages;
                cluster.run(QUIET_PERIODS);
                messages = (cluster.messages - before) / (double) members / QUIET_PERIODS;
            }
            for (int round = 0; round < ROUNDS && crashes.size() < leastCrashes; round++) {
                crashes.addAll(crash(cluster, Math.max(1, members / 128)));
            }
        }
        double[] first = crashes.stream()
                .mapToDouble(crash -> crash.firstHeard - crash.at)
                .sorted()
                .toArray();
        double[] death = crashes.stream()
                .mapToDouble(crash -> crash.lastDeath - crash.at)
                .sorted()
                .toArray();
        return new SwimFigures(
                members,
                crashes.size(),
                messages,
                Arrays.stream(first).average().orElseThrow() / PERIOD_MILLIS,
                first[(int) Math.ceil(0.99 * first.length) - 1] / PERIOD_MILLIS,
                crashes.stream()
                                .mapToLong(crash -> crash.lastHeard - crash.firstHeard)
                                .max()
                                .orElseThrow()
                        / PERIOD_MILLIS,
                death[death.length / 2] / PERIOD_MILLIS);
    }

    private static List<Crash> crash(SwimCluster cluster, int count) {
        Simulator simulator = cluster.simulator;
        simulator.runFor(simulator.between(0, 4_000));
        Map<PeerId, Crash> crashes = new HashMap<>();
        for (int i = 0; i < count; i++) {
            SwimHost victim = simulator.pick(cluster.running());
            victim.process.crash();
            crashes.put(victim.id, new Crash(simulator.now(), cluster.hosts.length));
        }
        cluster.observer = (host, status) -> {
            Crash crash = crashes.get(status.member().id());
            if (crash == null || status.member().state() == MemberState.ALIVE) {
                return;
            }
            crash.firstHeard = crash.firstHeard < 0 ? simulator.now() : crash.firstHeard;
            if (!crash.heard[host.index]) {
                crash.heard[host.index] = true;
                crash.lastHeard = simulator.now();
            }
            if (status.member().state() == MemberState.DEAD) {
                crash.deaths++;
                crash.lastDeath = simulator.now();
            }
        };
        int survivors = cluster.running().size();
        if (!cluster.within(300, () -> crashes.values().stream().allMatch(crash -> crash.deaths == survivors))) {
            throw new AssertionError("not all of " + survivors + " members have noticed the crashes");
        }
        return List.copyOf(crashes.values());
    }

    /** How often any member declared a running one dead, by whether the victim was healthy or slow. */
    record FalseDeaths(long healthy, long slow) {}

    /**
     * Four of 32 members are slow for two minutes, for each of several stalls from 2 to 16 s. As in the Lifeguard paper, their messages are
     * held up in both directions while their timers run, with short gaps in between.
     */
    static FalseDeaths ofStalls(SwimSettings settings, int seeds) {
        long[] deaths = new long[2];
        for (int seed = 0; seed < seeds; seed++) {
            for (int stall = 2_000; stall <= 16_000; stall *= 2) {
                SwimCluster cluster = SwimCluster.formed(new Simulator(seed), 32, 0, settings);
                for (SwimHost host : watchSlow(cluster, deaths)) {
                    stallRepeatedly(host, cluster.simulator, stall);
                }
                cluster.run(120);
            }
        }
        return new FalseDeaths(deaths[0], deaths[1]);
    }

    private static List<SwimHost> watchSlow(SwimCluster cluster, long[] deaths) {
        List<SwimHost> all = new ArrayList<>(cluster.running());
        Collections.shuffle(all, new Random(cluster.simulator.random().nextLong()));
        List<SwimHost> slow = all.subList(0, 4);
        Set<PeerId> ids = slow.stream().map(host -> host.id).collect(Collectors.toSet());
        cluster.observer = (host, status) -> {
            if (status.member().state() == MemberState.DEAD) {
                deaths[ids.contains(status.member().id()) ? 1 : 0]++;
            }
        };
        return slow;
    }

    private static void stallRepeatedly(SwimHost host, Simulator simulator, int stallMillis) {
        host.blockedUntil = simulator.now() + stallMillis;
        simulator.after(
                stallMillis + simulator.between(50, 1_000), () -> stallRepeatedly(host, simulator, stallMillis));
    }
}
