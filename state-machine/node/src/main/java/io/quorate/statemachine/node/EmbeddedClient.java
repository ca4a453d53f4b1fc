package io.quorate.statemachine.node;

import io.quorate.statemachine.client.CallRouting;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.NodeLink;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.net.SenderHeader;
import io.quorate.statemachine.cluster.bootstrap.ClusterBootstrap;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.service.ClientService;
import io.quorate.statemachine.service.LocalLink;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
        return CallRouting.client(settings(), new CallRouting() {
            @Override
            public Optional<NodeLink> localLink(String address) {
                // Requests wait, because an initial shard may not exist yet, or not have its newest version.
                return bootstrap.filter(ClusterBootstrap::isPending).isPresent()
                        ? Optional.of(new LocalLink(Optional::empty, node::whyNotFormed))
                        : routeOwnNode(address);
            }

            @Override
            public List<ClientInterceptor> interceptors() {
                return List.of(SenderHeader.of(config.node()));
            }
        });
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

    /** Keeps the calls to this node in the process, and leaves all others to the network. */
    Optional<NodeLink> routeOwnNode(String address) {
        return address.equals(config.address())
                ? Optional.of(new LocalLink(() -> node.host().flatMap(host -> service), node::whyNotFormed))
                : Optional.empty();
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
