package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.KeyedState;
import io.quorate.gossip.conflict.WriteRefusedException;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.ShardMark;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeCommand;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writes of clients, from admission to their outcome. The event loop owns it; only {@link #offer} and {@link #bytes} are thread-safe.
 *
 * <p>Commands are logged in the order of their arrival, unless one round of {@link #propose} has more work on large keys than it can do in
 * a fraction of a second. It then postpones the further commands for large keys, which take turns in the next rounds, each with all its
 * commands. Commands for other keys pass them, as if they had been refused and sent again. The commands for one key keep their order.
 */
final class ClientWrites {
    private static final long MAX_BYTES = 64 << 20;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BYTES_PER_WRITE = 64;

    /** A round does so many steps of work before it gives up the order of arrival. */
    private static final int STEPS_IN_ORDER = 16;

    /** How long the first writes wait for the peers, whose statuses check the replica's clock and its sequence numbers. */
    private static final long FIRST_CONTACT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The commands of one call. */
    record Request(List<Bytes> commands, WriteConcern concern, long deadlineNanos, MultiMasterGroup.Outcomes outcomes) {
        long sizeBytes() {
            return commands.stream()
                    .mapToLong(command -> command.length() + BYTES_PER_WRITE)
                    .sum();
        }

        Request only(int position) {
            return commands.size() == 1
                    ? this
                    : new Request(
                            List.of(commands.get(position)),
                            concern,
                            deadlineNanos,
                            (first, outcome) -> outcomes.completed(position, outcome));
        }

        void reject(Rejected rejected) {
            for (int i = 0; i < commands.size(); i++) {
                outcomes.completed(i, rejected);
            }
        }
    }

    /** A command that has a sequence number, with the replicas at that time. */
    private record Logged(
            long sequence,
            long loggedNanos,
            long deadlineNanos,
            MultiMasterGroup.Outcomes outcomes,
            int position,
            ReplicaSet replicas) {}

    private final Origin self;
    private final GossipReplica core;
    private final SpaceLimits space;
    private final ShardMark mark;

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    /** Requests of one command each, by key, in the order of the keys' turns. No queue is empty. */
    private final Map<Bytes, Queue<Request>> postponed = new LinkedHashMap<>();

    /** Each in the order of sequence numbers. */
    private final Map<WriteConcern, Deque<Logged>> logged = new HashMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final SecondReplicaWait second;
    private ApplyResult written;
    private ApplyResult writtenTwice;
    private boolean begun;
    private OptionalLong firstWriteNanos = OptionalLong.empty();

    ClientWrites(Origin self, GossipReplica core, SpaceLimits space, ShardMark mark) {
        this.mark = mark;
        this.space = space;
        this.self = self;
        this.core = core;
        this.second = new SecondReplicaWait(core);
        answerAs(self);
    }

    private void answerAs(Origin writer) {
        written = ApplyResult.of(new MergeResult.Written(writer, false).encode());
        writtenTwice = ApplyResult.of(new MergeResult.Written(writer, true).encode());
    }

    /** Returns what the writes without an outcome count for admission. */
    long bytes() {
        return bytes.get();
    }

    /** Returns true if a write may be waiting for other replicas. */
    boolean needsPeers() {
        return logged.size() > (logged.containsKey(WriteConcern.ONE) ? 1 : 0);
    }

    boolean hasQueued() {
        return !requests.isEmpty() || hasPostponed();
    }

    boolean hasPostponed() {
        return !postponed.isEmpty();
    }

    /** Queues a request, or rejects it if too much waits. */
    void offer(Request request) {
        long size = request.sizeBytes();
        if (bytes.getAndAdd(size) >= MAX_BYTES) {
            bytes.addAndGet(-size);
            request.reject(new Rejected(
                    RejectReason.QUEUE_FULL,
                    "writes of " + MAX_BYTES + " bytes wait at replica " + self + "; slow down"));
        } else {
            requests.add(request);
        }
    }

    void rejectQueued(Rejected rejected) {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            reject(request, rejected);
        }
        rejectPostponed(request -> true, rejected);
    }

    private void rejectPostponed(Predicate<Request> which, Rejected rejected) {
        List<Request> ended = new ArrayList<>();
        postponed.values().forEach(waiting -> waiting.removeIf(request -> which.test(request) && ended.add(request)));
        postponed.values().removeIf(Queue::isEmpty);
        ended.forEach(request -> reject(request, rejected));
    }

    private void reject(Request queued, Rejected rejected) {
        bytes.addAndGet(-queued.sizeBytes());
        queued.reject(rejected);
    }

    /** No write waits for the peers so long that it would miss its deadline. */
    private boolean mayBegin() {
        long now = System.nanoTime();
        firstWriteNanos = OptionalLong.of(firstWriteNanos.orElse(now));
        long waited = now - firstWriteNanos.getAsLong();
        return core.isOriginSettled()
                || waited >= FIRST_CONTACT_NANOS
                || requests.stream().anyMatch(request -> request.deadlineNanos() - now <= waited);
    }

    private void begin() {
        if (!begun) {
            begun = true;
            core.beginWriting(new SecureRandom()::nextLong);
            answerAs(core.writer());
        }
    }

    /** Proposes the writes that the state asks for by itself. No client waits for them. */
    void repair(StoredKeys keys) {
        List<Bytes> repairs = keys.state().repairs(keys, core.settled());
        keys.flush();
        if (!repairs.isEmpty()) {
            begin();
            core.propose(new WriteBatch(core.writer(), core.lastProposed() + 1, keys.applied(), repairs));
        }
    }

    /** Prepares and proposes the queued commands, as far as the core has room. */
    void propose(StoredKeys keys) {
        if (!begun && !mayBegin()) {
            return;
        }
        begin();
        Batch batch = new Batch(keys);
        for (int turns = postponed.size(); turns > 0 && batch.hasTime(); turns--) {
            Bytes key = postponed.keySet().iterator().next();
            Queue<Request> waiting = postponed.remove(key);
            while (!waiting.isEmpty()
                    && core.refusal().isEmpty()
                    && batch.keyToWaitFor(waiting.element().commands().get(0)).isEmpty()) {
                take(waiting.remove(), request -> batch.prepare(request, 0));
            }
            if (!waiting.isEmpty()) {
                postponed.put(key, waiting);
            }
        }
        while (!requests.isEmpty() && core.refusal().isEmpty()) {
            take(requests.remove(), batch::add);
        }
        batch.propose();
        keys.flush(); // This drops the decoded records, which all shards would otherwise hold while they wait.
    }

    private void take(Request request, Consumer<Request> admitted) {
        bytes.addAndGet(-request.sizeBytes());
        refusal(request).ifPresentOrElse(request::reject, () -> admitted.accept(request));
    }

    private Optional<Rejected> refusal(Request request) {
        if (request.deadlineNanos() - System.nanoTime() <= 0) {
            return Optional.of(late());
        }
        try {
            core.replicas().required(request.concern());
            return space.objectionTo(request.commands()).map(why -> new Rejected(RejectReason.DISK_FULL, why));
        } catch (IllegalArgumentException e) {
            return Optional.of(new Rejected(RejectReason.INVALID, e.getMessage()));
        }
    }

    private Rejected rejection(Bytes command, VersionVector applied, WriteRefusedException refusal) {
        if (refusal.reason() == WriteRefusedException.Reason.BEHIND
                && mark.isForeign(KeyedState.contextOf(command), applied)) {
            return new Rejected(
                    RejectReason.INVALID,
                    "the context is of another shard, or of an earlier one of this name; read the key again");
        }
        return new Rejected(
                refusal.reason().isRetryable() ? RejectReason.UNAVAILABLE : RejectReason.INVALID, refusal.getMessage());
    }

    private Rejected late() {
        return new Rejected(RejectReason.DEADLINE, "the deadline passed while the write waited at replica " + self);
    }

    private final class Batch {
        private final StoredKeys keys;
        private final List<Bytes> writes = new ArrayList<>();
        private final long workLimit;
        private final long loggedNanos = System.nanoTime();
        private long sizeBytes;
        private long nowMillis = System.currentTimeMillis();

        Batch(StoredKeys keys) {
            this.keys = keys;
            this.workLimit = keys.state().work() + KeyedState.WORK_PER_STEP * (hasPostponed() ? 1 : STEPS_IN_ORDER);
        }

        boolean hasTime() {
            return keys.state().work() < workLimit;
        }

        /** Returns the command's key if the command must wait for that key's turn. */
        Optional<Bytes> keyToWaitFor(Bytes encoded) {
            if (hasTime() && postponed.isEmpty()) {
                return Optional.empty();
            }
            MergeCommand command;
            try {
                command = MergeCommand.decode(encoded);
            } catch (CorruptFormatException refusedWhenPrepared) {
                return Optional.empty();
            }
            return Optional.of(command.key())
                    .filter(key -> postponed.containsKey(key)
                            || !hasTime() && keys.state().isCostly(keys, command, nowMillis));
        }

        void add(Request request) {
            nowMillis = System.currentTimeMillis();
            for (int i = 0; i < request.commands().size(); i++) {
                Optional<Bytes> busyKey = keyToWaitFor(request.commands().get(i));
                if (busyKey.isPresent()) {
                    Request single = request.only(i);
                    bytes.addAndGet(single.sizeBytes());
                    postponed
                            .computeIfAbsent(busyKey.get(), key -> new ArrayDeque<>())
                            .add(single);
                } else {
                    prepare(request, i);
                }
            }
        }

        void prepare(Request request, int position) {
            Dot dot = new Dot(core.writer(), core.lastProposed() + writes.size() + 1);
            try {
                long readBefore = keys.readBytes();
                Bytes write =
                        keys.state().prepare(keys, request.commands().get(position), dot, keys.applied(), nowMillis);
                writes.add(write);
                // Applying a batch keeps each record that it rewrites in memory, however small the command.
                sizeBytes += write.length() + BYTES_PER_WRITE + keys.readBytes() - readBefore;
                logged.computeIfAbsent(request.concern(), concern -> new ArrayDeque<>())
                        .add(new Logged(
                                dot.sequence(),
                                loggedNanos,
                                request.deadlineNanos(),
                                request.outcomes(),
                                position,
                                core.replicas()));
                bytes.addAndGet(BYTES_PER_WRITE);
            } catch (WriteRefusedException e) {
                request.outcomes()
                        .completed(position, rejection(request.commands().get(position), keys.applied(), e));
            }
            if (sizeBytes >= BATCH_BYTES) {
                propose();
            }
        }

        void propose() {
            if (!writes.isEmpty()) {
                core.propose(new WriteBatch(core.writer(), core.lastProposed() + 1, keys.applied(), writes));
                writes.clear();
                sizeBytes = 0;
            }
        }
    }

    /** Answers the writes that are applied and meet their concern. */
    void answer(long applied) {
        logged.values().removeIf(Deque::isEmpty);
        logged.forEach((concern, waiting) -> {
            long met = Math.min(applied, core.acknowledged(concern));
            if (concern instanceof WriteConcern.TwoIfReachable) {
                answerUpTo(Math.min(met, second.acknowledged()), waiting, writtenTwice);
                if (second.isWorthWaiting()) {
                    return;
                }
            }
            answerUpTo(met, waiting, written);
        });
    }

    private void answerUpTo(long sequence, Deque<Logged> waiting, ApplyResult result) {
        while (!waiting.isEmpty() && waiting.peek().sequence() <= sequence) {
            Logged write = waiting.remove();
            complete(write, new AppendOutcome.Committed(new Lsn(write.sequence()), result));
        }
    }

    /** Answers the writes whose time is over. */
    void expire(long applied, long nowNanos) {
        for (Request request : requests) {
            if (request.deadlineNanos() - nowNanos <= 0 && requests.remove(request)) {
                reject(request, late());
            }
        }
        if (hasPostponed()) {
            rejectPostponed(request -> request.deadlineNanos() - nowNanos <= 0, late());
        }
        giveUp(
                applied,
                (concern, write) -> write.deadlineNanos() - nowNanos <= 0
                        || concern instanceof WriteConcern.TwoIfReachable
                                && write.sequence() <= applied
                                && second.givesUp(
                                        write.sequence(),
                                        nowNanos - write.loggedNanos(),
                                        write.deadlineNanos() - nowNanos),
                "it was not synced in time");
    }

    /** Answers all writes that have a sequence number, because the replica stops. */
    void abandon(long applied, String why) {
        giveUp(applied, (concern, write) -> true, why);
    }

    private void giveUp(long applied, BiPredicate<WriteConcern, Logged> which, String why) {
        logged.forEach((concern, waiting) -> {
            List<Logged> ended = new ArrayList<>();
            waiting.removeIf(write -> which.test(concern, write) && ended.add(write));
            for (Logged write : ended) {
                complete(
                        write,
                        write.sequence() <= applied && core.replicas().contains(self)
                                ? committedSoFar(concern, write)
                                : new AppendOutcome.Indeterminate(
                                        "replica " + self + " may or may not keep the write: " + why));
            }
        });
    }

    /** The default concern is met by one replica, so no replica is missing. */
    private AppendOutcome committedSoFar(WriteConcern concern, Logged write) {
        Lsn lsn = new Lsn(write.sequence());
        return concern instanceof WriteConcern.TwoIfReachable
                ? new AppendOutcome.Committed(lsn, write.sequence() <= second.acknowledged() ? writtenTwice : written)
                : new AppendOutcome.Committed(lsn, written, missing(write));
    }

    /** Includes replicas that were removed meanwhile, because an empty set would say that the concern was met. */
    private Set<String> missing(Logged write) {
        Set<Origin> holders = core.holders(write.sequence());
        return Stream.concat(write.replicas().replicas().stream(), core.replicas().replicas().stream())
                .filter(replica -> !holders.contains(replica))
                .map(replica -> replica.peer().node().value())
                .collect(Collectors.toSet());
    }

    private void complete(Logged write, AppendOutcome outcome) {
        bytes.addAndGet(-BYTES_PER_WRITE);
        write.outcomes().completed(write.position(), outcome);
    }
}
