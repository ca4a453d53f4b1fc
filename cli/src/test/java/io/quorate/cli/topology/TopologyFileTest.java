package io.quorate.cli.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.yaml.ConfigException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyFileTest {
    private static final ShardId A = new ShardId("a");
    private static final ShardId NO = new ShardId("no");

    private static TopologyFile parse(String text) {
        return TopologyFile.parse("t.yaml", text);
    }

    @Test
    void whatIsShownCanBeGivenBack() {
        Topology topology = new Topology(
                Map.of(new NodeId("n1"), "east/a", new NodeId("n2"), "", new NodeId("3"), "007"),
                Map.of(
                        A,
                        new Shard(
                                Optional.of("kv"),
                                false,
                                2,
                                Map.of(
                                        new NodeId("n1"), Role.VOTER,
                                        new NodeId("3"), Role.VOTER,
                                        new NodeId("n2"), Role.OBSERVER),
                                Optional.of(Redundancy.parse("raid10:3x2"))),
                        NO,
                        new Shard(Optional.of("log"), true, 1, Map.of(new NodeId("n2"), Role.VOTER), Optional.empty())),
                Map.of(
                        "ring",
                        Optional.of(new HashRing(List.of(NO, A, NO, NO))),
                        "ranges",
                        Optional.of(new KeyRanges(List.of(
                                new Range("", "m\"\t: {\u0085 ", NO),
                                new Range("0xff", "", A),
                                new Range("o", "z #\uffff\u007f\\", A)))),
                        "gone",
                        Optional.empty()));
        String text = TopologyText.write(12, topology);
        assertThat(parse(text)).isEqualTo(new TopologyFile(Optional.of(12L), topology));
        assertThat(text).contains("    # no node may be lost: of two voters both are needed\n");
        assertThat(parse(TopologyText.write(0, new Topology(Map.of(), Map.of(), Map.of())))
                        .topology())
                .isEqualTo(new Topology(Map.of(), Map.of(), Map.of()));
    }

    @Test
    void anEngineAndItsCodingAreReadAndShown() {
        Topology topology = parse("shards: {a: {voters: [n1], consensus: paxos, coding: 2}}")
                .topology();
        assertThat(topology.shards().get(A).consensus())
                .contains(Consensus.of("paxos").with(Consensus.CODING, "2"));
        assertThat(parse(TopologyText.write(1, topology)).topology()).isEqualTo(topology);
    }

    @Test
    void aConflictPolicyIsReadAndShown() {
        Topology topology = parse(
                        "shards: {a: {voters: [n1], consensus: gossip, conflicts: 'merge:Cart', max-siblings: 5}}")
                .topology();
        assertThat(topology.shards().get(A).consensus())
                .contains(Consensus.GOSSIP.with("conflicts", "merge:Cart").with("max-siblings", "5"));
        assertThat(parse(TopologyText.write(1, topology)).topology()).isEqualTo(topology);
    }

    @Test
    void jsonIsTakenToo() {
        TopologyFile file = parse("{\"shards\": {\"a\": {\"voters\": 3}}, \"routes\": {\"r\": {\"hash\": [\"a\"]}}}");
        assertThat(file.topology().shards().get(A))
                .isEqualTo(new Shard(Optional.empty(), false, 3, Map.of(), Optional.empty()));
        assertThat(file.topology().routes()).containsOnlyKeys("r");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "version: new | t.yaml:1: 'version': 'new' is no number from 0",
                "nodes: {n1: East} | t.yaml:1: 'nodes.n1': zone 'East' must be",
                "nodes: {N1: east} | t.yaml:1: 'nodes.N1': node 'N1' must be",
                "nodes: {n1: a/b/c} | zone 'b/c' must be",
                "nodes: [n1] | 'nodes' is a section",
                "shards: {a: {}} | a shard needs 'voters'",
                "shards: {a: {voters: 0}} | '0' is neither a list of nodes nor a number",
                "shards: {a: {voters: 4294967299}} | neither a list of nodes nor a number",
                "shards: {a: {voters: [n1, n1]}} | node n1 is named a second time",
                "shards: {a: {voters: [n1], observers: [n1]}} | node n1 is named a second time",
                "shards: {a: {voters: 2, observers: [n1]}} | name the voters, too",
                "shards: {a: {voters: [n1], witnesses: [n2, n3]}} | one witness at most",
                "shards: {a: {voters: 3, redundancy: raid7}} | 'shards.a.redundancy'",
                "shards: {a: {voters: 3, votes: 3}} | unknown key 'shards.a.votes'; did you mean 'shards.a.voters'?",
                "shards: {a: {voters: 3, coding: 2}} | 'shards.a.coding': consensus engine 'raft' takes no options",
                "shards: {a: {voters: 3, consensus: paxos, coding: 0}} | '0' is not a number from 1",
                "shards: {a: {voters: 3, consensus: a/b}} | consensus engine 'a/b' must be",
                "shards: {a: {voters: 3, conflicts: lww}} | only a shard with 'consensus: gossip'",
                "shards: {a: {voters: 3, consensus: gossip, conflicts: first}} | must be lww, siblings or merge:NAME",
                "routes: {r: a} | 'routes.r': a route has 'hash' or 'ranges' below it",
                "routes: {r: {}} | route 'r' needs either 'hash' or 'ranges'",
                "routes: {r: {hash: a}} | 'routes.r.hash' is a list",
                "routes: {r: {ranges: [{to: b}]}} | 'routes.r.ranges.shard' is missing",
                "routes: {r: {ranges: [a]}} | 'routes.r.ranges' is a list of sections",
                "routes: {r: {ranges: [{from: b, to: a, shard: a}]}} | ends at 'a'",
                "routes: {r: {ranges: [{shard: a}, {shard: no}]}} | overlap",
                "shard: {a: {voters: 3}} | unknown key 'shard'; did you mean 'shards'?",
            })
    void whatIsWrongIsSaidWithItsLine(String text, String message) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
