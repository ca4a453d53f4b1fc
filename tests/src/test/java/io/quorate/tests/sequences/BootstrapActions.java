package io.quorate.tests.sequences;

import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster that forms itself from its nodes' configuration, which stays the same when a node loses its disk. */
final class BootstrapActions {
    static final List<Action> ALL = List.of(
            new Action(
                    "bootstrap",
                    Feature.BOOTSTRAP,
                    1,
                    world -> Choices.when(
                            !world.main.exists(),
                            Choices.pairs(
                                    Stream.of("2 1", "3 1", "3 3"), sizes -> Stream.of("raft", "paxos", "gossip"))),
                    BootstrapActions::bootstrap),
            new Action(
                    "wipe-initial-peer",
                    Feature.BOOTSTRAP,
                    5,
                    world -> Choices.each(FaultActions.dispensable(world).filter(BootstrapActions::isInitialPeer)),
                    (world, step) -> wipe(world, world.machine(step.argument(0)))));

    private static final String SHARD = "s";

    private BootstrapActions() {}

    /** Takes the number of nodes, the number of initial peers among them, and the shard's engine. The other nodes are added by hand. */
    private static void bootstrap(World world, OperatorStep step) {
        Site site = world.main;
        List<Machine> nodes = site.machines.subList(0, Integer.parseInt(step.argument(0)));
        List<Machine> peers = nodes.subList(0, Integer.parseInt(step.argument(1)));
        BootstrapPlan plan = new BootstrapPlan(
                peers.stream().map(Machine::address).toList(),
                List.of(new BootstrapPlan.InitialShard(new ShardId(SHARD), "kv", Consensus.of(step.argument(2)))));
        nodes.forEach(machine -> machine.bootstrap = Optional.of(plan));
        world.startSite(site, nodes);
        world.awaitSite(site, SHARD);
        world.created(SHARD, "kv");
        for (Machine later : nodes.subList(peers.size(), nodes.size())) {
            ClusterActions.addPeer(world, Site.META, later);
            ClusterActions.addPeer(world, SHARD, later);
        }
    }

    private static boolean isInitialPeer(Machine machine) {
        return machine.bootstrap
                .filter(plan -> plan.peers().contains(machine.address()))
                .isPresent();
    }

    /** Gives the node time to form a cluster again, which it must not serve. */
    private static void wipe(World world, Machine machine) {
        FaultActions.wipe(world, machine);
        Waiting.until(Waiting.BRIEFLY, () -> {
            machine.refresh();
            return machine.claimsWrites(SHARD);
        });
    }
}
