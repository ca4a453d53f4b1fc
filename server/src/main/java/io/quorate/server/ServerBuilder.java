package io.quorate.server;

import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.server.http.HostNames;
import io.quorate.server.http.ListedOrigins;
import io.quorate.server.metrics.MetricsLevel;
import io.quorate.server.net.ListenAddress;
import io.quorate.statemachine.client.net.library.Library;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ContextLoader;
import io.quorate.wal.membership.MembershipPreset;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Configures and starts a {@link QuorateServer}. HTTP and failover are off until they are switched on. Nothing is opened before {@link
 * #start}, which may be called again to restart a server that was closed. Not thread-safe.
 */
@Stable
public final class ServerBuilder {
    private static final Duration MIN_DRAIN = Duration.ofMillis(1);
    private static final Duration MAX_DRAIN = Duration.ofHours(1);

    // QuorateServer reads these only while it starts.
    final NodeBuilder node;
    Optional<ListenAddress> http = Optional.empty();
    Set<String> httpHosts = Set.of();
    private Set<String> httpOrigins = Set.of();
    Optional<ListenAddress> probes = Optional.empty();
    Optional<Supplier<HealthSettings>> failover = Optional.empty();
    BackupSettings backups = BackupSettings.NONE;
    MetricsLevel metricsLevel = MetricsLevel.FULL;
    boolean development;
    Duration drainTimeout = Duration.ofSeconds(10);

    ServerBuilder(NodeBuilder node) {
        this.node = Objects.requireNonNull(node, "node");
    }

    /**
     * Serves health checks, metrics and the other HTTP routes, with the node's TLS settings. Without TLS, {@link #start} accepts only a
     * loopback address.
     *
     * @throws IllegalArgumentException if the address is not {@code host:port}
     */
    public ServerBuilder http(String hostAndPort) {
        this.http = Optional.of(ListenAddress.parse(hostAndPort));
        return this;
    }

    /**
     * Accepts further names in the {@code Host} header, such as that of a load balancer. The node's own names stay accepted.
     *
     * @throws IllegalArgumentException if one is not a host name or an IP address without a port
     */
    public ServerBuilder httpHosts(List<String> names) {
        this.httpHosts = names.stream().map(HostNames::check).collect(Collectors.toUnmodifiableSet());
        return this;
    }

    /**
     * Lets the pages of other origins call the data of shards and routes, such as commands, queries and watches. They count only by their
     * bearer tokens, and never reach the administration.
     *
     * @param origins such as {@code https://shop.example.com}, or {@code http://localhost:*} for any port
     * @throws IllegalArgumentException if one is not an origin in the form that a browser sends
     */
    public ServerBuilder httpOrigins(List<String> origins) {
        this.httpOrigins = origins.stream().map(ListedOrigins::check).collect(Collectors.toUnmodifiableSet());
        return this;
    }

    Set<String> allowedOrigins() {
        Set<String> all = new HashSet<>(httpOrigins);
        if (development) {
            all.addAll(ListedOrigins.LOCALHOST);
        }
        return all;
    }

    /**
     * Lets pages on localhost call the HTTP API, and lets each caller act as any user unless the node has an access policy. Only {@code quorate
     * dev} calls this.
     */
    @Internal
    public ServerBuilder forDevelopment() {
        this.development = true;
        return this;
    }

    /**
     * Serves only the health checks, without details, on a port of their own. It follows the rules of {@link #http},
     * but never asks for a client certificate.
     */
    public ServerBuilder probes(String hostAndPort) {
        this.probes = Optional.of(ListenAddress.parse(hostAndPort));
        return this;
    }

    /** Runs health monitoring and failover, with timings that match the node's membership preset. Switch it on for every node. */
    public ServerBuilder failover() {
        this.failover = Optional.of(
                () -> node.membership() == MembershipPreset.WAN ? HealthSettings.wan() : HealthSettings.lan());
        return this;
    }

    /** Runs health monitoring and failover with the given timings. */
    public ServerBuilder failover(HealthSettings settings) {
        Objects.requireNonNull(settings, "settings");
        this.failover = Optional.of(() -> settings);
        return this;
    }

    /** Allows places for the backups and restores that the cluster runs; by default there is none. Give every node the same settings. */
    public ServerBuilder backups(BackupSettings settings) {
        this.backups = Objects.requireNonNull(settings, "settings");
        return this;
    }

    /** Chooses how much {@code /metrics} shows of each replica; the default is {@link MetricsLevel#FULL}. */
    public ServerBuilder metrics(MetricsLevel level) {
        this.metricsLevel = Objects.requireNonNull(level, "level");
        return this;
    }

    /**
     * Limits how long {@link QuorateServer#close} waits for other nodes to take over leadership; the default is 10 s.
     *
     * @throws IllegalArgumentException if it is not within 1 ms and 1 h
     */
    public ServerBuilder drainTimeout(Duration timeout) {
        if (timeout.compareTo(MIN_DRAIN) < 0 || timeout.compareTo(MAX_DRAIN) > 0) {
            throw new IllegalArgumentException("drain timeout " + timeout + " is not within 1 ms and 1 h");
        }
        this.drainTimeout = timeout;
        return this;
    }

    /**
     * Starts the server. If that fails, nothing stays open.
     *
     * @throws IllegalArgumentException if the HTTP address is unsafe, or is the node's own
     * @throws IOException if a port is taken, a library is too old, or as {@link NodeBuilder#start} does
     */
    public QuorateServer start() throws IOException {
        http.ifPresent(this::checkHttp);
        probes.ifPresent(this::checkHttp);
        Library.checkForNode(node.tls().isPresent());
        if (http.isPresent() || probes.isPresent()) {
            Library.JETTY.check();
        }
        return ContextLoader.call(() -> QuorateServer.start(this));
    }

    private void checkHttp(ListenAddress address) {
        if (node.tls().isEmpty() && !address.isLoopback()) {
            throw new IllegalArgumentException(
                    "HTTP at " + address + " can be reached from other machines, which requires TLS:"
                            + " call tls(...) on the node's builder, or serve HTTP on 127.0.0.1");
        }
        if (address.equals(ListenAddress.parse(node.listen()))) {
            throw new IllegalArgumentException(
                    "the node itself listens on " + address + ": choose another port for HTTP");
        }
    }
}
