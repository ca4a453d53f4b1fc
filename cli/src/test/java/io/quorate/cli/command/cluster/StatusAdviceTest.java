package io.quorate.cli.command.cluster;

import static io.quorate.cli.command.cluster.StatusSummaryTest.of;
import static io.quorate.cli.command.cluster.StatusSummaryTest.record;
import static io.quorate.cli.command.cluster.StatusSummaryTest.registered;
import static io.quorate.cli.command.cluster.StatusSummaryTest.replica;
import static io.quorate.cli.command.cluster.StatusSummaryTest.shards;
import static io.quorate.cli.command.cluster.StatusSummaryTest.up;
import static io.quorate.cli.command.cluster.StatusSummaryTest.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.FindingsText;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class StatusAdviceTest {
    @Test
    void theCommandsRepeatTheConnectionThatTheStatusWasGiven() {
        String[] words = {"status", "-s", "a:1,b:1", "--tls-ca", "ca.pem", "--token-file=token", "--timeout", "1s"};
        ClusterOptions options = (ClusterOptions) Main.commandLineFor(words)
                .parseArgs(words)
                .subcommand()
                .commandSpec()
                .mixins()
                .get("cluster")
                .userObject();

        assertThat(options.advice())
                .isEqualTo(new Advice(List.of("a:1", "b:1"), List.of("--tls-ca", "ca.pem", "--token-file", "token")));
    }

    @Test
    void aShardThatIsDownWithDamageIsRebuiltBeforeNodesAreDeclaredLost() throws IOException {
        ClusterFinding down = with("", "`shards`:[],`damaged`:{`orders`:`x`}")
                .status()
                .findings()
                .get(0);

        assertThat(down.code()).isEqualTo(ClusterFinding.Code.SHARD_DOWN);
        assertThat(down.actions())
                .extracting(action -> String.join(" ", action.command()))
                .containsSubsequence("repair", "salvage rebuild orders", "recover --lost {lost}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7 | 7  | 6 | shards skip orders --lsn 7
            7 |    | 5 | shards skip orders --lsn 7
            7 |    | 7 | recover --lost {lost}
            7 | 6  | 5 | recover --lost {lost}
              |    | 6 | recover --lost {lost}
            """)
    void aSkipIsAdvisedOnlyForOneEntryThatNoReplicaHasApplied(
            Long halted, Long thirdHalted, long thirdApplied, String last) {
        List<ObjectNode> replicas = IntStream.of(1, 2, 3)
                .mapToObj(
                        node -> replica("orders", node, 0).put("appliedLsn", 6).put("haltedAt", halted))
                .toList();
        replicas.get(2).put("appliedLsn", thirdApplied).put("haltedAt", thirdHalted);

        ClusterFinding down = of(
                        registered(1, 2, 3),
                        shards(record("orders", "ACTIVE", 1, 2, 3)),
                        up(1, replicas.get(0)),
                        up(2, replicas.get(1)),
                        up(3, replicas.get(2)))
                .status()
                .findings()
                .get(0);

        assertThat(Advice.summary(down)).endsWith("`quorate " + last + "` (may give up data).");
    }

    @ParameterizedTest
    @CsvSource({"orders, 3, false", "orders, 1, true", "carts, 3, true"})
    void noRecoveryIsAdvisedWhileAllReplicasOnlyApplyALongEntry(String busyShard, int busyNodes, boolean recovers) {
        List<ObjectNode> nodes = IntStream.of(1, 2, 3)
                .mapToObj(node -> up(node, replica("orders", node, 1).put("problem", "x")))
                .toList();
        nodes.subList(0, busyNodes)
                .forEach(node -> node.putArray("findings")
                        .addObject()
                        .put("code", "thread_blocked")
                        .put("shard", busyShard)
                        .put("message", "x"));

        ClusterFinding down = of(
                        registered(1, 2, 3),
                        shards(record("orders", "ACTIVE", 1, 2, 3)),
                        nodes.get(0),
                        nodes.get(1),
                        nodes.get(2))
                .status()
                .findings()
                .get(0);

        assertThat(down.code()).isEqualTo(ClusterFinding.Code.SHARD_DOWN);
        assertThat(Advice.summary(down).contains("quorate recover")).isEqualTo(recovers);
    }

    @Test
    void aHaltedStandbyIsGivenWhatItLacksUnlessItsPrimaryIsLost() {
        ObjectNode standby =
                replica("orders", 1, 0).put("appliedLsn", 6).put("haltedAt", 7).put("standby", true);
        ClusterFinding down = of(
                        registered(1, 2, 3), shards(record("orders", "ACTIVE", 1, 2, 3)), up(1, standby), up(2), up(3))
                .status()
                .findings()
                .get(0);

        assertThat(Advice.summary(down))
                .containsSubsequence(
                        "the same build", "Only if its primary is permanently lost", "--lsn 7 --primary-lost")
                .containsOnlyOnce("shards skip");
    }

    @ParameterizedTest
    @CsvSource({"notice, 0", "warning, 7", "critical, 5"})
    void aCodeOfALaterReleaseKeepsItsNameAndSeverity(String severity, int exit) throws IOException {
        StatusSummary summary = with("", "`findings`:[{`code`:`later`,`message`:`x`,`severity`:`" + severity + "`}]");

        assertThat(summary.exitCode().status()).isEqualTo(exit);
        assertThat(FindingsText.lines(summary.status().findings(), Advice.UNADDRESSED))
                .containsExactly("", severity + " later", "  - x");
        assertThat(summary.problems().contains("x")).isEqualTo(exit != 0);
    }

    @Test
    void aNodesActionsReachTheJsonAndAnUnknownKindNeedsAPerson() throws IOException {
        String actions = "[{`kind`:`command`,`command`:[`repair`]},{`kind`:`of_a_later_release`,`givesUpData`:true}]";
        ClusterFinding finding = with("", "`findings`:[{`code`:`two_sides`,`message`:`x`,`actions`:" + actions + "}]")
                .status()
                .findings()
                .get(0);

        assertThat(Json.MAPPER
                        .valueToTree(finding.toJson(Advice.UNADDRESSED))
                        .get("actions")
                        .toString()
                        .replace('"', '`'))
                .isEqualTo("[{`kind`:`command`,`command`:[`repair`],`givesUpData`:false},"
                        + "{`kind`:`inspect`,`givesUpData`:true}]");
    }
}
