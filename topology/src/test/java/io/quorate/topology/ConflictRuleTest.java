package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConflictRuleTest {
    private static final Consensus UNNAMED = Consensus.GOSSIP;
    private static final Consensus LWW = Consensus.GOSSIP.with("conflicts", "lww");
    private static final Consensus SIBLINGS = Consensus.GOSSIP.with("conflicts", "siblings");

    @Test
    void aNewGossipShardDropsConcurrentWritesOnlyIfThatWasChosen() {
        assertThat(UNNAMED.forNewShard()).isEqualTo(SIBLINGS);
        assertThat(UNNAMED.with("max-siblings", "5").forNewShard()).isEqualTo(SIBLINGS.with("max-siblings", "5"));
        assertThat(LWW.forNewShard()).isEqualTo(LWW);
        assertThat(Consensus.RAFT.forNewShard()).isEqualTo(Consensus.RAFT);
    }

    @Test
    void aShardThatStoresNoRuleKeepsLastWriterWins() {
        assertThat(UNNAMED.explicit()).isEqualTo(LWW);
        assertThat(UNNAMED.isMetBy(UNNAMED)).isTrue();
        assertThat(LWW.isMetBy(UNNAMED)).isTrue();
        assertThat(SIBLINGS.isMetBy(UNNAMED)).isFalse();
    }

    @Test
    void aRequestCanBeRepeatedButChangesNoRule() {
        assertThat(UNNAMED.isMetBy(SIBLINGS)).isTrue();
        assertThat(UNNAMED.isMetBy(LWW)).isFalse();
        assertThat(LWW.isMetBy(SIBLINGS)).isFalse();
        assertThat(UNNAMED.isMetBy(Consensus.RAFT)).isFalse();
    }
}
