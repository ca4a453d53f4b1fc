package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripted and random sequences of commands and faults keep every {@link Rule}. CONTRIBUTING.md lists the properties that select them. */
class OperatorSequencesTest {
    private static final int MANY = 200;

    @Test
    @Tag("integration")
    void aFewSeedsKeepTheRules() {
        List<Sequence.Result> results = Batch.run(Optional.ofNullable(System.getProperty("quorate.steps"))
                .map(OperatorSequencesTest::written)
                .orElseGet(() -> seeds(2)));

        assertThat(results).allMatch(result -> result.acknowledgedWrites() > 0);
    }

    @Test
    @Tag("chaos")
    @Tag("faults")
    void manySeedsKeepTheRulesAndReachEveryPairAndAction() {
        List<Sequence.Result> results = Batch.run(seeds(MANY));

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
                    .containsAll(Action.all().stream().map(Action::name).toList());
        }
    }

    private static Stream<Supplier<Sequence.Result>> written(String text) {
        String[] lists = text.split("\\|");
        return IntStream.range(0, lists.length)
                .mapToObj(index -> () -> Sequence.replay("replay" + index, OperatorStep.parseAll(lists[index])));
    }

    private static Stream<Supplier<Sequence.Result>> seeds(int defaultCount) {
        Optional<String> chosen = Optional.ofNullable(System.getProperty("quorate.seed"));
        int count = Integer.getInteger("quorate.seeds", chosen.isPresent() ? 1 : defaultCount);
        return Stream.of(chosen.orElse("1").split(","))
                .map(Long::valueOf)
                .flatMap(first -> LongStream.range(first, first + count).boxed())
                .map(seed -> () -> Sequence.generate(seed, Integer.getInteger("quorate.actions", 16)));
    }
}
