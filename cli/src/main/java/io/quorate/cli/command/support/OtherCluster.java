package io.quorate.cli.command.support;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The second cluster of a command, with the credentials that were given for it. */
public final class OtherCluster {
    private final ClusterOptions options;
    private final List<String> nodes;
    private final Credentials credentials;

    OtherCluster(ClusterOptions options, List<String> nodes, Credentials credentials) {
        this.options = options;
        this.nodes = List.copyOf(nodes);
        this.credentials = credentials;
    }

    /** Runs an operator's call there. */
    public <T> T admin(Consumer<String> progress, Function<ClusterAdmin, T> call) {
        return options.adminOf(nodes, credentials, progress, options.timeout(), call);
    }

    /** Returns a client, which the caller closes. */
    public QuorateClient client() {
        return options.clientOf(nodes, credentials);
    }
}
