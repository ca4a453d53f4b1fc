package io.quorate.cli.command.support;

import io.quorate.failover.procedure.OperationFailure;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How a command reaches its cluster. A mixin. */
public final class ClusterOptions {
    private static final String DEFAULT_SERVER = "127.0.0.1:7001";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** Where no node answers at all, an address is wrong more often than all nodes are about to start. */
    private static final Duration REACH = Duration.ofSeconds(3);

    /** How long a command that has failed waits for each node to say why. */
    private static final Duration DIAGNOSIS = Duration.ofSeconds(1);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-s", "--server"},
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "${QUORATE_SERVER:-" + DEFAULT_SERVER + "}",
            converter = Converters.Address.class,
            description =
                    "Nodes to ask first; they name the others. Default: QUORATE_SERVER if set, else 127.0.0.1:7001")
    private List<String> servers;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description =
                    "How long to try: 500ms, 2m, or seconds. Default: 30s without progress, but 3s where no node answers")
    private Duration timeout;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            defaultValue = "${QUORATE_TLS_CA:-" + Option.NULL_VALUE + "}",
            description = "Use TLS, and trust this certificate authority. Default: QUORATE_TLS_CA")
    private Path trusted;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            defaultValue = "${QUORATE_TLS_CERT:-" + Option.NULL_VALUE + "}",
            description = "The client certificate. Default: QUORATE_TLS_CERT")
    private Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            defaultValue = "${QUORATE_TLS_KEY:-" + Option.NULL_VALUE + "}",
            description = "The client's private key. Default: QUORATE_TLS_KEY")
    private Path key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${QUORATE_TOKEN_FILE:-" + Option.NULL_VALUE + "}",
            description = "Access token. Default: QUORATE_TOKEN_FILE, or the text of QUORATE_TOKEN")
    private Path tokenFile;

    /** Kept once it has been read, because the file may be a pipe. */
    private Optional<AccessToken> token = Optional.empty();

    /** The cluster that each list of addresses led to, so that all connections of one command go to the same. */
    private final Map<List<String>, Supplier<Optional<ClusterId>>> bindings = new ConcurrentHashMap<>();

    /** The shard for which a client was made last. */
    private volatile Optional<ShardId> used = Optional.empty();

    /** Nodes to ask first. */
    public List<String> servers() {
        return servers;
    }

    /** Returns what words commands for this cluster. They repeat the credentials that were options, since variables stay in the shell. */
    public Advice advice() {
        List<String> credentials = new ArrayList<>();
        for (String name : List.of("--tls-ca", "--tls-cert", "--tls-key", "--token-file")) {
            spec.findOption(name).originalStringValues().stream()
                    .filter(value -> spec.commandLine().getParseResult().hasMatchedOption(name))
                    .forEach(value -> credentials.addAll(List.of(name, value)));
        }
        boolean hasToken = tokenFile != null
                || !System.getenv().getOrDefault("QUORATE_TOKEN", "").isBlank();
        boolean isDefault = servers.equals(List.of(DEFAULT_SERVER)) && System.getenv("QUORATE_SERVER") == null;
        return new Advice(isDefault ? List.of() : servers, credentials, hasToken);
    }

    public Optional<TlsFiles> tls() {
        return credentials().tls();
    }

    Credentials credentials() {
        Optional<AccessToken> own = token(); // A wrong token option is reported as early as a wrong TLS option.
        return new Credentials(reader().tls(trusted, certificate, key), own);
    }

    private CredentialReader reader() {
        return new CredentialReader(spec.commandLine(), "--");
    }

    /** No option takes the token itself, because other users can see a process's arguments. */
    private synchronized Optional<AccessToken> token() {
        String variable = System.getenv().getOrDefault("QUORATE_TOKEN", "");
        if (token.isPresent() || tokenFile == null && variable.isBlank()) {
            return token;
        }
        token = Optional.of(
                tokenFile == null
                        ? reader().token("QUORATE_TOKEN", variable, trusted != null)
                        : reader().token(tokenFile, trusted != null));
        return token;
    }

    /** Runs an operator's call. */
    public <T> T admin(Consumer<String> progress, Function<ClusterAdmin, T> call) {
        return admin(progress, timeout(), call);
    }

    /** The same with another patience. */
    public <T> T admin(Consumer<String> progress, Duration patience, Function<ClusterAdmin, T> call) {
        return adminOf(servers, credentials(), progress, patience, call);
    }

    /** Runs an operator's call in the cluster of these nodes. */
    <T> T adminOf(
            List<String> nodes,
            Credentials credentials,
            Consumer<String> progress,
            Duration patience,
            Function<ClusterAdmin, T> call) {
        boolean brief = timeout == null && REACH.compareTo(patience) < 0;
        try (ClusterAdmin admin = new ClusterAdmin(
                nodes, credentials.tls(), credentials.token(), patience, brief ? REACH : patience, progress)) {
            if (timeout == null) {
                NodeModules.calls(admin).followProgress();
            }
            boundCluster(nodes).ifPresent(admin::bindTo);
            bindings.put(List.copyOf(nodes), admin::cluster);
            try {
                return call.apply(admin);
            } catch (AdminException e) {
                throw Failures.ofAdmin(e, OperationFailure.mayHaveChanged(e, admin.mayHaveChanged()));
            }
        }
    }

    private Optional<ClusterId> boundCluster(Collection<String> nodes) {
        return bindings.getOrDefault(List.copyOf(nodes), Optional::empty).get();
    }

    /** The shard, which must exist. */
    public ShardDescriptor find(Consumer<String> progress, ShardId shard) {
        return admin(progress, admin -> admin.find(shard));
    }

    /** Adds what the nodes report to the failure of a read or write, since a client learns only that there is no leader. */
    CommandFailure explained(CommandFailure failure) {
        if (isUnknownShard(failure)) {
            return asRoute(failure).orElse(failure);
        }
        boolean unanswered = failure.code() == ExitCode.UNAVAILABLE || failure.code() == ExitCode.INDETERMINATE;
        if (!unanswered || used.isEmpty() || failure.getCause() instanceof AdminException) {
            return failure;
        }
        List<String> problems;
        try {
            problems = admin(line -> {}, DIAGNOSIS, admin -> admin.problems(used.get()));
        } catch (CommandFailure undiagnosed) {
            return failure; // the first failure is the one to report
        }
        return problems.isEmpty()
                ? failure
                : new CommandFailure(
                        failure.code(),
                        failure.getMessage() + "; the nodes report: " + Failures.plain(String.join("; ", problems)),
                        failure);
    }

    private static boolean isUnknownShard(CommandFailure failure) {
        return failure.getCause() instanceof AdminException cause && cause.kind() == AdminError.UNKNOWN_SHARD;
    }

    /**
     * Returns the shards of a route, if a command has failed because it took the route's name for a shard's. One node may lack a shard that
     * the cluster has, so this asks for the shard again.
     */
    public Optional<List<ShardId>> routeAfter(CommandFailure failure, ShardId name) {
        return isUnknownShard(failure)
                ? admin(_ -> {}, admin -> RouteShards.ifRoute(NodeModules.calls(admin), name))
                : Optional.empty();
    }

    /** Explains the failure of a command that takes only a shard, and was given a route. */
    private Optional<CommandFailure> asRoute(CommandFailure failure) {
        if (spec.positionalParameters().isEmpty()
                || !(spec.positionalParameters().getFirst().getValue() instanceof ShardId name)) {
            return Optional.empty();
        }
        try {
            return admin(_ -> {}, REACH, admin -> RouteShards.ifRoute(NodeModules.calls(admin), name))
                    .map(shards -> new CommandFailure(
                            failure.code(),
                            "this command takes one shard: " + RouteShards.notAShard(name, shards) + " [UNKNOWN_SHARD]",
                            failure));
        } catch (CommandFailure undiagnosed) {
            return Optional.empty(); // The first failure is the one to report.
        }
    }

    /** Returns {@code --timeout}, or else another default than the usual one. */
    public Duration timeoutOr(Duration usual) {
        return timeout == null ? usual : timeout;
    }

    /** How long a command may take. */
    public Duration timeout() {
        return timeout == null ? PATIENCE : timeout;
    }

    /** A client that finds the shard, wherever it is; the caller closes it. */
    public QuorateClient client(ShardDescriptor shard) {
        return client(shard, timeout());
    }

    /** The same with another patience. */
    public QuorateClient client(ShardDescriptor shard, Duration patience) {
        return QuorateClient.create(clientConfig(shard, patience));
    }

    /** Returns an admin that is bound to the shard's cluster. The caller closes it. */
    public ClusterAdmin openAdmin(ShardDescriptor shard, Consumer<String> progress) {
        return openAdmin(shard, progress, timeout());
    }

    /** The same with another timeout. */
    public ClusterAdmin openAdmin(ShardDescriptor shard, Consumer<String> progress, Duration patience) {
        return new ClusterAdmin(servers, tls(), token(), patience, patience, progress).bindTo(shard.cluster());
    }

    /** Returns the settings of a client that finds the shard. */
    public ClientConfig clientConfig(ShardDescriptor shard, Duration patience) {
        used = Optional.of(shard.shard());
        Set<String> seeds = new LinkedHashSet<>(servers);
        shard.peers().stream().map(Peer::address).forEach(seeds::add);
        return clientConfig(seeds, credentials(), Optional.of(shard.cluster()), patience);
    }

    /** Returns a client for nodes of this cluster, to which it sends the token. {@link OtherCluster} has one for any other. */
    public QuorateClient clientOf(Collection<String> nodes) {
        return clientOf(nodes, credentials());
    }

    QuorateClient clientOf(Collection<String> nodes, Credentials credentials) {
        QuorateClient client = QuorateClient.create(clientConfig(nodes, credentials, boundCluster(nodes), timeout()));
        bindings.put(List.copyOf(nodes), client::cluster);
        return client;
    }

    private ClientConfig clientConfig(
            Collection<String> seeds, Credentials credentials, Optional<ClusterId> cluster, Duration patience) {
        ClientConfig config = ClientConfig.of(seeds.toArray(String[]::new)).withTimeout(patience);
        config = cluster.map(config::withCluster).orElse(config);
        config = credentials.tls().map(config::withTls).orElse(config);
        return credentials.token().map(config::withToken).orElse(config);
    }
}
