package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.NodeInfo;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.node.TypedAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Nodes of the cluster. */
@Command(
        name = "nodes",
        description = {
            "Lists the nodes of the cluster; adds, replaces, drains, rebalances and removes them.",
            "",
            "A node becomes part of a cluster by 'quorate init', by 'quorate nodes add', or when 'quorate peers add' makes it a member of"
                    + " a shard. It stays on the list, dead or alive, until it is removed here."
        },
        footer = {"  quorate nodes list", "  quorate nodes remove n3 --yes"},
        subcommands = {
            NodesCommand.ListNodes.class,
            NodesCommand.Add.class,
            NodesCommand.Zone.class,
            NodesCommand.Chunks.class,
            EvacuationCommand.Replace.class,
            EvacuationCommand.Drain.class,
            RebalanceCommand.class,
            NodesCommand.Remove.class
        })
public final class NodesCommand extends CommandGroup {
    /** Lists. */
    @Command(
            name = "list",
            description = {
                "Lists the nodes of the cluster, whether each answers, the shards that it is a member of, and which chunks it gets.",
                "",
                "Exits with 0 also if some do not answer; see 'quorate status' for that."
            },
            footer = {"  quorate nodes list", "  quorate nodes list --json | jq '.nodes[] | select(.answers | not)'"})
    static final class ListNodes extends OnCluster implements Runnable {
        private record Row(
                NodeId node,
                PeerId peer,
                String address,
                @IfSet String zone,
                ChunkUse chunks,
                boolean answers,
                Optional<String> problem,
                List<String> shards) {
            String text() {
                String member = shards.isEmpty()
                        ? "member of no shard"
                        : "member of " + String.join(", ", new TreeSet<>(shards));
                return String.format(
                        Locale.ROOT,
                        "%-10s %-10s %-22s %-36s %s%s%n",
                        node,
                        zone.isEmpty() ? "-" : zone,
                        address,
                        peer,
                        chunks == ChunkUse.NORMAL ? "" : "chunks: " + chunks + "; ",
                        problem.map(why -> "does not answer; " + member + ": " + why)
                                .orElse(member));
            }
        }

        @Override
        public void run() {
            List<Row> nodes = withAdmin(admin -> {
                TypedAdmin.Look look = admin.typed().look();
                List<ShardInfo> shards = admin.typed().shards();
                return admin.typed().nodes().stream()
                        .map(node -> describe(node, shards, problem(node, look)))
                        .toList();
            });
            String text = nodes.stream().map(Row::text).collect(Collectors.joining());
            printResult(Map.of("nodes", nodes), text.stripTrailing());
        }

        private static Row describe(NodeInfo it, List<ShardInfo> shards, Optional<String> problem) {
            NodeId node = it.peer().node();
            List<String> names = shards.stream()
                    .map(ShardInfo::descriptor)
                    .filter(shard -> shard.peers().stream()
                            .anyMatch(peer -> peer.id().node().equals(node)))
                    .map(shard -> shard.shard().value())
                    .toList();
            return new Row(node, it.peer(), it.address(), it.zone(), it.chunks(), problem.isEmpty(), problem, names);
        }

        private static Optional<String> problem(NodeInfo known, TypedAdmin.Look look) {
            Optional<PeerId> now = look.nodes().stream()
                    .filter(status -> status.address().equals(known.address()))
                    .map(NodeStatus::peer)
                    .findFirst();
            return now.isEmpty()
                    ? Optional.of(Failures.plain(look.silent().getOrDefault(known.address(), "it was not asked")))
                    : now.filter(peer -> !peer.equals(known.peer())).map(peer -> peer + " is at its address by now");
        }
    }

    /** Adds. */
    @Command(
            name = "add",
            description = {
                "Adds a node to the cluster, without adding it to a shard.",
                "",
                "It can hold chunks of striped files then ('quorate raid'), and new shards may be placed on it. May be repeated."
            },
            footer = "  quorate nodes add 10.0.0.7:7001")
    static final class Add extends OnCluster implements Runnable {
        @Parameters(
                paramLabel = "HOST:PORT",
                converter = Converters.Address.class,
                description = "Where the node listens.")
        private String address;

        @Override
        public void run() {
            Peer added = withAdmin(admin -> admin.addNode(address));
            printResult(
                    Map.of("node", added.id().node(), "peer", added.id(), "address", added.address()),
                    "node " + added.id().node() + " at " + added.address() + " is part of the cluster");
        }
    }

    /** Places. */
    @Command(
            name = "zone",
            description = {
                "Sets a node's zone: a rack, a room or another unit that fails as a whole.",
                "",
                "New shards and striped files are spread over as many zones as there are. A node without one counts as a zone of its own. What is"
                        + " there already stays where it is. With DATACENTRE/ZONE they are spread over datacentres first."
            },
            footer = {
                "  quorate nodes zone n1 rack-a",
                "  quorate nodes zone n1 east/rack-a",
                "  quorate nodes zone n1 --none"
            })
    static final class Zone extends OnCluster implements Runnable {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ZONE",
                converter = Converters.ZoneName.class,
                description = "Name of the zone.")
        private String zone;

        @Option(names = "--none", description = "The node is in no zone.")
        private boolean none;

        @Override
        public void run() {
            if (none == (zone != null)) {
                throw new ParameterException(spec.commandLine(), "name a ZONE, or say --none");
            }
            NodeInfo placed = ask(admin -> admin.placeNode(node, none ? "" : zone));
            printResult(placed, "node " + node + " is in " + (none ? "no zone" : "zone " + zone));
        }
    }

    /** Sets aside. */
    @Command(
            name = "chunks",
            description = {
                "Sets whether a node stores chunks of striped files, for all shards.",
                "",
                "A spare gets no chunks of new files, and rebuilds prefer it unless another node spreads a file better"
                        + " over zones. With 'none', the node gets no chunks, and the shards' leaders move those it has; 'quorate"
                        + " raid rebuild' does so at once."
            },
            footer = {"  quorate nodes chunks n7 spare", "  quorate nodes chunks n3 none"})
    static final class Chunks extends OnCluster implements Runnable {
        @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Parameters(index = "1", paramLabel = "USE", description = "One of normal, spare, none.")
        private ChunkUse use;

        @Override
        public void run() {
            ask(admin -> admin.useNode(node, use));
            String gets = switch (use) {
                case NORMAL -> "gets chunks as any other";
                case SPARE -> "is a spare: it gets chunks from rebuilds only";
                case NONE -> "gets no chunks, and what it has will be moved to others";
            };
            printResult(Map.of("node", node, "chunks", use.toString()), "node " + node + " " + gets);
        }
    }

    /** Removes. */
    @Command(
            name = "remove",
            description = {
                "Removes a node from the cluster permanently.",
                "",
                "For a machine that is dead, or that you gave up: take it out of each of its shards first ('quorate nodes drain'),"
                        + " then out of the cluster. Refused while a shard has it as a member, and while it is alive and serves any"
                        + " shard. May be repeated.",
                "",
                "The node's pending work, such as deleting its replica of a removed shard, counts as done. A node that"
                        + " starts from its disk therefore serves nothing, and reports why. With an empty data directory it can be"
                        + " added again as a new peer, also under the same name."
            },
            footer = {"  quorate nodes remove n3", "  quorate nodes remove n3 --yes"})
    static final class Remove extends OnCluster implements Runnable {
        @Parameters(paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Option(names = "--yes", description = "Do not ask whether its disk may be given up.")
        private boolean confirmed;

        @Override
        public void run() {
            NodeInfo removed = withAdmin(admin -> {
                NodeInfo known = admin.typed().removableNode(node);
                if (known.isRegistered()) {
                    Confirmation.of(output())
                            .require(
                                    confirmed,
                                    "node " + known.peer() + " at "
                                            + known.address()
                                            + " is removed permanently: what is on its disk will never be used again");
                }
                return admin.typed().removeNode(node);
            });
            printResult(removed, "node " + node + " is removed from the cluster");
        }
    }
}
