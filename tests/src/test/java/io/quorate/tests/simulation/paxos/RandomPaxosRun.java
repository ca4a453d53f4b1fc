package io.quorate.tests.simulation.paxos;

import static io.quorate.tests.simulation.paxos.PaxosCluster.ELECTION_MILLIS;

import io.quorate.paxos.core.PaxosSettings;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.Swarm;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One seed: it draws a cluster, its settings, a workload and a set of faults, runs them together, and lets the cluster settle. */
public final class RandomPaxosRun implements Consumer<Simulator> {
    private static final int FAULTY_MILLIS = 25 * ELECTION_MILLIS;

    /** What the users and operators of a seed do besides writing. */
    private enum Activity {
        READS,
        BURSTS,
        IDLE_PERIODS,
        CHECKPOINTS,
        CHANGES_OF_MEMBERS,
        TRANSFERS
    }

    @Override
    public void accept(Simulator simulator) {
        Swarm<Activity> activities = new Swarm<>(simulator, Activity.class);
        PaxosCluster cluster = new PaxosCluster(simulator, layout(simulator, activities));
        FaultInjector faults = new FaultInjector(cluster);
        MemberOperator operator = new MemberOperator(cluster, faults.losesData() ? 3 : simulator.oneOf(1, 2, 3, 3));
        if (simulator.chance(0.5)) {
            ReplicaShell first = simulator.pick(cluster.replicas());
            first.step(() -> "campaign", core -> core.campaign(first.node().now()));
        }
        faults.begin();
        startClients(cluster, activities);
        if (activities.has(Activity.CHECKPOINTS)) {
            repeat(simulator, simulator.oneOf(20, 100), () -> checkpoint(cluster));
        }
        if (activities.has(Activity.CHANGES_OF_MEMBERS)) {
            repeat(simulator, simulator.oneOf(20, 150), operator::changeMembers);
        }
        if (activities.has(Activity.TRANSFERS)) {
            repeat(simulator, simulator.oneOf(80, 400), operator::transfer);
        }
        simulator.runFor(FAULTY_MILLIS);
        simulator.trace(() -> "the faults end");
        faults.end();
        cluster.settle();
    }

    private static PaxosCluster.Layout layout(Simulator simulator, Swarm<Activity> activities) {
        int voters = simulator.oneOf(3, 5);
        int spares = activities.has(Activity.CHANGES_OF_MEMBERS) ? simulator.between(1, 2) : 0;

        boolean mixed = simulator.chance(0.2);
        Supplier<PaxosSettings> draw = () -> {
            long timeout = mixed ? simulator.oneOf(60, 100, 100, 300) : ELECTION_MILLIS;
            // Among mixed timeouts, the longest has a shorter pace, as the default has.
            return new PaxosSettings(
                    timeout,
                    Math.min(timeout, 100),
                    simulator.oneOf(3, 10) * ELECTION_MILLIS,
                    simulator.oneOf(1, 4, 16, 256),
                    simulator.oneOf(1, 400, 2_000, 1 << 20),
                    simulator.oneOf(1, 300, 1 << 20),
                    voters == 3 ? simulator.oneOf(0, 2) : simulator.oneOf(0, 2, 3),
                    simulator.oneOf(1, 32),
                    simulator.oneOf(0, 10));
        };
        PaxosSettings common = draw.get();
        // Members take the number of data shares from the shard's descriptor, so they never differ in it.
        Supplier<PaxosSettings> own = () -> {
            PaxosSettings drawn = draw.get();
            return drawn.withCoding(common.dataShares(), drawn.codingThresholdBytes());
        };
        return new PaxosCluster.Layout(
                voters, spares, simulator.chance(0.1), simulator.oneOf(0, 2, 10), mixed ? own : () -> common);
    }

    private static void startClients(PaxosCluster cluster, Swarm<Activity> activities) {
        Simulator simulator = cluster.simulator();
        int mostAtOnce = activities.has(Activity.BURSTS) ? 6 : 1;
        int periodMillis = simulator.between(2, 8) * ELECTION_MILLIS;
        repeat(simulator, simulator.oneOf(10, 30) * (mostAtOnce > 1 ? 2 : 1), () -> {
            if (activities.has(Activity.IDLE_PERIODS) && simulator.now() / periodMillis % 2 == 1) {
                return;
            }
            cluster.anyLeader().ifPresent(leader -> {
                for (int left = simulator.between(1, mostAtOnce); left > 0; left--) {
                    cluster.write(leader);
                }
                if (simulator.chance(0.1)) {
                    leader.later(
                            simulator.between(0, 20),
                            () -> leader.step(
                                    () -> "hurry",
                                    core -> core.hurry(leader.node().now())));
                }
            });
        });
        if (activities.has(Activity.READS)) {
            repeat(simulator, simulator.oneOf(10, 40), () -> {
                List<ReplicaShell> replicas = cluster.replicas();
                if (!replicas.isEmpty() && simulator.chance(0.1)) {
                    cluster.read(simulator.pick(replicas));
                } else {
                    cluster.anyLeader().ifPresent(cluster::read);
                }
            });
        }
    }

    private static void checkpoint(PaxosCluster cluster) {
        Simulator simulator = cluster.simulator();
        simulator.pick(cluster.nodes()).shell().ifPresent(replica -> {
            int keep = simulator.oneOf(0, 0, 3, 20);
            replica.later(0, () -> replica.application().checkpoint(keep));
        });
    }

    /** Repeats a task at random intervals until the faults end. */
    private static void repeat(Simulator simulator, int meanGapMillis, Runnable task) {
        simulator.after(simulator.between(1, 2 * meanGapMillis), () -> {
            if (simulator.now() < FAULTY_MILLIS) {
                task.run();
                repeat(simulator, meanGapMillis, task);
            }
        });
    }
}
