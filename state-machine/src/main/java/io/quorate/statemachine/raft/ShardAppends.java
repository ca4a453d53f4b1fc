package io.quorate.statemachine.raft;

import io.quorate.statemachine.host.AppendListener;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;

/**
 * The write path of one shard's replica: takes or refuses appends, hands them to Ratis in batches, and answers each once, when its
 * concern is met. Thread-safe.
 */
final class ShardAppends {
    /** In place of a refusal for good, by a state that the log may have left behind. */
    static final Rejected NOT_CURRENT =
            new Rejected(RejectReason.NOT_LEADER, "this replica does not lead, or only begins to");

    private final ShardContext shard;
    private final RaftView view;
    private final NodeContext node;
    private final ConcernWaiter concerns;
    private final RaftBatcher batcher;
    private volatile boolean current;
    private volatile boolean becomesStandby;
    private volatile Optional<Rejected> backPressure = Optional.empty();
    private final AwaitedStandbys standbys;
    private final ClusterClock clock;
    private final Runnable steppingDown;

    /** @param steppingDown called where Ratis refuses an append since it hands leadership over; must not block */
    ShardAppends(ShardContext shard, BatchLimits limits, Runnable steppingDown) {
        this.steppingDown = steppingDown;
        this.shard = shard;
        this.view = shard.view();
        this.node = shard.node();
        this.concerns = new ConcernWaiter(
                view,
                shard.descriptor().groupId(),
                node.peers(),
                node.executors().scheduler());
        this.standbys = new AwaitedStandbys(() -> shard.state().facts().slots());
        this.clock = new ClusterClock(
                () -> shard.state().clusterTimeMillis(),
                System::nanoTime,
                shard.node().wallClock()::millis);
        this.batcher = new RaftBatcher(
                limits,
                view::mayAppend,
                this::stamp,
                this::submit,
                node.executors().submissions());
        shard.metrics().gauge("batcher.queued.records", batcher::queued);
        shard.metrics().gauge("batcher.queued.bytes", batcher::queuedBytes);
        shard.metrics().gauge("batcher.in_flight", batcher::inFlight);
    }

    ClusterClock clock() {
        return clock;
    }

    /** As {@link io.quorate.statemachine.host.HostedShard#appendAll}. */
    void appendAll(List<LogRecord> records, WriteConcern concern, Duration timeout, AppendListener listener) {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<PendingAppend> appends = new ArrayList<>(records.size());
        boolean internal = false;
        AppendListener counted = (position, outcome) -> {
            if (outcome instanceof Rejected rejected) {
                shard.metrics().rejected(rejected.reason());
            }
            listener.completed(position, outcome);
        };
        for (int i = 0; i < records.size(); i++) {
            internal |= records.get(i).kind().isInternal();
            appends.add(new PendingAppend(records.get(i), concern, deadline, counted, i));
        }
        if (concern instanceof WriteConcern.Quorum || concern.equals(WriteConcern.ALL)) {
            shard.senders().hurry();
        }
        enqueue(
                appends,
                internal
                        ? Optional.of(new Rejected(RejectReason.INVALID, "only replicas append records of this kind"))
                        : tooWide(concern).or(this::refusal).or(this::following).or(() -> backPressure));
    }

    /** Refuses appends from now on, and what is queued; or no more than the log says. */
    void refuseAsStandby(boolean refuse) {
        becomesStandby = refuse;
        if (refuse) {
            batcher.rejectQueued(RejectReason.STANDBY, "the shard becomes a standby");
        }
    }

    /** As {@link io.quorate.statemachine.host.ShardShipping#pushBack}. */
    void pushBack(Optional<Rejected> refusal) {
        backPressure = refusal;
    }

    private Optional<Rejected> following() {
        boolean known = current; // first: a promotion may be applied meanwhile
        if (!becomesStandby && !shard.state().facts().standing().standby()) {
            return Optional.empty();
        }
        return Optional.of(
                known
                        ? new Rejected(
                                RejectReason.STANDBY,
                                "shard " + shard.descriptor().shard()
                                        + " is a standby, which takes the entries of its primary only, until it is promoted")
                        : NOT_CURRENT);
    }

    /** Whether this replica leads and has applied what earlier leaders committed. */
    boolean isCurrent() {
        return current;
    }

    /** Appends a record of the log's own. */
    CompletableFuture<AppendOutcome> appendInternal(LogRecord record, Duration timeout) {
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        PendingAppend append =
                new PendingAppend(record, WriteConcern.MAJORITY, deadline, (at, how) -> outcome.complete(how), 0);
        enqueue(List.of(append), refusal(record.kind()));
        return outcome;
    }

    /** A quorum of more voters than there are cannot be had: better said before anything is logged. */
    private Optional<Rejected> tooWide(WriteConcern concern) {
        if (!(concern instanceof WriteConcern.Quorum quorum) || !view.leads()) {
            return Optional.empty();
        }
        long voters = view.peers().stream().filter(peer -> peer.role().votes()).count();
        return quorum.n() <= voters
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.INVALID,
                        "shard " + shard.descriptor().shard() + " has " + voters + " voters, " + quorum.n()
                                + " cannot be asked for"));
    }

    private void enqueue(List<PendingAppend> appends, Optional<Rejected> refusal) {
        if (refusal.isPresent()) {
            appends.forEach(append -> append.answer(refusal.get()));
        } else {
            batcher.append(appends);
        }
    }

    /** Why this replica takes no appends now, if it does not. */
    Optional<Rejected> refusal() {
        return refusal(EntryKind.USER);
    }

    /** Changes of slots may use the disk's reserve: where a slot has filled the disk, only they make room. So may a demotion, which fences. */
    private Optional<Rejected> refusal(EntryKind kind) {
        if (view.open().isEmpty()) {
            return Optional.of(new Rejected(RejectReason.UNAVAILABLE, shard.closed()));
        }
        // held: leadership is just handed over, and soon known whose it is
        if (shard.state().isWitness() || !view.leads() && !batcher.isHeld()) {
            return Optional.of(new Rejected(RejectReason.NOT_LEADER, notLeader()));
        }
        if (node.disk().isFull() && kind != EntryKind.SLOT && kind != EntryKind.DEMOTE) {
            return Optional.of(new Rejected(RejectReason.DISK_FULL, node.disk().message()));
        }
        return shard.health().problem().map(problem -> new Rejected(RejectReason.UNAVAILABLE, problem));
    }

    private String notLeader() {
        return "this replica does not lead shard " + shard.descriptor().shard() + "; the leader is "
                + view.leader()
                        .map(leader -> leader.id() + " at " + leader.address())
                        .orElse("not known");
    }

    private EntryBatch stamp(List<LogRecord> records) {
        return new EntryBatch(
                shard.descriptor().cluster(), shard.descriptor().generation(), clock.now(view.term()), records);
    }

    private CompletableFuture<RaftBatcher.SubmitResult> submit(PendingBatch batch) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(node.calls().clientId())
                .setServerId(node.server().get().getId())
                .setGroupId(shard.group())
                .setCallId(node.calls().nextCallId())
                .setMessage(batch)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        shard.metrics().submitted(batch.appends().size(), batch.getContent().size());
        CompletableFuture<RaftClientReply> reply;
        try {
            // the division's own method: the server's would hand it to another thread and wait for that one
            reply = ((RaftClientAsynchronousProtocol) view.division()).submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        awaitOwnDisk(batch);
        return reply.thenCompose(answer -> {
            Throwable failure = answer.getException();
            if (failure instanceof LeaderSteppingDownException) {
                steppingDown.run();
            }
            RejectReason reason =
                    failure instanceof ResourceUnavailableException ? RejectReason.QUEUE_FULL : RejectReason.NOT_LEADER;
            String why = failure == null ? "not applied here" : failure.getMessage();
            return batch.settled().thenApply(settled -> new RaftBatcher.SubmitResult(reason, why));
        });
    }

    /** Where a standby is awaited, concern ONE is answered as any other: it is sent only what is committed. */
    private void awaitOwnDisk(PendingBatch batch) {
        List<PendingAppend> ones = batch.appends().stream()
                .filter(append -> append.concern() instanceof WriteConcern.One)
                .toList();
        if (!ones.isEmpty() && batch.isHandedOver() && !standbys.isAnyAwaited()) {
            concerns.awaitOwnDisk(batch.logTerm(), batch.logIndex(), ones);
        }
    }

    /** On the applying thread, once a batch of ours is committed, applied and readable. */
    void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
        List<ConcernWaiter.Wide> wide = new ArrayList<>(0);
        for (int i = 0; i < outcomes.size(); i++) {
            PendingAppend append = batch.appends().get(i);
            boolean more =
                    append.concern() instanceof WriteConcern.All || append.concern() instanceof WriteConcern.Quorum;
            if (more && outcomes.get(i) instanceof Committed committed) {
                PendingAppend first = append.answeredBy(outcome -> standbys.answer(append, outcome));
                wide.add(new ConcernWaiter.Wide(first, committed));
            } else {
                standbys.answer(append, outcomes.get(i));
            }
        }
        shard.metrics().answered(System.nanoTime() - batch.madeNanos());
        if (!wide.isEmpty()) {
            node.executors().workers().execute(() -> concerns.awaitVoters(term, index, wide));
        }
    }

    /** Who may have to have appends before they are answered. */
    AwaitedStandbys standbys() {
        return standbys;
    }

    /** Where appends wait: for whoever hands leadership over. */
    RaftBatcher batcher() {
        return batcher;
    }

    /** This replica has become ready to lead. */
    void leaderReady() {
        current = true;
        node.executors().workers().execute(batcher::pump);
    }

    /** Leadership went elsewhere: what waits here is certainly not in the log. */
    void leaderLost() {
        current = false;
        node.executors()
                .workers()
                .execute(() -> batcher.rejectQueued(RejectReason.NOT_LEADER, "this replica does not lead (any more)"));
    }

    /** Called every few milliseconds. */
    void expire(long nowNanos) {
        batcher.expire(nowNanos);
        concerns.expire(nowNanos);
        standbys.expire(nowNanos);
    }

    /** Takes no more. */
    void close() {
        batcher.close();
    }

    /** After the Ratis group closed: answers whoever still waits. */
    void abandon() {
        batcher.abandon();
        concerns.close();
        standbys.close();
    }
}
