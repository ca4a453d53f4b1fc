package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.rejoin.RejoinListener;
import io.quorate.failover.operations.rejoin.RejoinModule;
import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinPreparation;
import io.quorate.failover.operations.rejoin.RejoinReport;
import io.quorate.failover.operations.rejoin.RejoinRequest;
import io.quorate.failover.operations.rejoin.StandbyRejoin;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Former primaries on the nodes a1 to a4 have each acknowledged a write that their successors on node b lack. */
@Tag("integration")
class StandbyRejoinTest {
    private static final List<String> ADDRESSES = LocalCluster.freeAddresses(5);
    private static final List<String> SHARDS =
            List.of("raft", "paxos", "blocked", "witnessed", "delayed", "replaced", "promoted");
    private static final String AT_A = " --server " + ADDRESSES.get(0);
    private static final String AT_B = " --server " + ADDRESSES.get(4);

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static ClusterAdmin admin;

    /** Confirms by running an action. */
    private record Operator(Runnable atConfirmation) implements RejoinListener {
        @Override
        public void progress(String line) {}

        @Override
        public void note(String text) {}

        @Override
        public void confirm() {
            atConfirmation.run();
        }
    }

    @BeforeAll
    static void diverge() throws IOException {
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
        startA();
        nodes.startAt("b", ADDRESSES.get(4));
        nodes.run("init --voters 1 --server " + String.join(",", ADDRESSES.subList(0, 4)));
        nodes.run("init --voters 1" + AT_B);
        for (String shard : SHARDS) {
            nodes.run("shards create " + shard + " --nodes " + (shard.equals("witnessed") ? "a1,a2" : "a1")
                    + " --consensus " + (shard.equals("paxos") ? "paxos" : "raft") + AT_A);
            nodes.run("standby create " + shard + " --replicas 1" + AT_B);
            nodes.run("standby attach " + shard + " " + ADDRESSES.get(4) + AT_A);
            nodes.run("kv put " + shard + " first shipped" + AT_A);
        }
        for (String shard : SHARDS.subList(0, 5)) {
            nodes.run("peers add " + shard + " " + ADDRESSES.get(2) + " --role observer" + AT_A);
        }
        nodes.run("peers add witnessed " + ADDRESSES.get(3) + " --role witness" + AT_A);
        nodes.run("raid tier witnessed --redundancy raid1:2" + AT_A);
        SHARDS.forEach(shard -> nodes.eventually("kv get " + shard + " first --consistency eventual" + AT_B));
        nodes.stop("b");
        SHARDS.forEach(shard -> nodes.run("kv put " + shard + " unshipped acknowledged" + AT_A));
        nodes.close();
        nodes.startAt("b", ADDRESSES.get(4));
        SHARDS.forEach(shard -> nodes.run("standby promote " + shard + " --yes" + AT_B));
        startA();
        admin = ClusterAdmin.of(ADDRESSES.get(0));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() ->
                        SHARDS.stream().allMatch(shard -> leader(shard).fork().isPresent()));
    }

    private static void startA() throws IOException {
        for (int i = 0; i < 4; i++) {
            nodes.startAt("a" + (i + 1), ADDRESSES.get(i));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
        admin.close();
    }

    private static ReplicaStatus leader(String shard) {
        return admin.typed().leader(new ShardId(shard));
    }

    private static List<String> members(String shard) {
        return leader(shard).peers().stream()
                .map(peer -> peer.id().node() + " " + peer.role().name())
                .sorted()
                .toList();
    }

    private static String rejoin(String shard) {
        return "standby rejoin " + shard + " --yes --save " + directory.resolve(shard) + AT_A;
    }

    private static StandbyRejoin procedure(String shard, Runnable atConfirmation) {
        return new StandbyRejoin(admin, prepare(shard, atConfirmation), Memo.inMemory(), warning -> {});
    }

    private static RejoinRequest prepare(String shard, Runnable atConfirmation) {
        return RejoinPreparation.prepare(
                admin,
                RejoinOptions.of(new ShardId(shard), directory.resolve(shard)),
                false,
                new Operator(atConfirmation));
    }

    /** Waits until a new instance would change something. */
    private static NextStep.Act<Result> nextAct(StandbyRejoin rejoin) {
        return (NextStep.Act<Result>) await().atMost(LocalCluster.TIMEOUT)
                .until(() -> rejoin.next(0), step -> !(step instanceof NextStep.Wait));
    }

    private static void assertFollows(String shard) {
        assertThat(directory.resolve(shard)).content().contains("unshipped").doesNotContain("first");
        nodes.run("standby attach " + shard + " " + ADDRESSES.get(0) + AT_B);
        nodes.run("kv put " + shard + " second followed" + AT_B);
        nodes.eventually("kv get " + shard + " second --consistency eventual" + AT_A);
    }

    private static String status() {
        return nodes.attempt("status --json" + AT_A).out();
    }

    @Test
    void theObserverStaysOneAndTheWitnessReturnsOnceTheStandbyFollows() {
        CommandRun run = nodes.attempt(rejoin("witnessed"));
        assertThat(run.status()).as("%s", run).isZero();
        assertThat(members("witnessed")).containsExactly("a1 VOTER", "a2 VOTER", "a3 OBSERVER");
        assertThat(run.err()).contains("lacks its witness a4", "kept its old log as raid1:2");
        assertThat(status()).contains("witnessed has 2 of its 3 voters");
        assertFollows("witnessed");
        nodes.eventually("repair witnessed" + AT_A);
        assertThat(members("witnessed")).containsExactly("a1 VOTER", "a2 VOTER", "a3 OBSERVER", "a4 WITNESS");
        assertThat(status()).doesNotContain("voters_missing");
    }

    @Test
    void aRejoinThatItsCallerLeftDuringTheRemovalIsRepeatedAfterARestart() throws IOException {
        RejoinRequest request = prepare("blocked", () -> {});
        nodes.stop("a3");
        try (ClusterAdmin brief =
                new ClusterAdmin(List.of(ADDRESSES.get(0)), Optional.empty(), Duration.ofSeconds(3), line -> {})) {
            assertThatThrownBy(() -> new StandbyRejoin(brief, request, Memo.inMemory(), warning -> {}).run(line -> {}))
                    .isInstanceOf(AdminException.class);
        }
        nodes.stop("a1");
        nodes.startAt("a1", ADDRESSES.get(0));
        nodes.startAt("a3", ADDRESSES.get(2));

        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().shards().stream()
                        .noneMatch(shard -> shard.descriptor().shard().value().equals("blocked")));
        String unfinished = status();

        assertThat(nodes.run("standby rejoin blocked --yes --save " + directory.resolve("unused") + AT_A))
                .contains("1 entry", directory.resolve("blocked").toString());
        assertThat(unfinished).contains("rejoin_unfinished");
        assertThat(status()).doesNotContain("rejoin_unfinished");
        assertThat(directory.resolve("unused")).doesNotExist();
        assertThat(members("blocked")).containsExactly("a1 VOTER", "a3 OBSERVER");
        assertFollows("blocked");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aNewInstanceContinuesAfterEachStepAndLateStepsDoNoHarm(String shard) {
        assertThat(procedure(shard, () -> {}).nextOfAbort(0)).isInstanceOf(NextStep.Undone.class);
        List<NextStep.Act<Result>> taken = new ArrayList<>();
        StandbyRejoin rejoin;
        do {
            rejoin = procedure(
                    shard,
                    () -> assertThat(taken).as("steps before a confirmation").isEmpty());
            taken.add(nextAct(rejoin));
            taken.get(taken.size() - 1).change().run();
            StandbyRejoin stopped = rejoin;
            assertThatThrownBy(() -> stopped.nextOfAbort(0)).hasMessageContaining("cannot be undone");
        } while (!(rejoin.next(0) instanceof NextStep.Done));
        assertFollows(shard);

        taken.subList(1, taken.size()).forEach(late -> late.change().run());
        assertThat(members(shard)).containsExactly("a1 VOTER", "a3 OBSERVER");
        assertThat(leader(shard).consensus()).isEqualTo(shard);
        assertThat(nodes.run("kv get " + shard + " second --consistency eventual" + AT_A))
                .isEqualTo("followed");
        assertThat(status()).doesNotContain("rejoin_unfinished");
    }

    @Test
    void aCommandThatTimesOutLeavesItsRejoinToTheCluster() throws IOException {
        nodes.stop("a3");
        CommandRun first = nodes.attempt(rejoin("delayed") + " --timeout 3s");
        String id = nodes.run(rejoin("delayed") + " --detach").split(" ")[1];
        CommandRun abort = nodes.attempt("operations abort " + id + AT_A);
        nodes.startAt("a3", ADDRESSES.get(2));

        assertThat(first.status()).as("%s", first).isEqualTo(ExitCode.INDETERMINATE.status());
        assertThat(first.err()).contains(id + " continues in the cluster");
        assertThat(abort.err()).contains("cannot be undone");
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> OperationsAdmin.of(admin).get(id).hasEnded());
        assertThat(OperationsAdmin.of(admin)
                        .await(id, line -> {})
                        .result()
                        .orElseThrow()
                        .reportAs(RejoinReport.class)
                        .lines())
                .isOne();
        assertFollows("delayed");
    }

    @Test
    void aShardThatTookTheNameMeanwhileIsLeftAlone() {
        nextAct(procedure("replaced", () -> {})).change().run();
        nextAct(procedure("replaced", () -> {}));
        nodes.run("shards create replaced --nodes a2" + AT_A);
        nodes.run("kv put replaced k kept" + AT_A);

        CommandRun repeated = nodes.attempt(rejoin("replaced"));
        assertThat(repeated.status()).as("%s", repeated).isEqualTo(ExitCode.REFUSED.status());
        assertThat(nodes.run("kv get replaced k" + AT_A)).isEqualTo("kept");
        assertThat(status()).doesNotContain("rejoin_unfinished");
    }

    @Test
    void neitherAnotherFileNorAShardThatWasPromotedMeanwhileIsDestroyed() throws IOException {
        Path file = Files.writeString(directory.resolve("promoted"), "other\n");
        assertThat(nodes.attempt(rejoin("promoted")).status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(file).hasContent("other");
        Files.delete(file);

        RejoinRequest confirmed = prepare("promoted", () -> {});
        assertThatThrownBy(() -> prepare("promoted", () -> nodes.run("standby promote promoted --yes" + AT_A)))
                .hasMessageContaining("took entries while");
        OperationClient operations = new OperationClient(admin);
        OperationStatus late = operations.awaitEnd(
                operations.submit(Submission.of(RejoinOptions.KIND, confirmed, false, LocalCluster.TIMEOUT, false)),
                line -> {});
        assertThat(late.problem().orElseThrow().message()).contains("took entries while");
        assertThat(late.problem().orElseThrow().changed()).isFalse();
        RejoinModule.Begin delayed = new RejoinModule.Begin(
                confirmed.plan().orElseThrow(), confirmed.confirmed().orElseThrow());
        assertThatThrownBy(() -> NodeModules.calls(admin).onMetadata(RejoinModule.BEGIN, delayed))
                .hasMessageContaining("took entries while");
        assertThat(nodes.run("kv get promoted unshipped" + AT_A)).isEqualTo("acknowledged");
    }
}
