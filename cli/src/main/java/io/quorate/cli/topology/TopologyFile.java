package io.quorate.cli.topology;

import io.quorate.cli.setting.Keywords;
import io.quorate.cli.setting.NumberText;
import io.quorate.cli.yaml.ConfigException;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.cli.yaml.RouteSection;
import io.quorate.cli.yaml.YamlFile;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.route.Route;
import io.quorate.wal.merge.ConflictPolicy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * What somebody wants to be, in YAML or JSON.
 *
 * <pre>{@code
 * version: 57                      # optional: refused if the cluster has gone on since
 * nodes:
 *   n1: east/rack-a                # a zone, none for no zone
 * shards:
 *   orders:
 *     application: kv              # what a new shard has if nothing is said
 *     consensus: paxos             # the engine; a new shard has raft if nothing is said
 *     coding: 2                    # an option of that engine
 *     conflicts: siblings          # an option of gossip, as are max-siblings and max-drift-ms
 *     voters: [n1, n2, n3]         # or how many, wherever there is room
 *     observers: [n4]
 *     standby: true                # created as one
 *     redundancy: raid6:4+2        # of cold log
 * routes:
 *   users: {hash: [users-0, users-1]}
 *   events: {ranges: [{to: "2027", shard: old}, {from: "2027", shard: new}]}
 * }</pre>
 *
 * @param version of the cluster's topology that it was made from; empty for any
 */
public record TopologyFile(Optional<Long> version, Topology topology) {
    static final String NONE = "none";

    /** @throws ConfigException naming every problem and its line */
    public static TopologyFile read(Path file) {
        return parse(file.toString(), YamlFile.read(file));
    }

    static TopologyFile parse(String file, String text) {
        return YamlFile.parse(file, text, TopologyFile::read);
    }

    private static Optional<TopologyFile> read(ConfigSection root) {
        Optional<Long> version = root.optional("version", TopologyFile::number);
        Map<NodeId, String> zones = new HashMap<>();
        Map<ShardId, Shard> shards = new HashMap<>();
        Map<String, Optional<Route>> routes = new HashMap<>();
        forEach(
                root,
                "nodes",
                NodeId::new,
                (nodes, node) -> nodes.optional(node.value(), orNone(Zones::check))
                        .ifPresent(zone -> zones.put(node, zone.orElse(""))));
        forEach(
                root,
                "shards",
                ShardId::new,
                (all, shard) -> all.section(shard.value())
                        .flatMap(section -> shard(section, all.lineOf(shard.value())))
                        .ifPresent(form -> shards.put(shard, form)));
        // routes are named as shards are
        forEach(
                root,
                "routes",
                ShardId::new,
                (all, name) -> route(all, name.value()).ifPresent(route -> routes.put(name.value(), route)));
        root.refuseTheRest();
        return Optional.of(new TopologyFile(version, new Topology(zones, shards, routes)));
    }

    private static long number(String text) {
        return NumberText.within(text, 0, Long.MAX_VALUE)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is no number from 0"));
    }

    private static long count(String text) {
        return NumberText.within(text, 1, 999)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is neither a list of nodes nor a number from 1 to 999"));
    }

    private static <T> Function<String, Optional<T>> orNone(Function<String, T> parser) {
        return text -> text.equalsIgnoreCase(NONE) ? Optional.empty() : Optional.of(parser.apply(text));
    }

    private static <T> void forEach(
            ConfigSection root, String key, Function<String, T> name, BiConsumer<ConfigSection, T> each) {
        root.section(key).ifPresent(all -> {
            for (String text : all.names()) {
                all.checked(text, all.lineOf(text), () -> name.apply(text)).ifPresent(named -> each.accept(all, named));
            }
        });
    }

    private static Optional<Shard> shard(ConfigSection section, int line) {
        // named as shards are
        Optional<String> application =
                section.optional("application", text -> new ShardId(text.toLowerCase(Locale.ROOT)).value());
        Map<NodeId, Role> members = new TreeMap<>();
        Optional<Long> anywhere =
                section.isValue("voters") ? section.optional("voters", TopologyFile::count) : Optional.empty();
        if (!section.isValue("voters")) {
            members(section, "voters", Role.VOTER, members);
        }
        members(section, "witnesses", Role.WITNESS, members);
        int voters = anywhere.map(Long::intValue).orElse(members.size());
        members(section, "observers", Role.OBSERVER, members);
        boolean standby = section.flag("standby", false);
        Optional<Redundancy> redundancy =
                section.optional("redundancy", text -> Redundancy.parse(Keywords.normalize(text)));
        Optional<Consensus> consensus = conflicts(section, consensus(section));
        section.refuseTheRest();
        if (anywhere.isPresent() && !members.isEmpty()) {
            section.problem(section.lineOf("voters"), "where observers or witnesses are named, name the voters, too");
            return Optional.empty();
        }
        if (section.isValue("voters") && anywhere.isEmpty()) {
            return Optional.empty(); // the count has been refused already
        }
        if (voters < 1) {
            section.problem(line, "a shard needs 'voters': their names, or how many");
            return Optional.empty();
        }
        return section.checked(
                "voters", line, () -> new Shard(application, standby, voters, members, redundancy, consensus));
    }

    private static Optional<Consensus> consensus(ConfigSection section) {
        Optional<Consensus> engine = section.optional("consensus", text -> Consensus.of(text.toLowerCase(Locale.ROOT)));
        Optional<Long> coding = section.optional(
                Consensus.CODING,
                text -> NumberText.within(text, 1, 999)
                        .orElseThrow(
                                () -> new IllegalArgumentException("'" + text + "' is not a number from 1 to 999")));
        if (coding.isEmpty() || engine.isEmpty() && section.isValue("consensus")) {
            return engine;
        }
        Consensus coded = engine.orElse(Consensus.RAFT)
                .with(Consensus.CODING, coding.get().toString());
        return section.checked(Consensus.CODING, section.lineOf(Consensus.CODING), coded::checked);
    }

    private static Optional<Consensus> conflicts(ConfigSection section, Optional<Consensus> engine) {
        Optional<Consensus> result = engine;
        for (String option : ConflictPolicy.OPTIONS) {
            Optional<String> value = section.optional(option, text -> {
                if (engine.filter(Consensus::isMultiMaster).isEmpty()) {
                    throw new IllegalArgumentException("only a shard with 'consensus: gossip' has a conflict policy");
                }
                ConflictPolicy.of(Map.of(option, text));
                return text;
            });
            if (value.isPresent()) {
                result = result.map(consensus -> consensus.with(option, value.get()));
            }
        }
        return result;
    }

    private static void members(ConfigSection section, String key, Role role, Map<NodeId, Role> members) {
        for (NodeId node : section.list(key, NodeId::new)) {
            if (members.put(node, role) != null) {
                section.problem(section.lineOf(key), "node " + node + " is named a second time");
            }
        }
    }

    private static Optional<Optional<Route>> route(ConfigSection all, String name) {
        if (all.isValue(name)) {
            return all.optional(name, orNone(text -> {
                throw new IllegalArgumentException("a route has 'hash' or 'ranges' below it, or is none");
            }));
        }
        return all.section(name)
                .flatMap(section -> RouteSection.read(section, name, all, name, all.lineOf(name)))
                .map(Optional::of);
    }
}
