package io.quorate.tests.sequences;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Automatic failover. Once it is enabled it stays on, and replaces and refills nodes during any later step. */
final class FailoverActions {
    static final List<Action> ALL = List.of(
            new Action(
                    "enable-failover",
                    Feature.FAILOVER,
                    30,
                    world -> Choices.when(!world.main.failsOver && world.main.serves(Site.META), Stream.of("")),
                    (world, step) -> enable(world, world.main)),
            new Action(
                    "await-failover",
                    Feature.FAILOVER,
                    20,
                    world -> Choices.when(
                            world.main.failsOver
                                    && world.main.servesAll()
                                    && world.main.missing().count() == 1,
                            Stream.of("")),
                    (world, step) -> await(world, world.main)));

    private static final Duration REPLACEMENT = Duration.ofSeconds(40);

    private FailoverActions() {}

    private static void enable(World world, Site site) {
        site.spare().forEach(spare -> {
            world.start(spare);
            world.run(site, "nodes add %s", spare.address());
        });
        site.failsOver = world.run(site, "failover enable --replace-after 5s --balance off")
                .mayHaveChanged();
    }

    private static void await(World world, Site site) {
        Waiting.until(REPLACEMENT, () -> site.refresh() && site.isWhole() && !site.listsFormerPeers());
        world.run(site, "failover history");
    }
}
