package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** A request. The answer is a {@link Lineage} with the same families, or with all. */
    record Request(boolean all, Lineage lineage) {}

    /** What another node has answered. Guarded by the spread. */
    private static final class Contact {
        final Map<FamilyKey, Family> knows = new HashMap<>();
        boolean answered;
        int calls;
        long dueNanos = System.nanoTime();
    }

    private final LineageStore store;
    private final PeerTransport transport;
    private final Supplier<List<Peer>> others;
    private final Executor workers;
    private final Runnable refresh;
    private final Map<PeerId, Contact> contacts = new HashMap<>();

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
        for (Peer peer : peers) {
            Contact contact = contactOf(peer);
            if (contact.calls == 0
                    && System.nanoTime() - contact.dueNanos >= 0
                    && (!contact.answered || !newsFor(contact).isEmpty())) {
                call(peer, !contact.answered);
            }
        }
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
        contact.calls++;
        return transport
                .call(peer.address(), Bytes.utf8(LineageFile.print(request)), TIMEOUT)
                .thenAcceptAsync(
                        answer -> take(contact, request, LineageFile.parse(answer.utf8(), Lineage.class)), workers)
                .handle((done, failure) -> ended(contact, failure == null));
    }

    /** Release 0.4 drops the declarations, and must not be sent them again and again. */
    private synchronized void take(Contact contact, Request request, Lineage answer) {
        contact.answered |= request.all();
        Map<FamilyKey, Family> sent =
                request.lineage().items().stream().collect(Collectors.toMap(Lineage.Item::key, Lineage.Item::family));
        store.add(answer);
        for (Lineage.Item item : answer.items()) {
            Family merged = store.get(item.key());
            Family told = item.family().merge(sent.getOrDefault(item.key(), Family.EMPTY));
            contact.knows.put(item.key(), merged.equals(told) ? merged : told);
        }
    }

    private synchronized boolean ended(Contact contact, boolean answered) {
        contact.calls--;
        contact.dueNanos = System.nanoTime() + (answered ? 0 : RETRY.toNanos());
        return answered;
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
