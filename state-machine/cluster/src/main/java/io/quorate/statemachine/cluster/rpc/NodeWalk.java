package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One look at a cluster: asks nodes for their status, several at once, then those that they name, until what is looked for is found or
 * nobody is left to ask. A node that is down or silent costs its timeout only where nobody else has the answer. Of one thread.
 */
final class NodeWalk {
    private static final int AT_ONCE = 32;

    private final Function<String, CompletableFuture<NodeStatus>> question;
    private final KnownAddresses named;
    private final Map<String, NodeStatus> statuses = new TreeMap<>();
    private final Map<String, AdminException> silent = new TreeMap<>();
    private final Set<String> seen = new TreeSet<>();
    private final Queue<String> waiting = new ArrayDeque<>();
    /** At most as many as are {@link #asked}. */
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();

    private int asked;

    private record Answer(String address, NodeStatus status, Throwable failure) {}

    /** @param question asks the node at an address for its status; ends by itself, with an {@link AdminException} if it fails */
    NodeWalk(KnownAddresses named, Function<String, CompletableFuture<NodeStatus>> question) {
        this.named = named;
        this.question = question;
    }

    /** What those that have answered say of themselves, by address. */
    Map<String, NodeStatus> statuses() {
        return Collections.unmodifiableMap(statuses);
    }

    /** Those that have been asked in vain, by address. */
    Map<String, AdminException> silent() {
        return Collections.unmodifiableMap(silent);
    }

    /** Throws a node's refusal of the caller, unless another node has accepted the caller. */
    void requirePermission() {
        for (AdminException failure : silent.values()) {
            if (statuses.isEmpty() && failure.error().equals(PermissionDeniedException.ERROR)) {
                throw failure;
            }
        }
    }

    /**
     * Goes on with these addresses and those that the nodes there name.
     *
     * @param wanted given an address and a status; where it finds something, the walk stops there
     */
    <T> Optional<T> find(Collection<String> addresses, BiFunction<String, NodeStatus, Optional<T>> wanted) {
        for (Map.Entry<String, NodeStatus> known : statuses.entrySet()) {
            Optional<T> found = wanted.apply(known.getKey(), known.getValue());
            if (found.isPresent()) {
                return found;
            }
        }
        addresses.forEach(this::visit);
        while (askMore() || statuses.isEmpty() && askNamed()) {
            Answer answer = take();
            if (answer.failure() != null) {
                silent.put(answer.address(), reason(answer));
                continue;
            }
            statuses.put(answer.address(), answer.status());
            for (String address : addressesIn(answer.status())) {
                named.add(address);
                visit(address);
            }
            Optional<T> found = wanted.apply(answer.address(), answer.status());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** The addresses of the nodes that a status names. */
    static List<String> addressesIn(NodeStatus status) {
        List<String> addresses = new ArrayList<>();
        status.shards().forEach(replica -> replica.peers().forEach(peer -> addresses.add(peer.address())));
        addresses.addAll(status.others());
        return addresses;
    }

    private void visit(String address) {
        if (seen.add(address)) {
            waiting.add(address);
        }
    }

    /** Falls back on the addresses that earlier walks have heard of. Returns whether an answer is to come. */
    private boolean askNamed() {
        named.newestFirst().forEach(this::visit);
        return askMore();
    }

    /** Returns whether an answer is to come. */
    private boolean askMore() {
        while (!waiting.isEmpty() && asked < AT_ONCE) {
            String address = waiting.poll();
            asked++;
            question.apply(address)
                    .whenComplete((status, failure) -> answers.add(new Answer(address, status, failure)));
        }
        return asked > 0;
    }

    private Answer take() {
        try {
            Answer answer = answers.take();
            asked--;
            return answer;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "interrupted while nodes were asked for their status", e);
        }
    }

    private static AdminException reason(Answer answer) {
        Throwable failure = Completions.cause(answer.failure());
        if (failure instanceof AdminException known) {
            return known;
        }
        throw new IllegalStateException("status of " + answer.address(), failure);
    }
}
