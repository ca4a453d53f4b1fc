package io.quorate.tests.sequences;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one script of each of a seed's features: first all setups, then the rest. The seed decides how the scripts interleave, and the
 * arguments of each step. If no script can continue, the operator first makes the cluster whole again, and then creates another shard.
 */
final class ScriptedGenerator {
    private static final List<String> WAYS_FORWARD = List.of("start-all", "follow-status", "grow", "create");

    /** One word of a script. */
    record Cue(Action action, boolean optional) {
        static Cue parse(String word) {
            return new Cue(Action.named(word.replace("?", "")), word.endsWith("?"));
        }
    }

    private final RandomGenerator random;
    private final Deque<OperatorStep> opening = new ArrayDeque<>();
    private final List<Deque<Cue>> setups = new ArrayList<>();
    private final List<Deque<Cue>> uses = new ArrayList<>();
    private final Deque<String> untried = new ArrayDeque<>(WAYS_FORWARD);

    ScriptedGenerator(long seed, Set<Feature> features) {
        random = new SplittableRandom(seed);
        for (Feature feature : features) {
            String[] parts = pick(feature.scripts()).split("/", -1);
            setups.add(cues(parts[0]));
            uses.add(cues(parts[1]));
        }
        String engine = pick(List.of("raft", "paxos"));
        boolean ownState = seed % 3 == 2 && !features.contains(Feature.TIMERS);
        String create = features.contains(Feature.TABLES)
                ? "create-tables s " + engine + " a1,a2,a3"
                : "create s " + engine + " a1,a2,a3 " + (ownState ? OwnKeys.NAME : "");
        opening.addAll(OperatorStep.parseAll(
                features.contains(Feature.BOOTSTRAP)
                        ? "bootstrap 3 " + pick(List.of(1, 1, 3)) + " " + engine
                        : "init 3 3; " + create));
        if (random.nextBoolean()) {
            opening.add(OperatorStep.parse("create t gossip " + pick(List.of("a1,a2", "a2,a3", "a1,a2,a3"))));
        }
    }

    private static Deque<Cue> cues(String words) {
        return Stream.of(words.split(" "))
                .filter(word -> !word.isEmpty())
                .map(Cue::parse)
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Returns nothing once all scripts have ended. */
    Optional<OperatorStep> next(World world) {
        Optional<OperatorStep> step = Optional.ofNullable(opening.poll());
        while (step.isEmpty() && !pending().isEmpty()) {
            step = advance(world, pending());
        }
        return step;
    }

    private List<Deque<Cue>> pending() {
        setups.removeIf(Deque::isEmpty);
        uses.removeIf(Deque::isEmpty);
        return setups.isEmpty() ? uses : setups;
    }

    /** Uses up a cue or a way forward, and returns its step if it has one. */
    private Optional<OperatorStep> advance(World world, List<Deque<Cue>> scripts) {
        List<Deque<Cue>> ready = scripts.stream()
                .filter(script -> !steps(world, script.element().action()).isEmpty())
                .toList();
        if (!ready.isEmpty()) {
            untried.clear();
            untried.addAll(WAYS_FORWARD);
            return draw(world, pick(ready).remove().action());
        }
        Optional<Deque<Cue>> optional =
                scripts.stream().filter(script -> script.element().optional()).findFirst();
        if (optional.isEmpty() && !untried.isEmpty()) {
            return draw(world, Action.named(untried.remove()));
        }
        optional.orElse(scripts.get(0)).remove();
        return Optional.empty();
    }

    private Optional<OperatorStep> draw(World world, Action action) {
        return Optional.of(steps(world, action))
                .filter(steps -> !steps.isEmpty())
                .map(this::pick);
    }

    /** A further shard is of the kind that every feature can use. */
    private static List<OperatorStep> steps(World world, Action action) {
        return action.possibleSteps(world).stream()
                .filter(step -> !step.action().equals("create")
                        || !step.arguments().contains("gossip")
                                && !step.arguments().contains(OwnKeys.NAME))
                .toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
