package io.quorate.cli.node;

import io.quorate.cli.setting.Keywords;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.cli.yaml.RouteSection;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.merge.ConflictPolicy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads the section {@code bootstrap} of a node's file. */
final class BootstrapSection {

    private BootstrapSection() {}

    static Optional<BootstrapPlan> read(ConfigSection section, Function<String, String> address) {
        List<String> peers = section.list("peers", address);
        List<BootstrapPlan.InitialShard> shards = section.sections("shards").stream()
                .flatMap(item -> shard(item).stream())
                .toList();
        List<BootstrapPlan.InitialRoute> routes = section.sections("routes").stream()
                .flatMap(item -> route(section, item).stream())
                .toList();
        section.refuseTheRest();
        if (!section.isSound() || section.names().isEmpty()) {
            return Optional.empty();
        }
        return section.checked("peers", section.lineOf("peers"), () -> new BootstrapPlan(peers, List.of()))
                .flatMap(valid ->
                        section.checked("shards", section.lineOf("shards"), () -> new BootstrapPlan(peers, shards)))
                .flatMap(valid -> section.checked(
                        "routes", section.lineOf("routes"), () -> new BootstrapPlan(peers, shards, routes)));
    }

    private static Optional<BootstrapPlan.InitialRoute> route(ConfigSection section, ConfigSection item) {
        Optional<ShardId> name = item.required("name", "the name of the route, for example users", ShardId::new);
        return RouteSection.read(item, name.map(ShardId::value).orElse(""), section, "routes", item.lineOf("name"))
                .flatMap(route -> name.map(valid -> new BootstrapPlan.InitialRoute(valid, route)));
    }

    private static Optional<BootstrapPlan.InitialShard> shard(ConfigSection item) {
        Optional<ShardId> name = item.required("name", "the name of the shard, for example orders", ShardId::new);
        String application = item.optional("application", text -> {
                    ShardDescriptor.checkApplicationName(text);
                    return text;
                })
                .orElse("kv");
        Consensus named = item.optional("consensus", BootstrapSection::engine).orElse(Consensus.RAFT);
        Consensus engine = item.optional(ConflictPolicy.CONFLICTS, rule -> withRule(named, rule))
                .orElse(named);
        item.refuseTheRest();
        return name.flatMap(shard -> item.checked(
                "name", item.lineOf("name"), () -> new BootstrapPlan.InitialShard(shard, application, engine)));
    }

    private static Consensus withRule(Consensus engine, String rule) {
        if (!engine.isMultiMaster()) {
            throw new IllegalArgumentException("only a shard with 'consensus: gossip' has a conflict policy");
        }
        Consensus chosen = engine.with(ConflictPolicy.CONFLICTS, rule);
        ConflictPolicy.of(chosen.options());
        return chosen;
    }

    private static Consensus engine(String text) {
        String name = Keywords.normalize(text);
        if (!Set.of("raft", "paxos", "gossip").contains(name)) {
            throw new IllegalArgumentException("there is no engine '" + text + "', only raft, paxos, gossip");
        }
        return Consensus.of(name);
    }
}
