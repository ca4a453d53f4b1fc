package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.CommandGroup;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnShards;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Members of a shard. */
@Command(
        name = "peers",
        description = {
            "Lists, adds, removes and promotes members of a shard while it serves.",
            "",
            "After a failure, repeat the command to continue."
        },
        footer = {
            "  quorate peers list orders",
            "  quorate peers add orders 127.0.0.1:7004",
            "  quorate peers remove orders n1"
        },
        subcommands = {
            PeersCommand.ListPeers.class,
            PeersCommand.Add.class,
            PeersCommand.Remove.class,
            PeersCommand.Promote.class
        })
public final class PeersCommand extends CommandGroup {
    /** What they have in common. */
    abstract static class OnShard extends OnShards {
        void change(Consumer<ClusterAdmin> change) {
            ReplicaStatus leader = withAdmin(admin -> {
                change.accept(admin);
                return admin.typed().leader(shard());
            });
            StringBuilder text = new StringBuilder();
            for (Peer peer : leader.peers()) {
                boolean leads = leader.leads() && peer.id().equals(leader.self());
                text.append(String.format(
                        Locale.ROOT,
                        "%-36s %-22s %s%s%n",
                        peer.id(),
                        peer.address(),
                        peer.role(),
                        leads ? ", leads" : ""));
            }
            if (shard().equals(ShardId.METADATA)) {
                MetadataVoters.warn(
                        Collections.frequency(
                                leader.peers().stream().map(Peer::role).toList(), Role.VOTER),
                        output());
            }
            printResult(
                    Map.of("shard", shard(), "peers", leader.peers()),
                    text.toString().stripTrailing());
        }
    }

    /** Lists. */
    @Command(
            name = "list",
            description = "Lists the members of a shard, as its leader knows them.",
            footer = "  quorate peers list orders")
    static final class ListPeers extends OnShard {
        @Override
        public void run() {
            change(admin -> {});
        }
    }

    /** Adds. */
    @Command(
            name = "add",
            description = {
                "Adds the node at an address to a shard.",
                "",
                "The node joins the cluster if it is new, catches up as an observer, and then becomes a voter. Progress is"
                        + " shown once a second, and --timeout counts from the last progress."
            },
            footer = {
                "  quorate peers add orders 127.0.0.1:7004",
                "  quorate peers add orders 127.0.0.1:7004 --role observer",
                "  quorate peers add orders 127.0.0.1:7003 --role witness"
            })
    static final class Add extends OnShard {
        @Parameters(
                index = "1",
                paramLabel = "HOST:PORT",
                converter = Converters.Address.class,
                description = "Where the node listens.")
        private String address;

        @CommandLine.ArgGroup
        private Wanted wanted = new Wanted();

        /** What it shall be. */
        static final class Wanted {
            @Option(
                    names = "--role",
                    paramLabel = "ROLE",
                    description =
                            "voter, observer (replicates, but does not vote) or witness (votes and keeps the log, but holds no state)."
                                    + " Default: voter")
            private String role = "voter";

            @Option(names = "--observer", description = "The same as --role observer.")
            private boolean observer;
        }

        private Role role() {
            return switch (wanted.role) {
                case "voter" -> wanted.observer ? Role.OBSERVER : Role.VOTER;
                case "observer" -> Role.OBSERVER;
                case "witness" -> Role.WITNESS;
                default ->
                    throw new CommandFailure(
                            ExitCode.USAGE, "--role '" + wanted.role + "' is not voter, observer or witness");
            };
        }

        @Override
        public void run() {
            Role role = role();
            change(admin -> admin.addPeer(shard(), address, role));
        }
    }

    /** Removes. */
    @Command(
            name = "remove",
            description = {
                "Removes a node from a shard, and deletes its replica.",
                "",
                "If the node leads, leadership is transferred first. Refused if the remaining healthy voters would not be"
                        + " a majority.",
                "",
                "A node that is dead is removed all the same; what it kept stays on its disk then. Once no shard has it any more,"
                        + " 'quorate nodes remove' takes it out of the cluster."
            },
            footer = "  quorate peers remove orders n1")
    static final class Remove extends OnShard {
        @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Override
        public void run() {
            change(admin -> admin.removePeer(shard(), node));
        }
    }

    /** Promotes. */
    @Command(
            name = "promote",
            description = "Makes an observer a voter, once it has caught up.",
            footer = "  quorate peers promote orders n4")
    static final class Promote extends OnShard {
        @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node.")
        private NodeId node;

        @Override
        public void run() {
            change(admin -> admin.promotePeer(shard(), node));
        }
    }
}
