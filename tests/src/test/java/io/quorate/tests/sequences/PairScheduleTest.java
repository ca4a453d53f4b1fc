package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PairScheduleTest {
    @Test
    void theFirstFiftySeedsHaveEveryPairOfFeatures() {
        List<Set<Feature>> seeds = LongStream.rangeClosed(1, 50)
                .mapToObj(PairSchedule::featuresOf)
                .flatMap(features -> features.stream())
                .toList();

        for (Feature first : Feature.optional()) {
            for (Feature second : Feature.optional()) {
                assertThat(seeds)
                        .as("%s with %s", first, second)
                        .anyMatch(features -> features.contains(first) && features.contains(second));
            }
        }
        assertThat(seeds).allMatch(features -> features.size() == PairSchedule.FEATURES_PER_SEED);
        assertThat(PairSchedule.featuresOf(51)).isEmpty();
    }

    @Test
    void thePairsOfASeedThatDidNotRunAreMissed() {
        List<Set<Feature>> all = PairSchedule.SEEDS;

        assertThat(PairSchedule.missingPairs(all)).isEmpty();
        assertThat(PairSchedule.missingPairs(all.subList(0, all.size() - 1)))
                .isNotEmpty()
                .allMatch(all.get(all.size() - 1)::containsAll);
    }

    @Test
    void everyScriptNamesKnownActionsAndRequiresOneOfItsOwnFeature() {
        for (Feature feature : Feature.optional()) {
            assertThat(feature.scripts()).as("%s", feature).isNotEmpty();
            for (String script : feature.scripts()) {
                List<Feature> required = Stream.of(script.split("[ /]+"))
                        .filter(word -> !word.isEmpty())
                        .map(ScriptedGenerator.Cue::parse)
                        .filter(cue -> !cue.optional() || feature == Feature.BOOTSTRAP)
                        .map(cue -> cue.action().feature())
                        .toList();

                assertThat(required).as(script).contains(feature);
            }
        }
    }
}
