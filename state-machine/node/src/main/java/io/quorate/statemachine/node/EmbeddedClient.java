package io.quorate.statemachine.node;

import io.quorate.statemachine.client.CallRouting;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.SenderHeader;
import io.quorate.statemachine.cluster.bootstrap.ClusterBootstrap;
import io.quorate.statemachine.service.ClientService;
import io.quorate.statemachine.service.InProcessCall;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;

/** The client that a node offers to its own process. It is made at its first use. Thread-safe. */
final class EmbeddedClient implements AutoCloseable {

    private final QuorateNode node;
    private final NodeConfig config;
    private final Optional<ClusterBootstrap> bootstrap;

    private volatile Optional<ClientService> service = Optional.empty();
    private Optional<QuorateClient> client = Optional.empty();
    private boolean closed;

    EmbeddedClient(QuorateNode node, NodeConfig config, Optional<ClusterBootstrap> bootstrap) {
        this.node = node;
        this.config = config;
        this.bootstrap = bootstrap;
    }

    void attach(ClientService serving) {
        service = Optional.of(serving);
    }

    synchronized QuorateClient get() {
        if (closed) {
            throw new IllegalStateException("node " + config.node() + " is closed");
        }
        if (client.isEmpty() || client.get().isClosed()) {
            client = Optional.of(another());
        }
        return client.get();
    }

    /** Makes a further client, which the caller closes. */
    QuorateClient another() {
        return CallRouting.client(settings(), this::route);
    }

    private ClientConfig settings() {
        Set<String> seeds = new LinkedHashSet<>(List.of(config.address()));
        node.host()
                .ifPresentOrElse(
                        host -> seeds.addAll(host.shards().addresses().addresses()),
                        () -> bootstrap.ifPresent(
                                initial -> seeds.addAll(initial.state().plan().peers())));
        seeds.addAll(config.seeds());
        ClientConfig plain = ClientConfig.of(seeds.toArray(String[]::new));
        ClientConfig secured = config.tls().map(plain::withTls).orElse(plain);
        return node.identity().cluster().map(secured::withCluster).orElse(secured);
    }

    private List<ClientInterceptor> route(String address, Executor loop) {
        if (bootstrap.filter(ClusterBootstrap::isPending).isPresent()) {
            // Requests wait, because an initial shard may not exist yet, or not have its newest version.
            return List.of(InProcessCall.to(Optional::empty, node::whyNotFormed, loop));
        }
        return List.of(address.equals(config.address()) ? inProcess(loop) : SenderHeader.of(config.node()));
    }

    /** Keeps the calls to this node in the process, and leaves all others to the network. */
    List<ClientInterceptor> routeOwnNode(String address, Executor loop) {
        return address.equals(config.address()) ? List.of(inProcess(loop)) : List.of();
    }

    private ClientInterceptor inProcess(Executor loop) {
        return InProcessCall.to(() -> node.host().flatMap(host -> service), node::whyNotFormed, loop);
    }

    @Override
    public void close() {
        Optional<QuorateClient> open;
        synchronized (this) {
            closed = true;
            open = client;
        }
        open.ifPresent(QuorateClient::close);
    }
}
