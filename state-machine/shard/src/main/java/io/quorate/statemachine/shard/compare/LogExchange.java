package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Exchanges {@link LogReport}s, in one call to each node for all shards that have news. Rounds and answers run on one thread. */
final class LogExchange {
    private static final long START_TIMEOUT_SECONDS = 2;

    private final CompareCalls calls;
    private final Executor thread;
    private final Map<UUID, ComparedLog> logs = new ConcurrentHashMap<>();

    /** What peers said of groups before they were opened. A reopened group gets it again. */
    private final Map<UUID, Map<PeerId, LogReport>> atStart = new ConcurrentHashMap<>();

    /** The groups that were asked about since the last round began, by this node or another. */
    private final Set<UUID> unsettled = new HashSet<>();

    /** The reports for one node. */
    private record Outgoing(String address, List<LogReport> reports) {}

    LogExchange(CompareCalls calls, Executor thread) {
        this.calls = calls;
        this.thread = thread;
    }

    void add(ComparedLog log) {
        Optional.ofNullable(logs.get(log.replica.group)).ifPresent(log::succeed);
        logs.put(log.replica.group, log);
    }

    void remove(UUID group) {
        logs.remove(group);
        atStart.remove(group);
    }

    /** Asks the members of the stored shards before this node can vote. It waits only briefly, because a node must be able to start alone. */
    void askBeforeOpening(Collection<ShardDescriptor> shards, Function<UUID, AppliedMark> marks) {
        Map<PeerId, Outgoing> outgoing = new HashMap<>();
        for (ShardDescriptor shard : shards) {
            LogReport report = LogReport.beforeOpening(
                    shard.groupId(), marks.apply(shard.groupId()).read());
            shard.peers().stream()
                    .filter(peer -> !peer.id().equals(calls.self()))
                    .forEach(peer -> queue(outgoing, peer, report));
        }
        send(
                        outgoing,
                        (peer, answers) -> answers.forEach(
                                (group, report) -> atStart.computeIfAbsent(group, absent -> new ConcurrentHashMap<>())
                                        .put(peer, report)))
                .completeOnTimeout(null, START_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    Map<PeerId, LogReport> heardBeforeOpening(UUID group) {
        return atStart.getOrDefault(group, Map.of());
    }

    /** Compares all logs that have news. The result completes when each peer has answered or failed. */
    CompletableFuture<Void> round(Collection<UUID> changed) {
        unsettled.addAll(changed);
        List<ComparedLog> due =
                unsettled.stream().map(logs::get).filter(Objects::nonNull).toList();
        unsettled.clear();
        Map<PeerId, Outgoing> outgoing = new HashMap<>();
        Map<ComparedLog, Set<PeerId>> asked = new HashMap<>();
        due.stream().filter(ComparedLog::isOpen).forEach(log -> {
            List<Peer> peers = log.peersToAsk();
            if (!peers.isEmpty()) {
                unsettled.add(log.replica.group);
            }
            peers.forEach(peer -> queue(outgoing, peer, log.reportTo(peer.id(), LogChain.EMPTY)));
            asked.put(log, peers.stream().map(Peer::id).collect(Collectors.toSet()));
        });
        return send(
                        outgoing,
                        (peer, answers) -> asked.forEach((log, peers) -> {
                            if (answers.containsKey(log.replica.group)) {
                                log.hear(peer, answers.get(log.replica.group));
                            } else if (peers.contains(peer)) {
                                log.missed(peer);
                            }
                        }))
                .thenRunAsync(
                        () -> asked.keySet().stream()
                                .filter(ComparedLog::isOpen)
                                .forEach(ComparedLog::judge),
                        thread);
    }

    private static void queue(Map<PeerId, Outgoing> outgoing, Peer peer, LogReport report) {
        outgoing.computeIfAbsent(peer.id(), absent -> new Outgoing(peer.address(), new ArrayList<>()))
                .reports
                .add(report);
    }

    private CompletableFuture<Void> send(
            Map<PeerId, Outgoing> outgoing, BiConsumer<PeerId, Map<UUID, LogReport>> answered) {
        return CompletableFuture.allOf(outgoing.keySet().stream()
                .map(peer -> ask(peer, outgoing.get(peer))
                        .exceptionally(silent -> Map.of())
                        .thenAcceptAsync(answers -> answered.accept(peer, answers), thread))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Map<UUID, LogReport>> ask(PeerId peer, Outgoing outgoing) {
        return calls.call(
                        peer,
                        outgoing.address,
                        CompareCalls.Kind.LOGS,
                        new Encoder().list(outgoing.reports, LogReport::write))
                .thenApply(answer ->
                        decode(answer).stream().collect(Collectors.toMap(LogReport::group, report -> report)));
    }

    private static List<LogReport> decode(Bytes bytes) {
        return Decoder.decode("reports of logs", bytes, in -> in.list(LogReport::read));
    }

    /** Asks a peer for its chain, and blocks. Returns empty if it does not answer, and an empty chain if it keeps none or has no address. */
    Optional<LogChain> chainOf(PeerId peer, List<Peer> members, UUID group) {
        String recorded = members.stream()
                .filter(member -> member.id().equals(peer))
                .map(Peer::address)
                .findAny()
                .orElse("");
        if (calls.transport().addressOf(peer, recorded).isEmpty()) {
            return Optional.of(LogChain.EMPTY);
        }
        return ask(peer, new Outgoing(recorded, List.of(LogReport.beforeOpening(group, Optional.empty()))))
                .thenApply(answers -> Optional.of(
                        answers.containsKey(group) ? answers.get(group).chain() : LogChain.EMPTY))
                .exceptionally(
                        failure -> Optional.of(LogChain.EMPTY).filter(none -> CompareCalls.isUnsupported(failure)))
                .join();
    }

    /** Returns the chain of this node's replica, if that is open. */
    Optional<LogChain> ownChain(UUID group) {
        return Optional.ofNullable(logs.get(group)).filter(ComparedLog::isOpen).map(ComparedLog::chain);
    }

    /** Asks a peer for the chain of its open replica. The result never fails. */
    CompletableFuture<Optional<LogChain>> askChain(UUID group, Peer peer, Optional<LogChain> ifUnsupported) {
        return CompletableFuture.completedFuture(LogReport.beforeOpening(group, Optional.empty()))
                .thenCompose(report -> ask(peer.id(), new Outgoing(peer.address(), List.of(report))))
                .thenApply(answers -> Optional.ofNullable(answers.get(group)).map(LogReport::chain))
                .exceptionally(failure -> ifUnsupported.filter(chain -> CompareCalls.isUnsupported(failure)));
    }

    Bytes answer(CompareCalls.Request request) {
        List<LogReport> answers = new ArrayList<>();
        for (LogReport report : decode(request.body())) {
            ComparedLog log = logs.get(report.group());
            if (log != null && log.isOpen()) {
                answers.add(log.reportTo(request.sender(), report.chain()));
                log.hear(request.sender(), report);
                unsettled.add(report.group());
            }
        }
        return new Encoder().list(answers, LogReport::write).toBytes();
    }
}
