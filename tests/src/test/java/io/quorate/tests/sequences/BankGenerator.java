package io.quorate.tests.sequences;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws the steps of a bank: its own actions, and some general ones that may lose no message. */
final class BankGenerator {
    private static final List<String> GENERAL = List.of("stop", "snapshot", "transfer", "move-replica");

    /** A recovery takes one shard back without the other only where their members differ. */
    private static final List<String> OPENINGS = List.of(
            "init 1 1; bank %s a1 a1",
            "init 2 2; bank %s a1 a2", "init 3 3; bank %s a1,a2,a3 a1,a2,a3", "init 4 3; bank %s a1 a2,a3,a4");

    private final long seed;
    private final RandomGenerator random;

    BankGenerator(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    List<OperatorStep> opening() {
        String opening = OPENINGS.get(Math.floorMod(seed, OPENINGS.size()));
        return OperatorStep.parseAll(opening.formatted(pick(List.of("raft", "paxos"))));
    }

    /** The bank's actions need whole sites, so the operator mends them first. */
    OperatorStep next(World world) {
        List<Action> own = Action.all().stream()
                .filter(action -> action.feature() == Feature.BANK && isPossible(world, action))
                .flatMap(action -> Collections.nCopies(action.weight(), action).stream())
                .toList();
        if (own.isEmpty()) {
            return OperatorStep.parse("follow-status");
        }
        List<Action> lots = Stream.concat(
                        own.stream(), GENERAL.stream().map(Action::named).filter(action -> isPossible(world, action)))
                .toList();
        return pick(pick(lots).possibleSteps(world));
    }

    private static boolean isPossible(World world, Action action) {
        return !action.possibleSteps(world).isEmpty();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
