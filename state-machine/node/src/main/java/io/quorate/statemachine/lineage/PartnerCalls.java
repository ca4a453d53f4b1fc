package io.quorate.statemachine.lineage;

import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.ship.NoteLink;
import io.quorate.topology.ClusterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the nodes of other clusters of a family until each has answered with all that this node knows. Each address has one call at a
 * time, on a thread that ends when it is idle. Thread-safe; never blocks.
 */
final class PartnerCalls {
    private static final Logger log = LoggerFactory.getLogger(PartnerCalls.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** An earlier release or an access rule refuses a note, and each refusal may be audited there. */
    private static final Duration RETRY_REFUSED = Duration.ofSeconds(30);

    /** How often a side that could also be a primary is asked for its role. */
    private static final Duration WATCH = Duration.ofSeconds(5);

    /** A family, one of its sides, and an address at which a node of that side may be. */
    record Target(FamilyKey key, Side side, String address) {}

    /** @param dueNanos empty if the partner has the family, and need not be watched */
    private record Attempt(
            Family family,
            Optional<Long> dueNanos,
            boolean refused,
            boolean writable,
            boolean servesHeir,
            boolean seesHalf) {}

    private final ClusterId cluster;
    private final LineageStore store;
    private final Function<String, NoteLink> connect;
    private final Executor threads;
    private final Map<Target, Attempt> attempts = new ConcurrentHashMap<>();

    /** The last call to each address. Guarded by this. */
    private final Map<String, CompletableFuture<Void>> running = new HashMap<>();

    PartnerCalls(ClusterId cluster, LineageStore store, Function<String, NoteLink> connect, Executor threads) {
        this.cluster = cluster;
        this.store = store;
        this.connect = connect;
        this.threads = threads;
    }

    private Side ownSide(FamilyKey key) {
        return new Side(cluster, key.shard());
    }

    private Stream<Target> targetsOf(Collection<FamilyKey> keys) {
        return keys.stream().flatMap(key -> {
            Family family = store.get(key);
            return family.partnersOf(ownSide(key)).stream()
                    .flatMap(side -> family.addressesOf(side).stream().map(address -> new Target(key, side, address)));
        });
    }

    /** Calls the partners of these families that lack something, unless a call is under way or has just failed. */
    synchronized void callDue(Collection<FamilyKey> keys) {
        running.values().removeIf(CompletableFuture::isDone);
        Set<Target> targets = targetsOf(keys).collect(Collectors.toSet());
        attempts.keySet().retainAll(targets);
        start(targets.stream().filter(target -> !running.containsKey(target.address()) && isDue(target)));
    }

    private boolean isDue(Target target) {
        Attempt last = attempts.get(target);
        return last == null
                || !last.family().equals(store.get(target.key()))
                || last.dueNanos().filter(due -> System.nanoTime() - due >= 0).isPresent();
    }

    /** Calls all partners of these families now. The result completes when each has answered or failed. */
    synchronized CompletableFuture<Void> callNow(Collection<FamilyKey> keys) {
        return start(targetsOf(keys));
    }

    private CompletableFuture<Void> start(Stream<Target> targets) {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        targets.collect(Collectors.groupingBy(Target::address)).forEach((address, batch) -> {
            CompletableFuture<Void> call = CompletableFuture.runAsync(() -> tell(address, batch), threads)
                    .exceptionally(bug -> {
                        log.error("telling {} of a shard's lineage met a bug; it is tried again", address, bug);
                        return null;
                    });
            running.put(address, call);
            calls.add(call);
        });
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    }

    private void tell(String address, List<Target> batch) {
        try (NoteLink link = connect.apply(address)) {
            for (Target target : batch) {
                Family sent = store.get(target.key());
                NoteLink.Reply reply = send(link, target, sent);
                Optional<FamilyNote.Answer> answer = answerIn(reply);
                answer.ifPresent(it -> store.update(target.key(), known -> it.family()));
                attempts.put(
                        target,
                        answer.filter(it -> it.cluster().equals(target.side().cluster()))
                                .map(it -> answered(target, it.family().merge(sent), it))
                                .orElseGet(() -> failed(target, sent, reply)));
            }
        }
    }

    private Attempt answered(Target target, Family family, FamilyNote.Answer answer) {
        boolean watched = family.mustWatch(ownSide(target.key()), target.side());
        return new Attempt(
                family,
                watched ? Optional.of(System.nanoTime() + WATCH.toNanos()) : Optional.empty(),
                false,
                answer.role() == ShardRole.PRIMARY,
                answer.halves(),
                answer.seesHalf());
    }

    /**
     * Returns the watched sides that took writes when they last answered, each with one of its addresses. The successors of one split are
     * left out, because the family of each half compares its copies.
     *
     * @param whole whether the shard itself takes writes here, and not its halves
     */
    Map<Side, String> writableSides(FamilyKey key, boolean whole) {
        boolean otherHeirs = whole || store.get(key).endings() > 1;
        Map<Side, String> sides = new HashMap<>();
        attempts.forEach((target, last) -> {
            if (target.key().equals(key)
                    && (last.writable() || otherHeirs && last.servesHeir() || whole && last.seesHalf())
                    && last.dueNanos().isPresent()) {
                sides.put(target.side(), target.address());
            }
        });
        return sides;
    }

    private Attempt failed(Target target, Family sent, NoteLink.Reply reply) {
        boolean refused = reply.outcome() == NoteLink.Outcome.REFUSED;
        Attempt last = attempts.get(target);
        if (refused && (last == null || !last.refused())) {
            log.warn(
                    "[{}] cannot tell {} of promotions and removals, so it learns of them only by asking: {}",
                    target.key().shard(),
                    target.side(),
                    reply.text());
        }
        return new Attempt(
                sent,
                Optional.of(System.nanoTime() + (refused ? RETRY_REFUSED : RETRY).toNanos()),
                refused,
                false,
                false,
                false);
    }

    private NoteLink.Reply send(NoteLink link, Target target, Family family) {
        FamilyNote note = new FamilyNote(ownSide(target.key()), target.key().root(), family, Optional.empty());
        return link.ask(target.side().shard(), LineageStore.print(note));
    }

    static Optional<FamilyNote.Answer> answerIn(NoteLink.Reply reply) {
        try {
            return reply.outcome() == NoteLink.Outcome.ANSWERED
                    ? Optional.of(LineageStore.parse(reply.text(), FamilyNote.Answer.class))
                    : Optional.empty();
        } catch (AdminException e) {
            log.warn("another cluster's answer about a shard's lineage cannot be read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Asks how these sides serve their logs, and tells them nothing. The result completes when each address has answered or failed. */
    CompletableFuture<Void> probe(List<Target> targets, BiConsumer<Target, FamilyNote.Answer> answers) {
        return CompletableFuture.allOf(
                targets.stream().collect(Collectors.groupingBy(Target::address)).entrySet().stream()
                        .map(batch -> CompletableFuture.runAsync(
                                () -> probe(batch.getKey(), batch.getValue(), answers), threads))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void probe(String address, List<Target> batch, BiConsumer<Target, FamilyNote.Answer> answers) {
        try (NoteLink link = connect.apply(address)) {
            for (Target target : batch) {
                answerIn(send(link, target, Family.EMPTY))
                        .filter(answer -> answer.cluster().equals(target.side().cluster()))
                        .ifPresent(answer -> answers.accept(target, answer));
            }
        }
    }

    /** Returns true if one of these sides gives such an answer in time. It is the only call here that blocks. */
    boolean anyAnswers(FamilyKey key, List<Side> sides, Predicate<FamilyNote.Answer> wanted, long millis) {
        Family family = store.get(key);
        List<Target> targets = sides.stream()
                .distinct()
                .flatMap(side -> family.addressesOf(side).stream().map(address -> new Target(key, side, address)))
                .toList();
        AtomicBoolean found = new AtomicBoolean();
        LineageKeeper.await(
                probe(targets, (target, answer) -> found.compareAndSet(false, wanted.test(answer))), millis);
        return found.get();
    }
}
