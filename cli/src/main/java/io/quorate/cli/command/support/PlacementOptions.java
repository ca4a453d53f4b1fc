package io.quorate.cli.command.support;

import io.quorate.topology.NodeId;
import java.util.List;
import picocli.CommandLine.Option;

/** The nodes that get the copies of a new shard. A mixin. */
public final class PlacementOptions {
    @Option(
            names = "--nodes",
            paramLabel = "NODE",
            split = ",",
            description = "Names of the nodes that shall have a copy. Default: the least loaded ones.")
    private List<NodeId> nodes = List.of();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "3",
            converter = Converters.Count.class,
            description = "How many nodes have a copy, without --nodes. Default: ${DEFAULT-VALUE} nodes")
    private int replicas;

    /** Returns the named nodes, or none if the cluster is to choose them. */
    public List<NodeId> nodes() {
        return nodes;
    }

    /** Returns the number of copies, which applies if no nodes are named. */
    public int replicas() {
        return replicas;
    }
}
