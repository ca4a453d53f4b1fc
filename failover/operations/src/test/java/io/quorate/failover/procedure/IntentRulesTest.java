package io.quorate.failover.procedure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.operations.DrainOptions;
import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.ReplaceOptions;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.kinds.DrainKind;
import io.quorate.failover.operations.kinds.RepairKind;
import io.quorate.failover.operations.kinds.ReplaceKind;
import io.quorate.failover.operations.kinds.SplitKind;
import io.quorate.failover.operations.kinds.SwitchoverKind;
import io.quorate.failover.procedure.OperationStatus.Failure;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.OperationStatus.State;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Which operations may run together, how many are kept, and their stored form. */
class IntentRulesTest {
    private static final SplitKind SPLIT = new SplitKind();
    private static final ShardId S = new ShardId("s");
    private static final SplitOptions AT_M =
            new SplitOptions(S, List.of(S, new ShardId("b")), Optional.of("m"), Optional.of("/archives"), 10_000);
    private static final Failure FAILURE = new Failure("REFUSED", "too late", false);

    private static final String VERSION_1 = """
            {"version":1,"sequence":7,"request":{"id":"split-1","kind":"split","arguments":{"shard":"s","halves":["s","b"],\
            "boundary":"m","archives":"/archives","maxPauseMillis":10000},"abort":false,"timeoutMillis":30000,"followsProgress":true},\
            "locks":["shard s"],"claim":1,"status":{"id":"split-1","kind":"split","subject":"s","state":"done","node":"n1",\
            "startedMillis":1,"updatedMillis":5,"progress":["copying"],"progressCount":1,\
            "abortRefusal":{"error":"REFUSED","message":"too late","changed":false},\
            "result":{"message":"split","shards":["s"],"pauseMillis":80,"notes":["remove it"]}}}""";

    private static Submission request(String kind, Record options, boolean abort) {
        return Submission.of(kind, options, abort, Duration.ofSeconds(30), true);
    }

    private static Intent running(SplitOptions options) {
        return Intent.of(1, request("split", options, false), SPLIT.subject(options), SPLIT.locks(options), 0);
    }

    private static Optional<Intent> split(List<Intent> stored, SplitOptions options, boolean abort) {
        return IntentRules.match(stored, request("split", options, abort), SPLIT);
    }

    @Test
    void aRepetitionOrAnAbortFindsTheRunningOperation() {
        Intent first = running(AT_M);

        assertThat(split(List.of(first), SplitOptions.of(S), false)).contains(first);
        assertThat(split(List.of(running(SplitOptions.of(S)).failed(FAILURE, 1), first), SplitOptions.of(S), true))
                .contains(first);
        assertThat(split(List.of(first), SplitOptions.of(new ShardId("other")), false))
                .isEmpty();
    }

    @Test
    void aDrainExcludesOthersOnlyFromItsNodeAndFromTheShardThatItIsMoving() {
        NodeId node = new NodeId("n1");
        DrainKind kind = new DrainKind();
        DrainOptions options = new DrainOptions(node);
        Intent drain = Intent.of(1, request("drain", options, false), kind.subject(options), kind.locks(options), 0);
        List<Intent> moving = List.of(drain.remembering(AdminJson.write(Map.of("locks", List.of("shard s")))));
        Submission replace = request("replace", new ReplaceOptions(node, "127.0.0.1:7004"), false);

        assertThat(split(List.of(drain), AT_M, false)).isEmpty();
        assertThatThrownBy(() -> split(moving, AT_M, false)).hasMessageContainingAll(drain.id(), "shard s");
        assertThatThrownBy(() -> IntentRules.match(moving, replace, new ReplaceKind()))
                .hasMessageContaining("node n1");
        assertThat(IntentRules.match(List.of(running(AT_M)), replace, new ReplaceKind()))
                .isEmpty();
        assertThat(IntentRules.match(
                        List.of(moving.get(0), running(AT_M)),
                        request("repair", RepairOptions.ALL, false),
                        new RepairKind()))
                .isEmpty();
    }

    @Test
    void aCallThatIsSentAgainStartsNothingEvenAfterTheEnd() {
        Intent ended = running(AT_M).failed(FAILURE, 1);

        assertThat(IntentRules.match(List.of(ended), ended.request(), SPLIT)).contains(ended);
        assertThat(split(List.of(ended), AT_M, false)).isEmpty();
    }

    @Test
    void aConflictNamesTheOperationThatIsInTheWay() {
        Intent first = running(SplitOptions.of(S));
        List<Intent> stored = List.of(first);
        Submission switchover = request("switchover", SwitchoverOptions.of(S, List.of("b1:7001")), false);

        assertThatThrownBy(() -> split(stored, AT_M, false)).hasMessageContainingAll(first.id(), "other options");
        assertThatThrownBy(() -> split(stored, SplitOptions.of(new ShardId("s-b")), false))
                .hasMessageContainingAll(first.id(), "shard s-b");
        assertThatThrownBy(() -> IntentRules.match(stored, switchover, new SwitchoverKind()))
                .hasMessageContaining(first.id());
        assertThatThrownBy(() -> split(List.of(first.aborting(1)), SplitOptions.of(S), false))
                .hasMessageContaining("being undone");
        assertThatThrownBy(() -> split(Collections.nCopies(64, first), SplitOptions.of(new ShardId("t")), false))
                .hasMessageContaining("the limit is 64");
    }

    @Test
    void onlyTheLastCallerRecordsAndAnAbortEndsItOnlyOnceItHasSucceeded() {
        Intent adopted = running(AT_M).claimedByCaller(3, 1).claimedByCaller(5, 2);
        Optional<Result> result = Optional.of(Result.of("over"));

        assertThat(adopted.claimedByCaller(5, 3)).isEqualTo(adopted);
        assertThat(adopted.reported(report(3, false, result), 3)).isEqualTo(adopted);
        assertThat(adopted.reported(report(7, true, Optional.empty()), 3)).isEqualTo(adopted);
        assertThat(adopted.abandonedBy(3, 3)).isEqualTo(adopted);
        assertThat(adopted.reported(report(7, true, result), 3).status().state())
                .isEqualTo(State.ABORTED);
        assertThat(adopted.reported(report(5, false, Optional.empty()), 3)
                        .status()
                        .problem())
                .contains(FAILURE);
        assertThat(adopted.reported(report(5, false, result), 3).status().progress())
                .containsExactly("a new command continues the operation", "line");
        assertThat(AdminJson.write(adopted).toString()).contains("\"claim\":5", "\"caller\":\"runs\"");
    }

    private static OperationOps.Report report(long token, boolean abort, Optional<Result> result) {
        return new OperationOps.Report(
                "id",
                token,
                abort,
                List.of("line"),
                result,
                result.isEmpty() ? Optional.of(FAILURE) : Optional.empty());
    }

    @Test
    void aCallerHoldsItsLocksUntilItIsFoundToBeGone() {
        Intent held = running(AT_M).claimedByCaller(3, 1);
        Submission other = request("split", SplitOptions.of(new ShardId("b")), false);

        assertThat(IntentRules.callersInTheWay(List.of(held, running(AT_M)), other, SPLIT))
                .containsExactly(held);
        assertThat(IntentRules.continues(held, other, SPLIT)).isFalse();
        assertThat(IntentRules.continues(held, request("split", AT_M, false), SPLIT))
                .isTrue();
        assertThatThrownBy(() -> IntentRules.match(List.of(held), other, SPLIT)).hasMessageContaining(held.id());
        assertThat(IntentRules.match(List.of(held.abandonedBy(3, 2)), other, SPLIT))
                .isEmpty();
    }

    @Test
    void theHistoryAndTheProgressAreBounded() {
        List<Intent> stored = new ArrayList<>(List.of(running(AT_M)));
        IntStream.rangeClosed(1, 52).forEach(end -> stored.add(running(AT_M).failed(FAILURE, end)));
        assertThat(IntentRules.expired(stored)).containsExactlyInAnyOrder(stored.get(1), stored.get(2));

        OperationStatus status = running(AT_M)
                .noting(IntStream.range(0, 60).mapToObj(String::valueOf).toList(), 1)
                .status();
        assertThat(status.progress()).hasSize(50).startsWith("10");
        assertThat(status.progressCount()).isEqualTo(60);
    }

    @Test
    void version1IsWrittenAndReadAsPinnedAndALaterOneIsRefused() throws IOException {
        Intent intent = Intent.of(
                        7,
                        new Submission("split-1", "split", AdminJson.asReceived(AT_M), false, 30_000, true),
                        "s",
                        List.of("shard s"),
                        1)
                .claimedBy("n1", 2)
                .noting(List.of("copying"), 3)
                .continuingAfter(FAILURE, 4)
                .ended(State.DONE, new Result("split", List.of(S), Optional.of(80L), List.of("remove it")), 5);
        ObjectNode stored = (ObjectNode) Json.MAPPER.readTree(VERSION_1);

        assertThat(AdminJson.<ObjectNode>write(intent)).hasToString(VERSION_1);
        assertThat(Intent.read(stored)).isEqualTo(intent);
        assertThat(AdminJson.read(intent.request().arguments(), SplitOptions.class))
                .isEqualTo(AT_M);
        assertThatThrownBy(() -> Intent.read(stored.put("version", 2))).hasMessageContaining("has version 2");
    }
}
