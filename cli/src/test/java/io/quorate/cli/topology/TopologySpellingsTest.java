package io.quorate.cli.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TopologySpellingsTest {
    @Test
    void otherSpellingsGiveTheSameTopology() {
        String plain = """
                version: 1057
                nodes: {n1: none}
                shards:
                  orders: {application: kv, voters: 3, standby: true, redundancy: "raid6:4+2"}
                """;
        String typed = """
                version: 1_057
                nodes: {n1: None}
                shards:
                  orders:
                    application: KV
                    voters: 3.0
                    observers:
                    standby: Yes
                    redundancy: RAID6:4+2
                routes:
                """;
        assertThat(TopologyFile.parse("t", typed)).isEqualTo(TopologyFile.parse("t", plain));
    }

    @Test
    void aBadCountIsOneProblem() {
        assertThatThrownBy(() -> TopologyFile.parse("t", "shards: {orders: {voters: 1.000}}"))
                .hasMessage(
                        "t:1: 'shards.orders.voters': '1.000' is neither a list of nodes nor a number from 1 to 999");
    }
}
