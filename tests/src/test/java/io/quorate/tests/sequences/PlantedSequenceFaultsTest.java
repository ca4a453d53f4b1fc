package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each rule is broken once behind the model's back, and its check must notice. */
@Tag("chaos")
class PlantedSequenceFaultsTest {
    private static final String ONE_SHARD = "init 1 1; create s raft a1; status";

    @Test
    void eachCheckFindsItsPlantedFault() {
        List<Optional<String>> broken = Batch.inParallel(Stream.of(Rule.values())
                .map(rule -> () -> Sequence.replay(
                                "planted" + rule.ordinal(),
                                OperatorStep.parseAll(ONE_SHARD),
                                world -> plant(rule, world))
                        .brokenRule()));

        assertThat(broken)
                .containsExactlyElementsOf(Stream.of(Rule.values())
                        .map(rule -> Optional.of(rule.name()))
                        .toList());
    }

    private static void plant(Rule rule, World world) {
        Shard shard = world.shards().findFirst().orElseThrow();
        switch (rule) {
            case NO_SILENT_LOSS ->
                world.run(
                        world.main, "kv delete s %s", world.ledger.owed().get(0).key());
            case ONE_WRITABLE_SIDE -> {
                world.bootstrap(world.remote, 1, 1);
                world.run(world.remote, "shards create s --replicas 1");
            }
            case HEALTHY_MEANS_HEALTHY -> {
                StandbyActions.startArchive(world, shard);
                world.run(world.main, "archive stop s --yes");
            }
            case LAST_COPY_IS_KEPT -> {
                world.run(world.main, "shards remove s --yes");
                world.run(world.main, "shards create s --replicas 1");
            }
            case THERE_IS_A_WAY_ON -> {
                world.stop(world.machine("a1"));
                Disk.delete(world.machine("a1").directory.resolve("raft"));
            }
            default -> throw new AssertionError("unhandled: " + rule);
        }
    }
}
