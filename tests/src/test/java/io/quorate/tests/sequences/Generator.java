package io.quorate.tests.sequences;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Draws each step from those that are possible. A seed gives the same steps as long as the commands have the same outcomes. */
final class Generator {
    private final RandomGenerator random;
    private final Set<Feature> features;
    /** Whether the shards with a leader keep their own state. */
    private final boolean ownState;

    private final Map<Action, Integer> weights = new LinkedHashMap<>();

    Generator(long seed) {
        random = new SplittableRandom(seed);
        ownState = seed % 3 == 2;
        features = Feature.draw(random);
        for (Action action : Action.all()) {
            if (features.contains(action.feature())) {
                weights.put(action, 4 * action.weight() * random.nextInt(1, 4));
            }
        }
    }

    OperatorStep next(World world) {
        Map<Action, List<OperatorStep>> possible = new HashMap<>();
        List<Action> lots = new ArrayList<>();
        weights.forEach((action, weight) -> {
            possible.put(
                    action,
                    action.possibleSteps(world).stream()
                            .filter(this::suitsFeatures)
                            .toList());
            if (!possible.get(action).isEmpty()) {
                lots.addAll(Collections.nCopies(weight, action));
            }
        });
        Action create = Action.named("create");
        boolean needsShard = world.shards().findAny().isEmpty() && lots.contains(create);
        Action chosen = needsShard ? create : pick(lots);
        weights.compute(
                chosen,
                (action, weight) -> Math.max(action.weight(), weight * 2 / 3)); // favours what has not happened yet
        return pick(possible.get(chosen));
    }

    /** Seeds with a standby spend their steps on one shard that can have one, in a small cluster. */
    private boolean suitsFeatures(OperatorStep step) {
        if (step.action().matches("(re)?create")
                && !step.argument(1).equals("gossip")
                && step.arguments().contains(OwnKeys.NAME) != ownState) {
            return false;
        }
        boolean standby = features.contains(Feature.STANDBY);
        return switch (step.action()) {
            case "init", "bootstrap" ->
                standby == Integer.parseInt(step.argument(0)) < 3
                        && step.action().equals("bootstrap") == features.contains(Feature.BOOTSTRAP)
                        && !(standby && step.arguments().contains("gossip"));
            case "create" ->
                !standby || step.argument(0).equals("s") && !step.argument(1).equals("gossip");
            default -> true;
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
