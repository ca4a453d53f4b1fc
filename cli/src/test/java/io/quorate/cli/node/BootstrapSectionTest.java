package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.yaml.ConfigException;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootstrapSectionTest {

    private static Optional<BootstrapPlan> parse(String section) {
        return ConfigFile.parse(
                        Path.of("node.yaml"),
                        "node: n1\nlisten: 127.0.0.1:7001\ndataDirectory: d\nbootstrap: " + section)
                .bootstrap();
    }

    @Test
    void orderCaseAndDefaultsDoNotMakeListsDiffer() {
        assertThat(parse("{peers: [B:2, a:1], shards: [{name: y, consensus: Paxos}, {name: x}]}"))
                .isEqualTo(
                        parse("{peers: [a:1, b:2], shards: [{name: x, application: kv}, {name: y, consensus: paxos}]}"))
                .get()
                .hasToString("peers [a:1, b:2] and shards [x (kv on raft), y (kv on paxos)]");
    }

    @Test
    void aGossipShardMayNameItsConflictRule() {
        assertThat(parse("{peers: [a:1], shards: [{name: x, consensus: gossip, conflicts: lww}]}"))
                .get()
                .hasToString("peers [a:1] and shards [x (kv on gossip {conflicts=lww})]");
    }

    @Test
    void peersCompareTheirRoutes() {
        String lists = "{peers: [a:1], shards: [{name: x}, {name: y}], routes: [%s]}";
        String ranges = "{name: r, ranges: [{from: 'm ', shard: y}, {to: 'm ', shard: x}]}";
        BootstrapPlan plan =
                parse(lists.formatted("{name: s, hash: [y, x]}, " + ranges)).orElseThrow();

        assertThat(AdminJson.read(AdminJson.asReceived(plan), BootstrapPlan.class))
                .isEqualTo(plan)
                .isEqualTo(parse(lists.formatted(ranges + ", {name: s, hash: [y, x]}"))
                        .orElseThrow())
                .isNotEqualTo(parse(lists.formatted(ranges + ", {name: s, hash: [x, y]}"))
                        .orElseThrow());
        assertThat(plan.toString()).contains("{\"to\":\"m \",\"shard\":\"x\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{shards: [{name: x}]} | at least one initial peer",
                "{peers: [a:1, A:1]} | a:1 is listed twice",
                "{peers: [a:1], shards: [{name: x}, {name: x}]} | x is listed twice",
                "{peers: [a:1], shards: [{name: meta}]} | reserved",
                "{peers: [a:1], shards: [{name: x, consensus: rafd}]} | only raft, paxos, gossip",
                "{peers: [a:1], shards: [{name: x}], routes: [{name: r, hash: [y]}]} | not among the initial shards [x]",
                "{peers: [a:1], shards: [{name: x}], routes: [{name: x, hash: [x]}]} | has the name of a shard",
                "{peers: [a:1], shards: [{name: x}], routes: [{name: r, hash: [x]}, {name: r, hash: [x]}]} | r is listed twice",
                "{peers: [a:1], shards: [{name: x}], routes: [{name: r, ranges: [{shard: x}, {shard: x}]}]} | overlap",
                "{peers: [a:1], shards: [{name: x}], routes: [{name: r}]} | either 'hash' or 'ranges'",
                "{peers: [a:1], shards: [{name: x}], routes: [{hash: [x]}]} | routes.name' is missing",
                "{peers: [a:1], shards: [{name: x}], routes: {r: {hash: [x]}}} | is a list",
                "{peers: [a:1], shards: [{name: x, conflicts: lww}]} | only a shard with 'consensus: gossip'",
                "{peers: [a:1], shards: [{name: x, consensus: gossip, conflicts: first}]} | must be lww, siblings",
                "{peer: [a:1]} | did you mean"
            })
    void aMistakeIsNamed(String section, String message) {
        assertThatThrownBy(() -> parse(section))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
