package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.shard.address.Spread;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Spreads families within a cluster. A node asks each other node once for all that it knows, and then calls it only when a family has
 * changed. Thread-safe; never blocks.
 */
final class LineageSpread implements PeerTransport.Receiver {
    static final String PROTOCOL = "lineage";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Backoff RETRY_NANOS = Backoff.inNanos(Duration.ofSeconds(2), Duration.ofSeconds(2));

    /** A request. The answer is a {@link Lineage} with the same families, or with all. */
    record Request(boolean all, Lineage lineage) {}

    /** What another node has answered. Guarded by the spread. */
    private static final class Contact {
        final Map<FamilyKey, Family> knows = new HashMap<>();
        boolean answered;
    }

    private final LineageStore store;
    private final PeerTransport transport;
    private final Supplier<List<Peer>> others;
    private final Executor workers;
    private final Runnable refresh;
    private final Map<PeerId, Contact> contacts = new HashMap<>();
    private final Spread<Peer> spread = new Spread<>(RETRY_NANOS, Spread.NO_REFRESH);

    /** @param refresh records the state of this node's replicas, and may block */
    LineageSpread(
            LineageStore store,
            PeerTransport transport,
            Supplier<List<Peer>> others,
            Executor workers,
            Runnable refresh) {
        this.store = store;
        this.transport = transport;
        this.others = others;
        this.workers = workers;
        this.refresh = refresh;
    }

    /** Calls the nodes that lack something. */
    synchronized void spread() {
        List<Peer> peers = others.get();
        contacts.keySet().retainAll(peers.stream().map(Peer::id).collect(Collectors.toSet()));
        spread.round(
                System.nanoTime(),
                Set.copyOf(peers),
                store.revision(),
                peer -> isCurrent(contactOf(peer))
                        ? CompletableFuture.completedFuture(true)
                        : call(peer, !contactOf(peer).answered));
    }

    private boolean isCurrent(Contact contact) {
        return contact.answered && newsFor(contact).isEmpty();
    }

    /** Calls all nodes now. The result completes when each has answered or failed. */
    synchronized CompletableFuture<Void> exchange(boolean all) {
        return CompletableFuture.allOf(
                others.get().stream().map(peer -> call(peer, all)).toArray(CompletableFuture<?>[]::new));
    }

    private Contact contactOf(Peer peer) {
        return contacts.computeIfAbsent(peer.id(), absent -> new Contact());
    }

    private List<FamilyKey> newsFor(Contact contact) {
        return store.keys().stream()
                .filter(key -> store.get(key) != contact.knows.get(key))
                .toList();
    }

    /** Completes with whether the node answered; never fails. */
    private CompletableFuture<Boolean> call(Peer peer, boolean all) {
        Contact contact = contactOf(peer);
        Request request = new Request(all, store.of(newsFor(contact)));
        return transport
                .call(peer.address(), Bytes.utf8(LineageFile.print(request)), TIMEOUT)
                .thenAcceptAsync(
                        answer -> take(peer, contact, request, LineageFile.parse(answer.utf8(), Lineage.class)),
                        workers)
                .handle((done, failure) -> failure == null);
    }

    /** What a node was sent counts as known to it, even if its answer leaves that out, so it is not sent again and again. */
    private synchronized void take(Peer peer, Contact contact, Request request, Lineage answer) {
        contact.answered |= request.all();
        Map<FamilyKey, Family> sent =
                request.lineage().items().stream().collect(Collectors.toMap(Lineage.Item::key, Lineage.Item::family));
        store.add(answer);
        for (Lineage.Item item : answer.items()) {
            Family merged = store.get(item.key());
            Family told = item.family().merge(sent.getOrDefault(item.key(), Family.EMPTY));
            contact.knows.put(item.key(), merged.equals(told) ? merged : told);
        }
        if (!isCurrent(contact)) {
            spread.repeat(peer);
        }
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes message) {
        String json = message.utf8();
        return CompletableFuture.supplyAsync(
                () -> {
                    Request request = LineageFile.parse(json, Request.class);
                    store.add(request.lineage());
                    refresh.run();
                    List<FamilyKey> sent = request.lineage().items().stream()
                            .map(Lineage.Item::key)
                            .toList();
                    return Bytes.utf8(LineageFile.print(request.all() ? store.all() : store.of(sent)));
                },
                workers);
    }

    @Override
    public void receive(Bytes message) {
        throw new UnsupportedOperationException("lineage is exchanged by calls only");
    }
}
