package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.ship.LogHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs random commands on three sides that meet only now and then, and checks who takes writes once all have met. */
class FamilySequencesTest {
    private static final int SEEDS = 100;
    private static final int STEPS = 20;

    enum Bug {
        NONE,
        REMOVAL_FORGETS_THE_FAMILY,
        RESTORE_IGNORES_THE_FAMILY,
        PRIMARY_CONFIRMS_ITS_OWN_DETACHMENT,
        COPY_COUNTS_AS_SUCCESSOR
    }

    @Test
    void aLogEndsWithOneWritableSideAndNoneIsFencedWithoutAPromotion() {
        run(Bug.NONE);
    }

    @ParameterizedTest
    @EnumSource(value = Bug.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedBugIsFound(Bug bug) {
        assertThatThrownBy(() -> run(bug)).isInstanceOf(AssertionError.class).hasMessageContaining("seed");
    }

    private static void run(Bug bug) {
        for (int seed = 1; seed <= Integer.getInteger("quorate.seeds", SEEDS); seed++) {
            new Run(seed, bug).check();
        }
    }

    /** A line is a log with its standbys and successors. The promotion of a standby that has heard of its detachment begins a new one. */
    private static final class Run {
        private final Random random;
        private final Bug bug;
        private final List<String> trace = new ArrayList<>();
        private final AtomicLong clock = new AtomicLong(1000);
        private final List<ModelSide> sides =
                List.of(new ModelSide(1, false, clock), new ModelSide(2, true, clock), new ModelSide(3, true, clock));
        private final Map<LogHistory, Integer> lines = new HashMap<>(Map.of(sides.get(0).history, 0));
        private final Map<ModelSide, LogHistory> backups = new HashMap<>();
        private final Map<ModelSide, ModelSide> primaries = new HashMap<>();
        private final Set<ModelSide> dropped = new HashSet<>();
        private final Set<ModelSide> detached = new HashSet<>();
        private final Map<Integer, ModelSide> promotedLast = new HashMap<>();

        Run(int seed, Bug bug) {
            this.random = new Random(seed * 0x9e3779b97f4a7c15L);
            this.bug = bug;
            trace.add("seed " + seed);
        }

        void check() {
            ship(sides.get(0), sides.get(1));
            for (int step = 0; step < STEPS; step++) {
                clock.addAndGet(1000);
                int first = random.nextInt(3);
                step(random.nextInt(8), sides.get(first), sides.get((first + 1 + random.nextInt(2)) % 3));
            }
            for (int round = 0; round < 3; round++) {
                sides.forEach(one -> sides.forEach(other -> call(one, other)));
            }
            assertThat(sides.stream().filter(ModelSide::takesWrites).map(this::lineOf))
                    .as("%s", trace)
                    .doesNotHaveDuplicates();
            sides.stream()
                    .filter(ModelSide::takesWrites)
                    .forEach(side -> assertThat(side)
                            .as("a side that was not promoted last takes writes in %s", trace)
                            .isSameAs(promotedLast.getOrDefault(lineOf(side), side)));
            Family one = sides.get(0).family;
            Family other = sides.get(1).family;
            Family third = sides.get(2).family;
            assertThat(one.merge(other).merge(third))
                    .isEqualTo(third.merge(other).merge(one).merge(other));
        }

        private int lineOf(ModelSide side) {
            return lines.get(side.history);
        }

        private void note(String what, ModelSide one) {
            trace.add(what + " " + sides.indexOf(one));
        }

        private void step(int kind, ModelSide one, ModelSide other) {
            switch (kind) {
                case 0, 1 -> call(one, other);
                case 2 -> ship(one, other);
                case 3 -> detach(one, other);
                case 4, 5 -> promote(one);
                case 6 -> remove(one);
                default -> restore(one);
            }
        }

        private void ship(ModelSide primary, ModelSide standby) {
            if (primary.takesWrites() && !standby.exists) {
                standby.create(LogHistory.NONE);
            }
            if (primary.takesWrites() && standby.standby && Timelines.begins(primary.history, standby.history)) {
                note("ship from " + sides.indexOf(primary) + " to", standby);
                primary.shipTo(standby);
                primaries.put(standby, primary);
                dropped.remove(standby);
                detached.removeAll(List.of(primary, standby));
                backups.putIfAbsent(primary, primary.history);
                primary.obey();
            }
        }

        private void detach(ModelSide primary, ModelSide standby) {
            if (primary.takesWrites() && primaries.get(standby) == primary) {
                note("detach", standby);
                primary.detach(standby);
                dropped.add(standby);
                if (bug == Bug.PRIMARY_CONFIRMS_ITS_OWN_DETACHMENT) {
                    primary.family
                            .linkOf(standby.side)
                            .map(FamilyMember::confirmed)
                            .ifPresent(link -> {
                                primary.family = primary.family.with(link);
                                standby.family = standby.standby ? standby.family.with(link) : standby.family;
                            });
                }
            }
        }

        private void call(ModelSide from, ModelSide to) {
            if (!from.family.partnersOf(from.side).contains(to.side)) {
                return;
            }
            note("call from " + sides.indexOf(from) + " to", to);
            List<ModelSide> writable =
                    sides.stream().filter(ModelSide::takesWrites).toList();
            from.call(to);
            for (ModelSide side : List.of(from, to)) {
                if (dropped.contains(side) && side.exists && side.standby && side.family.isDetached(side.side)) {
                    detached.add(side);
                }
                if (writable.contains(side) && !side.takesWrites()) {
                    assertThat(promotedLast.getOrDefault(lineOf(side), side))
                            .as("the side that fenced another in %s", trace)
                            .isNotSameAs(side);
                }
            }
        }

        private void promote(ModelSide side) {
            if (!side.exists || !side.standby || side.history.life() == 0) {
                return;
            }
            note("promote", side);
            int line = detached.contains(side) ? lines.size() : lineOf(side);
            side.promote(false);
            lines.put(side.history, line);
            promotedLast.put(line, side);
            if (bug == Bug.COPY_COUNTS_AS_SUCCESSOR) {
                side.family = side.member().takeOver(side.family, clock.get());
            }
        }

        private void remove(ModelSide side) {
            if (side.exists && side.history.life() > 0) {
                note("remove", side);
                side.remove();
                primaries.values().removeIf(side::equals);
                side.family = bug == Bug.REMOVAL_FORGETS_THE_FAMILY ? Family.EMPTY : side.family;
            }
        }

        private void restore(ModelSide side) {
            if (side.exists || !backups.containsKey(side)) {
                return;
            }
            note("restore", side);
            side.create(backups.get(side));
            if (side.restoreObstacle().isEmpty() || bug == Bug.RESTORE_IGNORES_THE_FAMILY) {
                int line = lineOf(side);
                side.promote(true);
                lines.put(side.history, line);
                assertThat(side.member().successor(side.family))
                        .as("the known successor of a restored shard that takes writes in %s", trace)
                        .isEmpty();
            }
        }
    }
}
