package io.quorate.tests.sequences;

import static io.quorate.statemachine.cluster.status.NextAction.INSPECT;
import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.FindingsText;
import io.quorate.statemachine.node.ops.RoomFindings;
import io.quorate.statemachine.store.health.DiskSpace;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class RemediesTest {
    private static final Site SITE = new Site("a", 0, "", Path.of("unused"));
    private static final NextAction READ = run("salvage", "read", "--save", "{file}");
    private static final NextAction READ_DISK = run("salvage", "read", "--save", "{file}", "{directory}");
    private static final NextAction DISCARD = giveUp("salvage", "discard");

    private long nowNanos;
    private final Remedies remedies = new Remedies(() -> nowNanos);

    private static StatusFinding.Subject finding(String code, NextAction... actions) {
        return new StatusFinding.Subject(SITE, code, "", "", List.of(actions));
    }

    /** Returns the steps that are taken in so many seconds, during which the findings last. */
    private List<NextAction> follow(int seconds, boolean saves, StatusFinding.Subject... findings) {
        List<NextAction> taken = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            remedies.next(List.of(findings)).ifPresent(step -> {
                taken.add(step.action());
                remedies.done(step, saves);
            });
            nowNanos += Duration.ofSeconds(1).toNanos();
        }
        return taken;
    }

    private static List<StatusFinding> printed(List<ClusterFinding> findings) {
        Advice advice = new Advice(List.of("a:1"), List.of());
        String text = String.join("\n", FindingsText.lines(findings, advice));
        return StatusFinding.read(
                SITE,
                "a:1",
                findings.stream().map(finding -> finding.toJson(advice)).toList(),
                text);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void theTextOfEveryCodeReadsBackAsItsActions(int shards) {
        List<ClusterFinding> findings = ClusterFinding.Code.known().stream()
                .flatMap(code -> IntStream.range(0, shards)
                        .mapToObj(i -> new ClusterFinding(code, "n" + i, "s" + i, "about s" + i)))
                .toList();

        assertThat(printed(findings).stream().map(finding -> finding.subject().actions()))
                .containsExactlyElementsOf(findings.stream()
                        .map(finding -> finding.actions().stream()
                                .map(action -> action.explained(""))
                                .toList())
                        .toList());
    }

    @Test
    void dataIsGivenUpOnlyAfterTheHarmlessStepsOfAllFindings() {
        List<NextAction> taken = follow(
                14, false, finding("shard_down", giveUp("recover")), finding("replica_missing", WAIT, run("repair")));

        assertThat(taken).containsExactly(run("repair"), giveUp("recover"));
    }

    @Test
    void aCommandThatSeveralFindingsNameIsRunOnce() {
        assertThat(follow(5, false, finding("one", run("repair"), WAIT), finding("other", run("repair"), WAIT)))
                .containsExactly(run("repair"));
    }

    @Test
    void aCopyIsSavedOnceAndThenDiscarded() {
        assertThat(follow(4, true, finding("replica_set_aside", READ, READ_DISK, DISCARD)))
                .containsExactly(READ, DISCARD);
    }

    @Test
    void aCopyThatCannotBeSavedIsNeverDiscarded() {
        assertThat(follow(100, false, finding("replica_set_aside", READ, READ_DISK, DISCARD)))
                .containsOnly(READ, READ_DISK);
    }

    @Test
    void aLastingFindingThatOnlyAPersonCanSolveLeavesNoWayOn() {
        StatusFinding.Subject finding = finding("replica_problem", WAIT, INSPECT);

        assertThat(follow(30, false, finding)).isEmpty();
        assertThat(remedies.areExhausted()).isFalse();
        assertThat(follow(40, false, finding)).isEmpty();
        assertThat(remedies.areExhausted()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"VOTER", "OBSERVER"})
    void aReplicaWithoutRoomForACopyIsMovedInItsRoleByCommandsThatExist(Role role) {
        RoomFindings.Replica replica = new RoomFindings.Replica(new ShardId("orders"), role, 3, 20 << 20);
        ClusterFinding notice = RoomFindings.of(new NodeId("n2"), new DiskSpace(17 << 20, 1 << 20), List.of(replica))
                .orElseThrow();
        StatusFinding finding = printed(List.of(notice)).get(0);
        assertThat(finding.needsOperator()).isTrue();

        List<String> parsed = new ArrayList<>();
        for (NextAction action : follow(4, false, finding.subject())) {
            String[] words = String.join(" ", action.command())
                    .replace("{address}", "127.0.0.1:7004")
                    .split(" ");
            ParseResult command =
                    Main.commandLineFor(words).parseArgs(words).subcommand().subcommand();
            parsed.add(command.commandSpec().name() + " "
                    + command.matchedPositional(1).stringValues().get(0) + " "
                    + command.matchedOptionValue("--role", "any"));
        }

        assertThat(parsed)
                .containsExactly("add 127.0.0.1:7004 " + role.name().toLowerCase(Locale.ROOT), "remove n2 any");
    }
}
