package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.WriteRefusedException;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.Origin;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The writes of clients, from admission to their outcome. The event loop owns it; only {@link #offer} and {@link #bytes} are thread-safe. */
final class ClientWrites {
    private static final long MAX_BYTES = 64 << 20;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BYTES_PER_WRITE = 64;

    /** How long the first writes wait for the peers, whose statuses check the replica's clock and its sequence numbers. */
    private static final long FIRST_CONTACT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The commands of one call. */
    record Request(List<Bytes> commands, WriteConcern concern, long deadlineNanos, MultiMasterGroup.Outcomes outcomes) {
        long sizeBytes() {
            return commands.stream()
                    .mapToLong(command -> command.length() + BYTES_PER_WRITE)
                    .sum();
        }

        void reject(Rejected rejected) {
            for (int i = 0; i < commands.size(); i++) {
                outcomes.completed(i, rejected);
            }
        }
    }

    /** A command that has a sequence number, with the replicas at that time. */
    private record Logged(
            long sequence, long deadlineNanos, MultiMasterGroup.Outcomes outcomes, int position, ReplicaSet replicas) {}

    private final Origin self;
    private final GossipReplica core;
    private final SpaceLimits space;

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    /** Each in the order of sequence numbers. */
    private final Map<WriteConcern, Deque<Logged>> logged = new HashMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private ApplyResult written;
    private boolean begun;
    private OptionalLong firstWriteNanos = OptionalLong.empty();

    ClientWrites(Origin self, GossipReplica core, SpaceLimits space) {
        this.space = space;
        this.self = self;
        this.core = core;
        this.written = ApplyResult.of(new MergeResult.Written(self).encode());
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
        return !requests.isEmpty();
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

    /** Any thread may call this. */
    void rejectQueued(Rejected rejected) {
        for (Request request = requests.poll(); request != null; request = requests.poll()) {
            bytes.addAndGet(-request.sizeBytes());
            request.reject(rejected);
        }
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
            written = ApplyResult.of(new MergeResult.Written(core.writer()).encode());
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
        while (!requests.isEmpty() && core.refusal().isEmpty()) {
            Request request = requests.remove();
            bytes.addAndGet(-request.sizeBytes());
            refusal(request).ifPresentOrElse(request::reject, () -> batch.add(request));
        }
        batch.propose();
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

    private Rejected late() {
        return new Rejected(RejectReason.DEADLINE, "the deadline passed while the write waited at replica " + self);
    }

    private final class Batch {
        private final StoredKeys keys;
        private final List<Bytes> writes = new ArrayList<>();
        private long sizeBytes;

        Batch(StoredKeys keys) {
            this.keys = keys;
        }

        void add(Request request) {
            long now = System.currentTimeMillis();
            Deque<Logged> waiting = logged.computeIfAbsent(request.concern(), concern -> new ArrayDeque<>());
            for (int i = 0; i < request.commands().size(); i++) {
                Dot dot = new Dot(core.writer(), core.lastProposed() + writes.size() + 1);
                try {
                    long readBefore = keys.readBytes();
                    Bytes write = keys.state().prepare(keys, request.commands().get(i), dot, keys.applied(), now);
                    writes.add(write);
                    // Applying a batch keeps each record that it rewrites in memory, however small the command.
                    sizeBytes += write.length() + BYTES_PER_WRITE + keys.readBytes() - readBefore;
                    waiting.add(new Logged(
                            dot.sequence(), request.deadlineNanos(), request.outcomes(), i, core.replicas()));
                    bytes.addAndGet(BYTES_PER_WRITE);
                } catch (WriteRefusedException e) {
                    RejectReason reason = e.reason().isRetryable() ? RejectReason.UNAVAILABLE : RejectReason.INVALID;
                    request.outcomes().completed(i, new Rejected(reason, e.getMessage()));
                }
                if (sizeBytes >= BATCH_BYTES) {
                    propose();
                }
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
            while (!waiting.isEmpty() && waiting.peek().sequence() <= met) {
                Logged write = waiting.remove();
                complete(write, new AppendOutcome.Committed(new Lsn(write.sequence()), written));
            }
        });
    }

    /** Answers the writes whose time is over. */
    void expire(long applied, long nowNanos) {
        for (Request request : requests) {
            if (request.deadlineNanos() - nowNanos <= 0 && requests.remove(request)) {
                bytes.addAndGet(-request.sizeBytes());
                request.reject(late());
            }
        }
        giveUp(applied, write -> write.deadlineNanos() - nowNanos <= 0, "it was not synced in time");
    }

    /** Answers all writes that have a sequence number, because the replica stops. */
    void abandon(long applied, String why) {
        giveUp(applied, write -> true, why);
    }

    private void giveUp(long applied, Predicate<Logged> which, String why) {
        List<Logged> ended = new ArrayList<>();
        logged.values().forEach(waiting -> waiting.removeIf(write -> which.test(write) && ended.add(write)));
        for (Logged write : ended) {
            complete(
                    write,
                    write.sequence() <= applied && core.replicas().contains(self)
                            ? new AppendOutcome.Committed(new Lsn(write.sequence()), written, missing(write))
                            : new AppendOutcome.Indeterminate(
                                    "replica " + self + " may or may not keep the write: " + why));
        }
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
