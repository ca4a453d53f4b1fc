package io.quorate.tests.simulation.planner;

import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.Swarm;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One seed: a random cluster suffers four minutes of faults, of which only the destruction of nodes lasts. Then it must recover. */
public final class RandomPlannerRun implements Consumer<Simulator> {
    enum Fault {
        CRASH,
        DESTRUCTION,
        PAUSE,
        ISOLATION,
        ONE_WAY_PARTITION,
        FLAPPING_LINK,
        CLOCK_JUMP,
        BAD_DISK,
        HALTED_REPLICA,
        MAINTENANCE,
        ELECTION
    }

    @Override
    public void accept(Simulator simulator) {
        new Run(simulator).run();
    }

    private static final class Run {
        private static final int LONGEST_FAULT_MILLIS = 90_000;

        private final Simulator simulator;
        private final ModelCluster cluster;
        private final Set<ModelNode> destroyed = new HashSet<>();

        Run(Simulator simulator) {
            this.simulator = simulator;
            this.cluster = new ModelCluster(simulator, simulator.between(3, 7));
        }

        void run() {
            configure();
            Swarm<Fault> faults = new Swarm<>(simulator, Fault.class);
            simulator.runFor(20_000);
            while (simulator.now() < 260_000) {
                faults.next().ifPresent(fault -> inject(fault, victim()));
                simulator.runFor(simulator.between(1_000, 5_000));
                // Aim some faults at the steps of a replacement.
                simulator.runUntil(
                        () -> cluster.shards.stream()
                                .anyMatch(shard -> shard.members.size() != shard.size && simulator.chance(0.03)
                                        || shard.voters().size() < shard.size && simulator.chance(0.3)),
                        simulator.between(1_000, 70_000));
            }
            simulator.runFor(LONGEST_FAULT_MILLIS);
            cluster.policy = cluster.policy.withMaxFailed(cluster.nodes.size());
            cluster.addNode();
            cluster.addNode();
            cluster.converge();
            cluster.settle();
        }

        private void configure() {
            for (int i = simulator.between(1, 4); i > 0; i--) {
                List<ModelNode> voters = new ArrayList<>(cluster.nodes);
                for (int size = simulator.oneOf(3, 3, 3, 4, 5); voters.size() > size; ) {
                    voters.remove(simulator.pick(voters));
                }
                cluster.addShard("s" + i, simulator.chance(0.25), voters).copyMillis =
                        simulator.oneOf(1_000, 10_000, 50_000);
            }
            if (simulator.chance(0.4)) {
                cluster.nodes.forEach(node -> node.zone = "z" + simulator.between(1, 4));
                cluster.policy = cluster.policy.withPreferredZones(List.of("z1", "z2"));
            }
            cluster.policy = cluster.policy
                    .withMaxFailed(simulator.oneOf(0, 7))
                    .withSpare(simulator.pick(cluster.nodes).peer.node(), true);
        }

        private ModelNode victim() {
            List<ModelNode> involved = new ArrayList<>(List.of(cluster.meta().leader));
            cluster.ledger
                    .open()
                    .values()
                    .forEach(open -> involved.add(
                            cluster.node(open.action().target().orElseThrow().id())));
            return simulator.pick(simulator.chance(0.5) ? involved : cluster.nodes);
        }

        private void inject(Fault fault, ModelNode node) {
            int millis = simulator.between(1_000, LONGEST_FAULT_MILLIS);
            simulator.trace(() -> fault + " of " + node + " for " + millis);
            simulator.count(fault);
            Consumer<Boolean> toggle = toggle(fault, node);
            int period = fault == Fault.FLAPPING_LINK ? simulator.between(1_000, 10_000) : millis;
            for (int time = 0; time + period <= millis; time += 2 * period) {
                simulator.after(time, () -> set(toggle, true));
                simulator.after(time + period, () -> set(toggle, false));
            }
        }

        private void set(Consumer<Boolean> toggle, boolean on) {
            cluster.noteFault();
            toggle.accept(on);
        }

        /** Returns what begins and ends a fault. */
        private Consumer<Boolean> toggle(Fault fault, ModelNode node) {
            ModelNode other = simulator.pick(cluster.nodes);
            ModelShard shard = simulator.pick(cluster.shards);
            return switch (fault) {
                case CRASH, DESTRUCTION -> on -> crash(node, on, fault == Fault.DESTRUCTION);
                case PAUSE -> on -> node.paused = on;
                case ISOLATION, FLAPPING_LINK -> on -> cluster.isolate(node, on);
                case ONE_WAY_PARTITION -> on -> include(node.blocked, other, on);
                case CLOCK_JUMP -> on -> node.clockOffset += simulator.between(-3_600_000, 3_600_000);
                case BAD_DISK ->
                    on -> node.disk = on ? simulator.pick(List.of(ModelNode.Disk.values())) : ModelNode.Disk.FAST;
                case HALTED_REPLICA -> on -> include(shard.halted, node, on && shard.votes(node));
                case MAINTENANCE ->
                    on -> cluster.policy = node == other
                            ? cluster.policy.withPaused(on)
                            : cluster.policy.withMaintenance(other.peer.node(), on);
                case ELECTION ->
                    on -> Optional.of(other).filter(cluster.meta()::canLead).ifPresent(cluster.meta()::lead);
            };
        }

        private static void include(Set<ModelNode> nodes, ModelNode node, boolean included) {
            if (included) {
                nodes.add(node);
            } else {
                nodes.remove(node);
            }
        }

        private void crash(ModelNode node, boolean begins, boolean permanently) {
            if (begins) {
                node.kill();
                if (permanently && cluster.shards.stream().allMatch(shard -> survivesLossOf(shard, node))) {
                    destroyed.add(node);
                }
            } else if (!destroyed.contains(node)) {
                node.start();
            }
        }

        /** No planner can restore a majority that was destroyed. */
        private boolean survivesLossOf(ModelShard shard, ModelNode node) {
            return shard.voters().stream()
                            .filter(voter -> voter != node && !destroyed.contains(voter))
                            .count()
                    > Math.max(shard.size, shard.voters().size()) / 2;
        }
    }
}
