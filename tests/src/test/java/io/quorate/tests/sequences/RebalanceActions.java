package io.quorate.tests.sequences;

import java.util.List;
import java.util.stream.Stream;

/** Rebalances the main site, with or without a new node, and also while nodes are down. No loss is permitted. */
final class RebalanceActions {

    static final List<Action> ALL = List.of(new Action(
            "rebalance",
            Feature.EVACUATION,
            4,
            world -> Choices.when(
                    world.main.serves(Site.META), Stream.concat(Stream.of(""), Choices.each(world.main.spare()))),
            RebalanceActions::rebalance));

    private RebalanceActions() {}

    private static void rebalance(World world, OperatorStep step) {
        for (String label : step.arguments()) {
            world.start(world.machine(label));
            world.run(world.main, "nodes add %s", world.machine(label).address());
        }
        world.run(world.main, "nodes rebalance");
    }
}
