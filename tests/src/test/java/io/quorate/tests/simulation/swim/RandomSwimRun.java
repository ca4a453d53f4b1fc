package io.quorate.tests.simulation.swim;

import io.quorate.gossip.swim.SwimCore;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.Swarm;
import io.quorate.tests.simulation.VirtualNetwork.Conditions;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Three to nine members join, suffer random faults, and must agree once the faults have ended. */
public final class RandomSwimRun implements Consumer<Simulator> {
    /** The faults. The seeds must reach each of them. */
    enum Fault {
        LOSS,
        ONE_WAY_CUT,
        PARTITION,
        HEAL,
        SLOW,
        PAUSE,
        CRASH,
        LEAVE,
        RESTART,
        MOVE,
        WIPE,
        BROKEN_CONNECTION
    }

    @Override
    public void accept(Simulator simulator) {
        int members = simulator.between(3, 9);
        SwimSettings settings = simulator.chance(0.2) ? SwimSettings.wan() : SwimSettings.lan();
        SwimCluster cluster = new SwimCluster(simulator, members + 1, settings);
        for (int i = 0; i < members; i++) {
            cluster.start(i, SwimCluster.peer(i, 1), i == 0 ? 0 : simulator.between(0, i - 1)).clockRate =
                    simulator.between(90, 110) / 100.0;
        }
        Swarm<Fault> swarm = new Swarm<>(simulator, Fault.class);
        List<SwimHost> stopped = new ArrayList<>();
        for (int faults = simulator.between(1, 12); faults > 0; faults--) {
            simulator.runFor(simulator.between(0, 8 * (int) settings.period().toMillis()));
            swarm.next().ifPresent(fault -> inject(fault, cluster, stopped));
        }
        cluster.run(simulator.between(0, 30));
        settle(cluster);
    }

    private static void inject(Fault fault, SwimCluster cluster, List<SwimHost> stopped) {
        Simulator simulator = cluster.simulator;
        SwimHost host = simulator.pick(cluster.running());
        SwimHost other = simulator.pick(cluster.running());
        int period = (int) cluster.settings.period().toMillis();
        simulator.trace(() -> fault + " " + host.id);
        simulator.count(fault);
        switch (fault) {
            case LOSS ->
                cluster.network.set(new Conditions(simulator.oneOf(5, 20, 50) / 100.0, 0.1, 0.2, 0.02, 20, 3 * period));
            case ONE_WAY_CUT -> cluster.network.cutOneWay(host.index, other.index);
            case PARTITION -> partition(cluster, simulator.between(1, cluster.hosts.length - 1));
            case HEAL -> cluster.network.mendAll();
            case SLOW -> host.blockedUntil = simulator.now() + simulator.between(period, 15 * period);
            case PAUSE -> {
                host.process.pause();
                simulator.after(simulator.between(period, 15 * period), host.process::resume);
            }
            case BROKEN_CONNECTION -> host.process.run(() -> host.step(core -> core.connectionBroke(other.address)));
            case CRASH, LEAVE -> {
                if (cluster.running().size() > 1) {
                    if (fault == Fault.LEAVE) {
                        host.step(SwimCore::leave);
                    }
                    host.process.crash();
                    stopped.add(host);
                }
            }
            default -> restart(fault, cluster, stopped.isEmpty() ? host : stopped.remove(0), other);
        }
    }

    private static void partition(SwimCluster cluster, int size) {
        for (int one = 0; one < size; one++) {
            for (int other = size; other < cluster.hosts.length; other++) {
                cluster.network.cut(one, other);
            }
        }
    }

    /** The new process may take an address that another member has had. */
    private static void restart(Fault fault, SwimCluster cluster, SwimHost old, SwimHost seed) {
        old.process.crash();
        List<Integer> free = IntStream.range(0, cluster.hosts.length)
                .filter(i -> cluster.hosts[i] == null || !cluster.hosts[i].process.isUp())
                .boxed()
                .toList();
        int index = fault != Fault.MOVE && free.contains(old.index) ? old.index : cluster.simulator.pick(free);
        PeerId id = fault == Fault.WIPE
                ? new PeerId(
                        old.id.node(),
                        SwimCluster.peer(0, old.id.incarnation().value() + 1).incarnation())
                : old.id;
        cluster.start(index, id, seed.index);
    }

    private static void settle(SwimCluster cluster) {
        cluster.network.mendAll();
        cluster.network.set(Conditions.reliable(5));
        List<String> seed = List.of(cluster.running().get(0).address);
        cluster.running().forEach(host -> host.core.setSeeds(seed));
        cluster.run(20);
        RuleViolation.check(
                cluster.within(150, cluster::agrees),
                SwimRule.ALL_AGREE,
                () -> cluster.running().stream()
                        .map(host -> host.core.view())
                        .toList()
                        .toString());
        // A probe that began during the faults lasts up to nine periods.
        cluster.run(10);
        cluster.observer = (host, status) -> RuleViolation.check(
                status.member().state() != MemberState.SUSPECT,
                SwimRule.CALM_WITHOUT_FAULTS,
                () -> host.id + " sees " + status);
        cluster.run(10);
    }
}
