package io.quorate.statemachine.cluster.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.ReportedFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdviceTest {
    private static final Advice ADVICE = new Advice(List.of("a:1", "b:1"), List.of("--tls-ca", "my ca.pem"));

    private static ClusterFinding finding(NextAction... actions) {
        return new ClusterFinding(Code.LOG_RETAINED, "", "s", "x", List.of(actions));
    }

    private static List<ClusterFinding> ofShards(Code code, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new ClusterFinding(code, "n1", "s" + i, "s" + i + " is ill"))
                .toList();
    }

    @Test
    void stepsAreNumberedAimedAtTheClusterAndMarkedIfTheyGiveUpData() {
        assertThat(String.join("\n", FindingsText.lines(ofShards(Code.SHARD_DOWN, 2), ADVICE)))
                .isEqualTo("""

                critical shard_down
                  - s0 is ill
                  - s1 is ill
                  Next, until the finding is gone:
                    1. Start those of its nodes that are down, and wait.
                    2. quorate repair --server a:1,b:1 --tls-ca 'my ca.pem'
                    3. MAY GIVE UP DATA. If a majority is permanently lost, continue with the survivors.
                       quorate recover --lost {lost} --server a:1,b:1 --tls-ca 'my ca.pem'
                       Replace {lost} with the names of the lost nodes, separated by commas.""");
    }

    @Test
    void aCommandForAnotherClusterTakesOnlyTheCredentials() {
        assertThat(ADVICE.steps(finding(NextAction.run("status", "--server", "{primary}")))
                        .get(0)
                        .commandLine())
                .isEqualTo("quorate status --server {primary} --tls-ca 'my ca.pem'");
    }

    @Test
    void aCommandForAnotherClusterAsksForThatClustersToken() {
        ClusterFinding finding = finding(NextAction.run("status", "--server", "{primary}"), NextAction.run("repair"));
        Advice withOption = new Advice(List.of(), List.of("--token-file", "own", "--tls-ca", "ca.pem"));
        Advice withVariable = new Advice(List.of(), List.of(), true);

        assertThat(withOption.steps(finding))
                .extracting(Advice.Step::commandLine)
                .containsExactly(
                        "quorate status --server {primary} --token-file {token} --tls-ca ca.pem",
                        "quorate repair --token-file own --tls-ca ca.pem");
        assertThat(withVariable.steps(finding))
                .extracting(Advice.Step::commandLine)
                .containsExactly("quorate status --server {primary} --token-file {token}", "quorate repair");
        assertThat(withVariable.steps(finding).get(0).placeholders()).contains("your token for that cluster");
    }

    @Test
    void aShellPassesEveryArgumentOnUnchanged() throws IOException {
        String[] words = {
            "",
            "a b",
            "it's",
            "$HOME",
            "`echo x`",
            "a;b",
            "*",
            "~",
            "#x",
            "{a,b}",
            "a\\b",
            "\"",
            "!!",
            "=x",
            "[::1]:7001",
            "Käse",
            "a\nb",
            "it's\t\\!",
            Character.toString(0x1b) + "[2J",
            Character.toString(0x202e) + "abc"
        };
        String line =
                Advice.UNADDRESSED.steps(finding(NextAction.run(words))).get(0).commandLine();
        assertThat(line).doesNotContainPattern("[\\p{Cc}\\p{Cf}]");

        Process shell = new ProcessBuilder("bash").redirectErrorStream(true).start();
        try (OutputStream input = shell.getOutputStream()) {
            input.write(("quorate() { printf '%s\\0' \"$@\"; }\n" + line + "\n").getBytes(StandardCharsets.UTF_8));
        }

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\0"))
                .containsExactly(words);
    }

    @Test
    void aMessageCannotPassForAStep() {
        ClusterFinding finding = new ClusterFinding(Code.LOG_STALLED, "n1", "", "x\n    1. quorate shards remove s");

        assertThat(FindingsText.lines(List.of(finding), ADVICE)).noneMatch(line -> line.contains("\n"));
    }

    @Test
    void threeHundredShardsShareOneListOfSteps() {
        List<String> lines = FindingsText.lines(ofShards(Code.REPLICA_DAMAGED, 300), Advice.UNADDRESSED);

        assertThat(lines)
                .hasSizeLessThan(20)
                .containsSubsequence(
                        "  - s0 is ill", "  - and 290 more, which --json lists", "    1. quorate repair s0")
                .anyMatch(line -> line.contains("for the first"));
    }

    @Test
    void aFindingWithOtherStepsIsNotHiddenAmongMany() {
        List<ClusterFinding> findings = IntStream.range(0, 30)
                .mapToObj(i -> new ClusterFinding(Code.SHARD_DOWN, "", "s" + i, "s" + i))
                .map(finding -> finding.shard().equals("s9")
                        ? finding.withActions(DefaultActions.ofDamagedShard("s9"))
                        : finding)
                .toList();

        assertThat(FindingsText.lines(findings, Advice.UNADDRESSED))
                .containsSubsequence("  - s9", "       quorate salvage rebuild s9");
    }

    @Test
    void aSeverityCrossesTheWire() {
        ClusterFinding notice = ofShards(Code.NO_ROOM_FOR_COPY, 1).get(0);
        ReportedFinding sent = AdminJson.read(AdminJson.write(notice.toReport()), ReportedFinding.class);

        assertThat(sent.severity()).isEqualTo("notice");
        assertThat(ClusterFinding.from(sent)).isEqualTo(notice);
    }
}
