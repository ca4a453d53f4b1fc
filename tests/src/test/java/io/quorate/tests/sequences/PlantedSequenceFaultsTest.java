package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each check's rule is broken once behind the model's back, and the check must notice. */
@Tag("chaos")
class PlantedSequenceFaultsTest {
    private static final String ONE_NODE = "init 1 1; create s raft a1; status";
    private static final String TWO_NODES = "init 2 2; create s raft a1,a2";
    private static final String BANK = "init 1 1; bank raft a1 a1; bank-backup";

    /** @param symptom a part of the violation's message, which tells the checks of one rule apart */
    private record Planted(Rule rule, String symptom, String steps, Consumer<World> fault) {}

    private static final List<Planted> FAULTS = List.of(
            new Planted(
                    Rule.NO_SILENT_LOSS,
                    "neither readable nor reported",
                    ONE_NODE,
                    world -> world.run(
                            world.main,
                            "kv delete s %s",
                            world.ledger.owed().get(0).key())),
            new Planted(
                    Rule.NO_SILENT_LOSS,
                    "neither readable nor reported",
                    "init 1 1; create-tables s raft a1; status",
                    PlantedSequenceFaultsTest::replayUnchecked),
            new Planted(Rule.ONE_WRITABLE_SIDE, "beside its promoted standby", ONE_NODE, world -> {
                world.init(world.remote, 1, 1);
                world.run(world.remote, "shards create s --replicas 1");
            }),
            new Planted(
                    Rule.ONE_WRITABLE_SIDE,
                    "the other half owns",
                    ONE_NODE + "; split s",
                    world -> recreate(world, "sa")),
            new Planted(
                    Rule.HEALTHY_MEANS_HEALTHY,
                    "its archive",
                    ONE_NODE + "; archive s",
                    world -> world.run(world.main, "archive stop s --yes")),
            new Planted(
                    Rule.HEALTHY_MEANS_HEALTHY,
                    "slot",
                    ONE_NODE + "; slot s",
                    world ->
                            world.run(world.main, Reply.confirmed(List.of("slots", "drop", "s", StateActions.READER)))),
            new Planted(
                    Rule.HEALTHY_MEANS_HEALTHY,
                    "1 of its 2 voters",
                    TWO_NODES,
                    world -> world.run(world.main, "peers remove s %s", world.machine("a2"))),
            new Planted(
                    Rule.HEALTHY_MEANS_HEALTHY,
                    "cannot be read",
                    TWO_NODES + "; put-file s",
                    world -> world.fileNames.forEach(name -> world.run(world.main, "raid delete s %s --yes", name))),
            new Planted(Rule.LAST_COPY_IS_KEPT, "on no disk", ONE_NODE, world -> recreate(world, "s")),
            new Planted(Rule.THERE_IS_A_WAY_ON, "do not end them", ONE_NODE, world -> {
                world.stop(world.machine("a1"));
                Disk.delete(world.machine("a1").directory.resolve("raft"));
            }),
            new Planted(
                    Rule.VERSIONS_ARE_UNIQUE, "was read with", ONE_NODE, PlantedSequenceFaultsTest::writeTwoKeysAtOnce),
            new Planted(
                    Rule.INDEXES_AGREE,
                    "differs from its table",
                    "init 1 1; create-tables s raft a1; import s; upgrade s; status",
                    world -> world.run(
                            world.main,
                            "app append s %s --encoding hex",
                            HexFormat.of().formatHex(TableKeys.LOSE_INDEX.toArray()))),
            new Planted(
                    Rule.MESSAGES_ADD_UP,
                    "do not explain",
                    BANK + "; bank-restore high",
                    world -> world.run(world.main, "tables lost %s --discard --yes", Bank.ROUTE)),
            new Planted(Rule.MESSAGES_ADD_UP, "no step was a cause", BANK, world -> {
                BankBackupActions.restore(world, world.bank.orElseThrow(), "high");
                world.bank.orElseThrow().wentBack = false;
            }));

    @Test
    void eachCheckFindsItsPlantedFault() {
        List<Sequence.Result> results = Batch.inParallel(FAULTS.stream()
                .map(planted -> () -> Sequence.replay(
                        "planted" + FAULTS.indexOf(planted), OperatorStep.parseAll(planted.steps()), planted.fault())));

        for (Planted planted : FAULTS) {
            assertThat(results.get(FAULTS.indexOf(planted))
                            .failure()
                            .map(Throwable::getMessage)
                            .orElse("it passed"))
                    .startsWith(planted.rule().name())
                    .contains(planted.symptom());
        }
        assertThat(FAULTS.stream().map(Planted::rule))
                .containsAll(Stream.of(Rule.values()).toList());
    }

    /** Lets an edited build apply the log again without the recorded outcomes, and without a report, as release 0.7 does. */
    private static void replayUnchecked(World world) {
        TableActions.startEdited(world, world.machine("a1"), true);
        Waiting.until(
                Waiting.LIMIT, () -> world.run(world.main, "status").text().contains("outcome_differs"));
        String accepted =
                world.run(world.main, "shards reconcile s --accept --yes").text();
        world.run(world.main, "losses acknowledge %s --yes", accepted.replaceAll("(?s).*possible loss (\\S+).*", "$1"));
    }

    /** The new shard may use the old versions again, which is not the fault that this plants. */
    private static void recreate(World world, String name) {
        world.run(world.main, "shards remove %s --yes", name);
        world.run(world.main, "shards create %s --replicas 1", name);
        world.shards().forEach(shard -> shard.versions.clear());
    }

    private static void writeTwoKeysAtOnce(World world) {
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(world.main.seeds().split(",")))) {
            KvClient.of(client.shard(new ShardId("s")))
                    .transact(KvCommand.transaction()
                            .put(Bytes.utf8("first"), Bytes.EMPTY)
                            .put(Bytes.utf8("second"), Bytes.EMPTY)
                            .build());
        }
    }
}
