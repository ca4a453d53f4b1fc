package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ops.LocalNode;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An outbox's calls to the metadata. It remembers the leader, so a periodic reading is one call on a shared connection. Thread-safe. */
public final class MetadataLink implements NoteOutbox.Metadata {
    private static final Logger log = LoggerFactory.getLogger(MetadataLink.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final LocalNode node;
    private final AdminConnector connector;
    private final Supplier<Collection<String>> addresses;

    /** They are remembered, because a node that the cluster has removed forgets its peers. */
    private volatile Set<String> lastAddresses = Set.of();

    private final Set<String> moreAddresses = ConcurrentHashMap.newKeySet();
    private volatile Optional<Peer> leader = Optional.empty();

    /** @param addresses of this node, and of the others that it knows */
    public MetadataLink(LocalNode node, AdminConnector connector, Supplier<Collection<String>> addresses) {
        this.node = node;
        this.connector = connector;
        this.addresses = addresses;
    }

    /** Names more nodes that may know the leader. */
    public void addContacts(Collection<String> more) {
        moreAddresses.addAll(more);
    }

    /** Remembers the addresses that the node knows now, before it may be removed. */
    public void rememberContacts() {
        lastAddresses = Set.copyOf(addresses.get());
    }

    @Override
    public NoteBoard read() {
        if (leader.isPresent()) {
            try {
                return readBoard();
            } catch (AdminException e) {
                log.debug(
                        "[{}] looks for the metadata's leader again: {}",
                        node.identity().node(),
                        e.getMessage());
                leader = Optional.empty();
            }
        }
        ReplicaStatus found = locate();
        leader = Optional.of(new Peer(found.self(), found.address(), Role.VOTER));
        return readBoard();
    }

    private NoteBoard readBoard() {
        return call(NoteBoard.READ, AdminOperation.EMPTY);
    }

    private ReplicaStatus locate() {
        List<String> contacts = Stream.of(addresses.get(), lastAddresses, moreAddresses)
                .flatMap(Collection::stream)
                .distinct()
                .toList();
        try (ClusterCalls calls = connector.open(contacts, TIMEOUT, log::debug)) {
            bind(calls);
            facts().map(ClusterFacts::lost).ifPresent(calls::ignoreLost);
            return calls.awaitLeader(ShardId.METADATA, calls.deadline());
        }
    }

    @Override
    public <Q, R> R call(AdminOperation<Q, R> operation, Q request) {
        try (ClusterCalls calls = connector.openShared(List.of(), TIMEOUT, log::debug)) {
            bind(calls);
            return calls.call(leader.orElseThrow(), operation, request, TIMEOUT);
        }
    }

    private void bind(ClusterCalls calls) {
        calls.binding()
                .bind(node.identity()
                        .cluster()
                        .orElseThrow(() ->
                                new AdminException(AdminError.NOT_INITIALIZED, "this node is not part of a cluster")));
    }

    @Override
    public long knownGeneration() {
        return facts().map(known -> known.era().value()).orElse(0L);
    }

    @Override
    public boolean isReplicatedHere() {
        return node.host().flatMap(host -> host.find(ShardId.METADATA)).stream()
                .flatMap(replica -> replica.status().peers().stream())
                .anyMatch(peer -> peer.id().equals(node.identity().peer()) && peer.role() != Role.WITNESS);
    }

    private Optional<ClusterFacts> facts() {
        return node.host().map(host -> host.authority().facts());
    }
}
