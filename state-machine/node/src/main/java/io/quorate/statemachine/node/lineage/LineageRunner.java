package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.node.lineage.core.Fact;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.FamilyMember;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.LineageAction;
import io.quorate.statemachine.node.lineage.core.LineageEvent;
import io.quorate.statemachine.node.lineage.core.LineageStep;
import io.quorate.statemachine.node.lineage.core.LocalLog;
import io.quorate.statemachine.node.lineage.core.Neighbors;
import io.quorate.statemachine.node.lineage.core.Partner;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the steps of the protocol, and carries out their actions. Thread-safe; only the recording of losses blocks. */
final class LineageRunner {
    private static final Logger log = LoggerFactory.getLogger(LineageRunner.class);

    /** How long silent nodes delay a start or a command. The calls to them continue. */
    static final long WAIT_MILLIS = 3000;

    final LineageStore store;
    final LineagePort port;

    /** Reads this node's copy of the cluster's backup schedule. */
    volatile Supplier<Optional<ScheduleInheritance.Schedule>> schedule = Optional::empty;

    /** The last change to each group, which has one at a time. */
    private final Map<UUID, CompletableFuture<Void>> changes = new ConcurrentHashMap<>();

    LineageRunner(LineageStore store, LineagePort port) {
        this.store = store;
        this.port = port;
    }

    LocalLog log(UUID root) {
        return new LocalLog(store.state(root), port);
    }

    Neighbors neighborsOf(FamilyMember member) {
        return new Neighbors(
                member,
                member.key()
                        .<Map<ShardId, Family>>map(
                                key -> store.state(key.root()).families())
                        .orElse(Map.of()));
    }

    List<LineageAction> step(UUID root, LineageEvent event) {
        return store.step(root, state -> LineageStep.of(state, event, port, port.now()));
    }

    /** Takes a step for one log. The result completes when its actions have ended, and never fails. */
    CompletableFuture<Void> run(UUID root, LineageEvent event) {
        return carryOut(root, step(root, event));
    }

    /** Takes a step for each log. All calls to one address share a connection, and a periodic one waits for the last. */
    CompletableFuture<Void> runAll(LineageEvent event) {
        List<CompletableFuture<Void>> work = new ArrayList<>();
        List<Partner> calls = new ArrayList<>();
        store.roots().forEach(root -> work.add(begin(root, step(root, event), calls)));
        calls.removeIf(partner -> event == LineageEvent.Tick.CALL_DUE && port.isCalling(partner.address()));
        work.add(call(calls, this::tell));
        return allOf(work);
    }

    CompletableFuture<Void> carryOut(UUID root, List<LineageAction> actions) {
        List<Partner> calls = new ArrayList<>();
        return CompletableFuture.allOf(begin(root, actions, calls), call(calls, this::tell));
    }

    /** Begins all actions but the calls, which it adds to a list. */
    private CompletableFuture<Void> begin(UUID root, List<LineageAction> actions, List<Partner> calls) {
        List<CompletableFuture<Void>> work = new ArrayList<>();
        for (LineageAction action : actions) {
            switch (action) {
                case LineageAction.Call call -> calls.add(call.partner());
                case LineageAction.Demote demote -> work.add(change(demote.shard(), () -> demote(demote)));
                case LineageAction.CatchUp catchUp -> {
                    ShardDescriptor shard = catchUp.shard();
                    work.add(change(
                            shard,
                            () -> port.catchUp(shard)
                                    .thenCompose(done -> run(root, new LineageEvent.CaughtUp(shard.shard())))));
                }
                case LineageAction.StandDown standDown -> work.add(standDown(root, standDown));
                case LineageAction.RecordLosses due -> recordLosses(root, due);
                case LineageAction.WarnOfRefusal warning ->
                    log.warn(
                            "[{}] cannot tell {} of promotions and removals, so it learns of them only by asking: {}",
                            warning.partner().key().shard(),
                            warning.partner().side(),
                            warning.reason());
                case LineageAction.RefuseNote _ -> {} // The note's answer carries that out.
            }
        }
        return allOf(work);
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<Void>> work) {
        return CompletableFuture.allOf(work.toArray(CompletableFuture<?>[]::new));
    }

    /** Begins a change, or else returns the one that is under way. */
    private CompletableFuture<Void> change(ShardDescriptor shard, Supplier<CompletableFuture<Void>> begin) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> running = changes.putIfAbsent(shard.groupId(), own);
        if (running != null) {
            return running;
        }
        CompletableFuture.completedFuture(shard).thenCompose(any -> begin.get()).whenComplete((done, failure) -> {
            if (failure != null) {
                log.info("[{}] cannot act on its lineage yet: {}", shard.shard(), failure.toString());
            }
            changes.remove(shard.groupId());
            own.complete(null);
        });
        return own;
    }

    private CompletableFuture<Void> demote(LineageAction.Demote demote) {
        return port.demote(demote.shard(), demote.continuation()).thenAccept(done -> {
            if (done) {
                log.warn(
                        "[{}] takes no more writes, because {} was promoted",
                        demote.shard().shard(),
                        demote.successor());
            }
        });
    }

    private CompletableFuture<Void> standDown(UUID root, LineageAction.StandDown action) {
        ShardId shard = action.shard().shard();
        return port.standDown(action.shard(), action.guard()).thenAccept(done -> {
            if (done) {
                step(root, new LineageEvent.StoodDown(shard, action.confirmation()));
                log.info(
                        "[{}] gets no more entries from {}, and will not promote itself",
                        shard,
                        action.confirmation().attachment().primary());
            }
        });
    }

    private void recordLosses(UUID root, LineageAction.RecordLosses due) {
        long nowMillis = port.now().wallMillis();
        if (due.losses().stream()
                .allMatch(loss ->
                        port.record(LossOps.ofPredecessor(due.shard(), loss.event(), loss.message(), nowMillis)))) {
            step(root, new LineageEvent.Reported(due.shard().shard(), new Fact.LossesReported(due.linkStamp())));
        }
    }

    private CompletableFuture<Void> call(List<Partner> partners, BiConsumer<LineagePort.Connection, Partner> talk) {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        partners.stream()
                .collect(Collectors.groupingBy(Partner::address, TreeMap::new, Collectors.toList()))
                .forEach((address, batch) ->
                        calls.add(port.call(address, link -> batch.forEach(partner -> talk.accept(link, partner)))));
        return allOf(calls);
    }

    private LineagePort.Reply send(LineagePort.Connection link, Partner partner, Family family) {
        Side own = new Side(port.cluster(), partner.key().shard());
        return link.ask(
                partner.side().shard(), new FamilyNote(own, partner.key().root(), family, Optional.empty()));
    }

    private void tell(LineagePort.Connection link, Partner partner) {
        Family sent = store.get(partner.key());
        LineagePort.Reply reply = send(link, partner, sent);
        Optional<String> refusal = Optional.of(reply.text()).filter(any -> reply.outcome() == NoteLink.Outcome.REFUSED);
        run(partner.key().root(), new LineageEvent.CallEnded(partner, sent, reply.answer(), refusal));
    }

    /** Asks how these sides serve their logs, and tells them nothing. Returns the answers that came in time. Blocking. */
    Map<Partner, FamilyNote.Answer> probe(List<Partner> partners, long millis) {
        Map<Partner, FamilyNote.Answer> answers = new ConcurrentHashMap<>();
        await(
                call(
                        partners,
                        (link, partner) -> send(link, partner, Family.EMPTY)
                                .answer()
                                .filter(answer ->
                                        answer.cluster().equals(partner.side().cluster()))
                                .ifPresent(answer -> answers.put(partner, answer))),
                millis);
        return Map.copyOf(answers);
    }

    /** Returns true if one of these sides gives such an answer in time. Blocking. */
    boolean anyAnswers(FamilyKey key, List<Side> sides, Predicate<FamilyNote.Answer> wanted) {
        List<Partner> partners = sides.stream()
                .distinct()
                .flatMap(side -> Partner.allOf(key, store.get(key), side))
                .toList();
        return probe(partners, WAIT_MILLIS).values().stream().anyMatch(wanted);
    }

    /** Returns one of these sides that answers in time that it takes writes. Blocking. */
    Optional<Side> writerAmong(List<Partner> partners) {
        Map<Partner, FamilyNote.Answer> answers = probe(partners, WAIT_MILLIS);
        return partners.stream()
                .filter(partner ->
                        answers.containsKey(partner) && answers.get(partner).takesWrites())
                .map(Partner::side)
                .findFirst();
    }

    /** Writes the families, and tells the cluster's other nodes if they can be reached. Blocking. */
    void share() {
        port.flush();
        await(port.exchange(false), WAIT_MILLIS);
    }

    static void await(CompletableFuture<Void> work, long millis) {
        work.copy().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
    }
}
