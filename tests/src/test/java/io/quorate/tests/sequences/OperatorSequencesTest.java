package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripted and random sequences of commands and faults keep every {@link Rule}. CONTRIBUTING.md lists the properties that select them. */
class OperatorSequencesTest {
    private static final int MANY = 200;
    private static final int MANY_BANKS = 24;

    /** Runs beside the first seeds, which mostly wait. */
    private static final String SHORT_BANK = "init 1 1; bank raft a1 a1; bank-backup; bank-restore high";

    @Test
    @Tag("integration")
    void aFewSeedsKeepTheRules() {
        List<Sequence.Result> results = Batch.run(Optional.ofNullable(System.getProperty("quorate.steps"))
                .map(OperatorSequencesTest::written)
                .orElseGet(() -> Stream.concat(
                        seeds(2, Sequence::generate),
                        Stream.of(() -> Sequence.replay("short-bank", OperatorStep.parseAll(SHORT_BANK))))));

        assertThat(results).allMatch(result -> result.acknowledgedWrites() > 0);
    }

    @Test
    @Tag("chaos")
    @Tag("faults")
    void manySeedsKeepTheRulesAndReachEveryPairAndAction() {
        List<Sequence.Result> results = Batch.run(seeds(MANY, Sequence::generate));

        assertThat(results).allMatch(result -> result.acknowledgedWrites() > 0);
        if (System.getProperty("quorate.seed") == null && results.size() >= PairSchedule.SEEDS.size()) {
            assertThat(PairSchedule.missingPairs(
                            results.stream().map(Sequence.Result::features).toList()))
                    .as("the pairs of features that no seed has run")
                    .isEmpty();
        }
        if (results.size() >= MANY) {
            assertThat(results.stream()
                            .flatMap(result -> result.succeeded().stream())
                            .distinct())
                    .containsAll(actions(feature -> feature != Feature.BANK));
        }
    }

    @Test
    @Tag("chaos")
    void manyBanksAddUpAfterEachStep() {
        List<Sequence.Result> results = Batch.run(seeds(MANY_BANKS, Sequence::generateBank));

        assertThat(results).allMatch(result -> result.acknowledgedWrites() > 0);
        if (results.size() >= MANY_BANKS) {
            assertThat(results.stream()
                            .flatMap(result -> result.steps().stream())
                            .map(OperatorStep::action))
                    .containsAll(actions(Feature.BANK::equals));
        }
    }

    private static List<String> actions(Predicate<Feature> wanted) {
        return Action.all().stream()
                .filter(action -> wanted.test(action.feature()))
                .map(Action::name)
                .toList();
    }

    private static Stream<Supplier<Sequence.Result>> written(String text) {
        String[] lists = text.split("\\|");
        return IntStream.range(0, lists.length)
                .mapToObj(index -> () -> Sequence.replay("replay" + index, OperatorStep.parseAll(lists[index])));
    }

    private static Stream<Supplier<Sequence.Result>> seeds(
            int defaultCount, BiFunction<Long, Integer, Sequence.Result> run) {
        Optional<String> chosen = Optional.ofNullable(System.getProperty("quorate.seed"));
        int count = Integer.getInteger("quorate.seeds", chosen.isPresent() ? 1 : defaultCount);
        return Stream.of(chosen.orElse("1").split(","))
                .map(Long::valueOf)
                .flatMap(first -> LongStream.range(first, first + count).boxed())
                .map(seed -> () -> run.apply(seed, Integer.getInteger("quorate.actions", 16)));
    }
}
