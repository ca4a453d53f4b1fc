package io.quorate.bench.comparison.trial;

import static io.quorate.bench.comparison.trial.ComparedSystem.PAXOS;
import static io.quorate.bench.comparison.trial.ComparedSystem.POSTGRESQL;
import static io.quorate.bench.comparison.trial.ComparedSystem.RAFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.workload.KeyDistribution;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LedgerComparisonTest {
    private static final LedgerPlan TWO_ROUNDS = new LedgerPlan(
            1 << 20, 2, 1, 1, 1, 1, List.of(), List.of(), "", List.of(KeyDistribution.UNIFORM), 0, Map.of(), 1, true);

    private final List<String> turns = new ArrayList<>();
    private String failingTurn = "";

    @Test
    void theRoundsOfEveryLoadAlternateAfterBothSystemsHaveWarmedUp() throws IOException, InterruptedException {
        try (RunningLedgers ledgers = ledgers()) {
            compare(ledgers, TWO_ROUNDS.callerLoads(), RAFT, POSTGRESQL);
        }

        assertThat(String.join(", ", turns)).isEqualTo("""
                raft starts, raft prepares, postgresql starts, postgresql prepares, \
                raft uniform, postgresql uniform, raft uniform, postgresql uniform, \
                raft warms JSON, postgresql warms JSON, raft JSON, postgresql JSON, raft JSON, postgresql JSON, \
                raft warms ONE, postgresql warms ONE, raft ONE, postgresql ONE, raft ONE, postgresql ONE, \
                raft finishes, postgresql finishes, raft stops, postgresql stops""");
    }

    @Test
    void raftStaysUpForTheNextPairAndItsFormerPeerStopsFirst() throws IOException, InterruptedException {
        try (RunningLedgers ledgers = ledgers()) {
            compare(ledgers, List.of(), RAFT, POSTGRESQL);
            turns.clear();
            compare(ledgers, List.of(), RAFT, PAXOS);
        }

        assertThat(String.join(", ", turns)).isEqualTo("""
                postgresql stops, raft prepares, paxos starts, paxos prepares, \
                raft uniform, paxos uniform, raft uniform, paxos uniform, \
                raft finishes, paxos finishes, raft stops, paxos stops""");
    }

    @Test
    void aSystemThatFailsDropsOutAndStartsAgainForTheNextPair() throws IOException, InterruptedException {
        try (RunningLedgers ledgers = ledgers()) {
            failingTurn = "raft uniform";
            assertThat(compare(ledgers, List.of(), RAFT, POSTGRESQL).problems())
                    .containsExactly("raft failed: no leader");
            failingTurn = "";
            assertThat(compare(ledgers, List.of(), RAFT, PAXOS).problems()).isEmpty();
        }

        assertThat(String.join(", ", turns)).contains("""
                raft uniform, raft stops, postgresql uniform, postgresql uniform, postgresql finishes, \
                postgresql stops, raft starts""");
    }

    private static LedgerResult compare(RunningLedgers ledgers, List<CallerLoad> callers, ComparedSystem... systems)
            throws IOException, InterruptedException {
        return LedgerComparison.run(List.of(new LedgerComparison(TWO_ROUNDS, List.of(systems), callers, ledgers)), "")
                .getFirst();
    }

    private RunningLedgers ledgers() {
        return new RunningLedgers((system, _) -> new Recorded(system), _ -> {});
    }

    /** Records its turns, and has no servers. */
    private final class Recorded implements LedgerSystem {
        private final ComparedSystem system;

        Recorded(ComparedSystem system) {
            this.system = system;
            take("starts");
        }

        private void take(String turn) {
            turns.add(system + " " + turn);
            if (turns.getLast().equals(failingTurn)) {
                throw new IllegalStateException("no leader");
            }
        }

        @Override
        public void prepare() {
            take("prepares");
        }

        @Override
        public void measureRound(KeyDistribution distribution) {
            take(distribution.toString());
        }

        @Override
        public void measureRound(CallerLoad load) {
            take(load.name());
        }

        @Override
        public void warmUp(CallerLoad load) {
            take("warms " + load.name());
        }

        @Override
        public Outcome finish() {
            take("finishes");
            return new Outcome(List.of(), Map.of(), Optional.empty());
        }

        @Override
        public List<ErrorCount> takeErrors() {
            return List.of();
        }

        @Override
        public void close() {
            take("stops");
        }
    }
}
