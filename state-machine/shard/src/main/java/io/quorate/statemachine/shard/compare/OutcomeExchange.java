package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.replica.outcome.BatchOutcome;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Tells the other members of each replica's newest confirmed outcome, in one call to each node. That is the only comparison between members
 * below feature level 12. From then on, it covers what a leader acknowledged just before it died. Rounds and answers run on one thread.
 */
final class OutcomeExchange {
    /**
     * @param leaderEpoch the epoch in which the sender leads; -1 if it does not
     * @param outcomes the sender's newest confirmed one. An answer also has that of the batch which the request named
     * @param settled as {@link OutcomeCheck#settled}
     */
    private record Report(UUID group, long leaderEpoch, List<BatchOutcome> outcomes, Optional<BatchOutcome> settled) {
        static void write(Encoder out, Report report) {
            out.uuid(report.group)
                    .number(report.leaderEpoch)
                    .list(report.outcomes, BatchOutcome::write)
                    .optional(report.settled, BatchOutcome::write);
        }

        static Report read(Decoder in) {
            return new Report(in.uuid(), in.number(), in.list(BatchOutcome::read), in.optional(BatchOutcome::read));
        }
    }

    /** One opening of a replica, and what each peer was last told of it. */
    private record Member(UUID id, ReplicaDriver driver, ConsensusGroup group, Map<PeerId, Report> told) {
        Report report(Stream<BatchOutcome> asked) {
            OutcomeCheck check = driver.state().outcomes();
            boolean leads = group.status() == ConsensusGroup.Status.LEADER
                    && !driver.health().isParked();
            Stream<BatchOutcome> answers = asked.flatMap(theirs -> check.confirmedAt(theirs.index()).stream());
            List<BatchOutcome> outcomes = Stream.concat(answers, check.newestConfirmed(leads).stream())
                    .toList();
            return new Report(id, leads ? group.epoch() : -1, outcomes, check.settled());
        }

        void hear(Report report) {
            long leaderEpoch = report.leaderEpoch >= group.epoch() ? report.leaderEpoch : -1;
            report.settled.ifPresent(driver.state().outcomes()::align);
            report.outcomes.forEach(theirs -> driver.compare(theirs, leaderEpoch));
        }

        boolean isOpen() {
            return group.status() != ConsensusGroup.Status.CLOSED;
        }
    }

    private final CompareCalls calls;
    private final Executor thread;
    private final Map<UUID, Member> members = new ConcurrentHashMap<>();

    /** The groups that had something to tell in the last round. */
    private final Set<UUID> unsettled = new HashSet<>();

    OutcomeExchange(CompareCalls calls, Executor thread) {
        this.calls = calls;
        this.thread = thread;
    }

    void add(UUID id, ReplicaDriver driver, ConsensusGroup group) {
        members.put(id, new Member(id, driver, group, new HashMap<>()));
    }

    void remove(UUID id) {
        members.remove(id);
    }

    /** The result completes when each peer has answered or failed. */
    CompletableFuture<Void> round(Collection<UUID> changed) {
        unsettled.addAll(changed);
        List<Member> due = unsettled.stream()
                .flatMap(id -> Stream.ofNullable(members.get(id)))
                .filter(Member::isOpen)
                .toList();
        unsettled.clear();
        Map<PeerId, Peer> peers = new HashMap<>();
        Map<PeerId, Map<UUID, Report>> outgoing = new HashMap<>();
        for (Member member : due) {
            member.driver.state().outcomes().release();
            Report report = member.report(Stream.empty());
            for (Peer peer : member.group.peers()) {
                if (peer.role().holdsData()
                        && !peer.id().equals(calls.self())
                        && !report.equals(member.told.get(peer.id()))) {
                    unsettled.add(member.id);
                    peers.put(peer.id(), peer);
                    outgoing.computeIfAbsent(peer.id(), absent -> new HashMap<>())
                            .put(member.id, report);
                }
            }
        }
        return CompletableFuture.allOf(peers.values().stream()
                .map(peer -> tell(peer, outgoing.get(peer.id())))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> tell(Peer peer, Map<UUID, Report> reports) {
        Encoder body = new Encoder().list(List.copyOf(reports.values()), Report::write);
        return calls.call(peer.id(), peer.address(), CompareCalls.Kind.OUTCOMES, body)
                .thenApply(OutcomeExchange::decode)
                .exceptionally(failure -> CompareCalls.isUnsupported(failure)
                        ? reports.keySet().stream()
                                .map(id -> new Report(id, -1, List.of(), Optional.empty()))
                                .toList()
                        : List.of())
                .thenAcceptAsync(
                        answers -> answers.forEach(answer -> open(answer.group).ifPresent(member -> {
                            member.told.put(peer.id(), reports.get(answer.group));
                            member.hear(answer);
                        })),
                        thread);
    }

    Bytes answer(CompareCalls.Request request) {
        List<Report> answers = new ArrayList<>();
        for (Report report : decode(request.body())) {
            open(report.group).ifPresent(member -> {
                member.hear(report);
                answers.add(member.report(report.outcomes.stream()));
                unsettled.add(member.id);
            });
        }
        return new Encoder().list(answers, Report::write).toBytes();
    }

    private Optional<Member> open(UUID id) {
        return Optional.ofNullable(members.get(id)).filter(Member::isOpen);
    }

    private static List<Report> decode(Bytes bytes) {
        return Decoder.decode("reports of outcomes", bytes, in -> in.list(Report::read));
    }
}
