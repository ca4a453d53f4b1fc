package io.quorate.tests.sequences;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gives the first seeds four features each, so that every pair of features shares a seed (a greedy covering design). Pure. */
final class PairSchedule {
    static final int FEATURES_PER_SEED = 4;

    /** The features of the seeds 1, 2 and so on. */
    static final List<Set<Feature>> SEEDS = cover();

    private PairSchedule() {}

    /** Returns nothing for a seed that draws its features at random. */
    static Optional<Set<Feature>> featuresOf(long seed) {
        return seed < 1 || seed > SEEDS.size() ? Optional.empty() : Optional.of(SEEDS.get((int) seed - 1));
    }

    /** Returns the pairs of optional features that none of these groups has. */
    static Set<Set<Feature>> missingPairs(Collection<Set<Feature>> groups) {
        Set<Set<Feature>> pairs = new LinkedHashSet<>();
        for (Feature first : Feature.optional()) {
            Feature.optional().stream()
                    .filter(second -> first.compareTo(second) < 0)
                    .forEach(second -> pairs.add(EnumSet.of(first, second)));
        }
        pairs.removeIf(pair -> groups.stream().anyMatch(group -> group.containsAll(pair)));
        return pairs;
    }

    private static List<Set<Feature>> cover() {
        List<Set<Feature>> groups = new ArrayList<>();
        Set<Set<Feature>> missing = missingPairs(groups);
        while (!missing.isEmpty()) {
            Set<Feature> group = EnumSet.noneOf(Feature.class);
            while (group.size() < FEATURES_PER_SEED) {
                group.add(bestAddition(group, missing));
            }
            groups.add(group);
            missing.removeIf(group::containsAll);
        }
        return List.copyOf(groups);
    }

    /** Prefers the feature that completes the most missing pairs, and then the one that is part of the most. */
    private static Feature bestAddition(Set<Feature> group, Set<Set<Feature>> missing) {
        Comparator<Feature> byGain = Comparator.comparingLong(feature -> group.stream()
                .filter(member -> missing.contains(EnumSet.of(member, feature)))
                .count());
        return Feature.optional().stream()
                .filter(feature -> !group.contains(feature))
                .max(byGain.thenComparingLong(feature ->
                        missing.stream().filter(pair -> pair.contains(feature)).count()))
                .orElseThrow();
    }
}
