package io.quorate.statemachine.client;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.AppendConditions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.client.core.Query;
import io.quorate.statemachine.client.core.ReadAnswer;
import io.quorate.statemachine.client.core.ShardAction;
import io.quorate.statemachine.client.core.ShardCore;
import io.quorate.statemachine.client.core.ShardEvent;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** One shard's core and its connections to the world: callers on one side, nodes on the other. */
final class ShardHandle implements ShardClient {
    static final Rejected CLOSED = new Rejected(RejectReason.UNAVAILABLE, "the client is closed");

    private static final int MESSAGES_IN_FLIGHT = 4;
    private static final long LONGEST_GATHERING_NANOS = 500_000;

    /** A program may make an ordered writer for each job, so their sessions must not last as long as that of a client. */
    private static final long ORDERED_IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ShardId id;
    private final ClientLoop loop;
    private final ClientConfig config;
    private final boolean ordered;
    private final DirectShard direct = new DirectShard(this, AppendConditions.NONE, AppendOrder.NONE);
    private final DirectShard blocking = new DirectShard(this, AppendConditions.NONE, AppendOrder.KEYLESS.awaited());
    private final Inbox<PendingAppend> appends = new Inbox<>();
    private final Inbox<PendingQuery> queries = new Inbox<>();

    // Owned by the thread that has the client's turn.
    private final ShardCore core;
    private final WakeTimer timer;
    /** True while a look into the inbox is scheduled. */
    private boolean looking;
    /** True if the last look found nothing: callers do not come in crowds now. */
    private boolean quiet = true;

    private boolean closed;

    /** The appends that the core has and has not finished. */
    private int unfinished;

    /** When an ordered handle is closed, unless it has appends then. */
    private OptionalLong releaseAtNanos = OptionalLong.empty();

    /** Whether an append of an ordered handle has ended without being committed. */
    private volatile boolean failed;

    private volatile boolean abandoned;

    /** @param ordered whether it serves an {@link OrderedWriter} */
    ShardHandle(ShardId id, ClientLoop loop, boolean ordered) {
        this.id = id;
        this.loop = loop;
        this.ordered = ordered;
        this.config = loop.config();
        this.core = new ShardCore(
                id.value(),
                config.seeds(),
                loop.addresses(),
                config.writerSettings().withOrdered(ordered),
                new SplittableRandom());
        this.timer = new WakeTimer(loop, () -> step(new ShardEvent.Tick()));
    }

    ShardClient direct() {
        return direct;
    }

    void mayWait() {
        loop.mayWait();
    }

    boolean isOrdered() {
        return ordered;
    }

    /** Closes an ordered handle as soon as its appends have ended. The caller makes no further ones. */
    void abandon() {
        abandoned = true;
        loop.execute(this::takeAppends);
    }

    boolean hasFailed() {
        return failed;
    }

    /** Returns empty if the handle is closed. Unless the client is closed too, all earlier appends have ended then. */
    Optional<CompletableFuture<AppendOutcome>> appendUnlessClosed(Bytes command) {
        return offer(
                command, Optional.empty(), AppendConditions.NONE, AppendOrder.NONE, config.timeout(), loop.newFuture());
    }

    @Override
    public ShardId id() {
        return id;
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return submit(command, Optional.empty(), AppendConditions.NONE, order(), timeout, loop.newFuture());
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        return submit(command, Optional.of(concern), AppendConditions.NONE, order(), timeout, loop.newFuture());
    }

    @Override
    public ShardClient fenced(FencingToken token) {
        return new ConditionalShard(this, loop, AppendConditions.NONE.with(token), order());
    }

    @Override
    public ShardClient forUser(User user) {
        return new ConditionalShard(this, loop, AppendConditions.NONE.forwardedFor(callerOf(user)), order());
    }

    String callerOf(User user) {
        loop.requireOfNode();
        return CallerNames.encode(user);
    }

    @Override
    public ShardClient tagged(CallTag tag) {
        return new ConditionalShard(this, loop, AppendConditions.NONE.tagged(tag), order());
    }

    @Override
    public ShardClient idempotent(IdempotencyKey key) {
        return new ConditionalShard(this, loop, AppendConditions.NONE.with(key), order());
    }

    @Override
    public ShardClient orderedBy(Collection<Bytes> keys) {
        return new ConditionalShard(this, loop, AppendConditions.NONE, AppendOrder.of(keys));
    }

    /** The handle of an ordered writer keeps a stricter order of its own. */
    private AppendOrder order() {
        return ordered ? AppendOrder.NONE : AppendOrder.KEYLESS;
    }

    CompletableFuture<AppendOutcome> submit(
            Bytes command,
            Optional<WriteConcern> concern,
            AppendConditions conditions,
            AppendOrder order,
            Duration timeout,
            CompletableFuture<AppendOutcome> future) {
        return offer(command, concern, conditions, order, timeout, future)
                .orElseGet(() -> CompletableFuture.completedFuture(CLOSED));
    }

    private Optional<CompletableFuture<AppendOutcome>> offer(
            Bytes command,
            Optional<WriteConcern> concern,
            AppendConditions conditions,
            AppendOrder order,
            Duration timeout,
            CompletableFuture<AppendOutcome> future) {
        long deadlineNanos =
                System.nanoTime() + ClientConfig.checkTimeout(timeout).toNanos();
        PendingAppend append = new PendingAppend(command, concern, conditions, order, deadlineNanos, future);
        int bytes = append.length();
        Optional<Rejected> refusal = append.maxLength() > LogRecord.MAX_BYTES
                ? tooLarge(append.maxLength())
                : admit(bytes, future, deadlineNanos);
        if (refusal.isPresent()) {
            return Optional.of(CompletableFuture.completedFuture(refusal.get()));
        }
        Inbox.Added added = appends.add(append);
        if (added == Inbox.Added.CLOSED) {
            loop.admission().giveBack(1, bytes);
            return Optional.empty();
        }
        if (added == Inbox.Added.FIRST) {
            loop.wake(this::takeAppends);
        }
        return Optional.of(append.future());
    }

    private Optional<Rejected> tooLarge(int bytes) {
        long most = Math.min(LogRecord.MAX_BYTES, loop.admission().maxBytes());
        return Optional.of(new Rejected(RejectReason.TOO_LARGE, "request of " + bytes + " bytes, at most " + most));
    }

    /** Takes room for a request; empty if it was taken. */
    private Optional<Rejected> admit(int bytes, CompletableFuture<?> future, long deadlineNanos) {
        Admission admission = loop.admission();
        if (bytes > LogRecord.MAX_BYTES || bytes > admission.maxBytes()) {
            return tooLarge(bytes);
        }
        Optional<Rejected> behind =
                future instanceof AnswerFuture ? loop.admitCallback(deadlineNanos) : Optional.empty();
        if (behind.isPresent()) {
            return behind;
        }
        if (admission.tryTake(bytes)) {
            return Optional.empty();
        }
        if (config.whenFull() == BackPressure.BLOCK && !loop.isOwnThread()) {
            try {
                if (admission.take(bytes, deadlineNanos)) {
                    return Optional.empty();
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return Optional.of(new Rejected(RejectReason.UNAVAILABLE, "interrupted while waiting for room"));
            }
        }
        return Optional.of(new Rejected(
                RejectReason.QUEUE_FULL,
                "the client has " + config.maxOutstanding() + " requests or " + config.maxOutstandingBytes()
                        + " bytes outstanding"));
    }

    @Override
    public Duration defaultTimeout() {
        return config.timeout();
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command) {
        return blocking.appendAndWait(command);
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        return blocking.appendAndWait(command, concern, timeout);
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return ask(query, CallTag.NONE, Optional.empty(), preference, timeout, loop.newFuture());
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return ask(query, CallTag.NONE, Optional.of(consistency), preference, timeout, loop.newFuture());
    }

    CompletableFuture<QueryResult> ask(
            Bytes query,
            CallTag tag,
            Optional<ReadConsistency> consistency,
            ReadPreference preference,
            Duration timeout,
            CompletableFuture<QueryResult> future) {
        long deadlineNanos =
                System.nanoTime() + ClientConfig.checkTimeout(timeout).toNanos();
        boolean admitted = PendingQuery.needsAdmission(query);
        Optional<Rejected> refusal = admitted ? admit(query.length(), future, deadlineNanos) : Optional.empty();
        if (refusal.isPresent()) {
            return failed(refusal.get());
        }
        PendingQuery pending = new PendingQuery(query, consistency, preference, deadlineNanos, future);
        pending.setTag(tag);
        Inbox.Added added = queries.add(pending);
        if (added == Inbox.Added.CLOSED) {
            if (admitted) {
                loop.admission().giveBack(1, query.length());
            }
            return failed(CLOSED);
        }
        if (added == Inbox.Added.FIRST) {
            loop.wake(this::takeQueries);
        }
        return pending.future();
    }

    private static CompletableFuture<QueryResult> failed(Rejected refusal) {
        return CompletableFuture.failedFuture(new ReadUnavailableException(refusal.reason(), refusal.message()));
    }

    @Override
    public QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return direct.queryAndWait(query, consistency, preference, timeout);
    }

    @Override
    public QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return direct.queryAndWait(query, preference, timeout);
    }

    // From here on: the thread that has the client's turn.

    Optional<UUID> multiMasterLife() {
        return core.multiMasterLife();
    }

    private void takeAppends() {
        loop.turn(() -> {
            List<PendingAppend> taken = appends.takeAll();
            quiet = taken.isEmpty();
            if (!quiet) {
                unfinished += taken.size();
                step(new ShardEvent.Submitted(taken));
            }
            loop.pumpLater(this);
        });
    }

    private void takeQueries() {
        loop.turn(() -> step(new ShardEvent.Asked(queries.takeAll())));
    }

    void step(ShardEvent event) {
        perform(core.step(loop.now(), event));
        loop.pumpLater(this);
    }

    /** Does what is to be done; true if something was sent. */
    private boolean perform(List<ShardAction> actions) {
        boolean sent = false;
        for (ShardAction action : actions) {
            switch (action) {
                case ShardAction.Send send -> {
                    send(send);
                    sent = true;
                }
                case ShardAction.Finish finish -> finished(finish.appends());
                case ShardAction.Ask ask -> {
                    ask(ask);
                    sent = true;
                }
                case ShardAction.FinishReads finish -> loop.finishQueries(finish.queries());
                case ShardAction.Locate locate -> locate(locate.address());
                case ShardAction.Connect connect -> loop.connect(connect.address());
            }
        }
        return sent;
    }

    private void finished(List<Append> done) {
        unfinished -= done.size();
        if (ordered) {
            failed |= done.stream().anyMatch(append -> !(append.outcome() instanceof AppendOutcome.Committed));
            releaseAtNanos = OptionalLong.of(loop.now() + ORDERED_IDLE_NANOS);
        }
        loop.finishAppends(done);
    }

    /** Asks the leader for the shard's members. A shard without a known leader is searching, or has not been used. */
    boolean tryRefreshMembers() {
        Optional<String> leader = core.leader().filter(known -> !closed);
        leader.ifPresent(this::locate);
        return leader.isPresent();
    }

    private void locate(String address) {
        Optional<String> mix = loop.binding().mix();
        Optional<String> failure = loop.recentFailure(address);
        if (mix.isPresent()) {
            loop.later(() -> wrongCluster(address, mix.get()));
        } else if (failure.isPresent()) {
            Rejected unreachable = new Rejected(RejectReason.UNAVAILABLE, failure.get());
            loop.later(() -> step(new ShardEvent.LocateRefused(address, unreachable)));
        } else {
            loop.connect(address).locate(this);
        }
    }

    /** The node at an address is not used because of its cluster. */
    void wrongCluster(String address, String why) {
        step(new ShardEvent.LocateRefused(address, new Rejected(RejectReason.WRONG_IDENTITY, why)));
    }

    private void send(ShardAction.Send send) {
        NodeConnection connection = loop.connect(send.address());
        int max = connection.maxRecordBytes();
        List<Append> fit = send.appends();
        boolean tooLarge = false;
        for (Append append : fit) {
            tooLarge |= append.record().length() > max;
        }
        if (tooLarge) {
            fit = reject(
                    send.address(),
                    fit,
                    append -> append.record().length() > max,
                    new Rejected(
                            RejectReason.TOO_LARGE,
                            "node " + send.address() + " takes records of " + max + " bytes at most"));
        }
        Predicate<Append> ofUser = append -> isUser(append.record().caller());
        if (!connection.knowsUsers() && fit.stream().anyMatch(ofUser)) {
            fit = reject(send.address(), fit, ofUser, new Rejected(RejectReason.INVALID, noUsers(send.address())));
        }
        if (!fit.isEmpty()) {
            connection.send(this, fit, loop.now());
        }
    }

    /** Refuses queries that the node would not read, because they would end the stream and all other requests on it. */
    private void ask(ShardAction.Ask ask) {
        NodeConnection connection = loop.connect(ask.address());
        int max = connection.maxRecordBytes();
        List<Query> fit = ask.queries();
        if (fit.stream().anyMatch(query -> query.bytes().length() > max)) {
            String why = "node " + ask.address() + " takes queries of " + max + " bytes at most";
            fit = refuse(ask.address(), fit, query -> query.bytes().length() > max, RejectReason.TOO_LARGE, why);
        }
        Predicate<Query> ofUser = query -> isUser(CallerQuery.callerOf(query.bytes()));
        if (!connection.knowsUsers() && fit.stream().anyMatch(ofUser)) {
            fit = refuse(ask.address(), fit, ofUser, RejectReason.UNAVAILABLE, noUsers(ask.address()));
        }
        connection.ask(this, fit, loop.now());
    }

    private static boolean isUser(Optional<String> caller) {
        return caller.filter(CallerText::isUser).isPresent();
    }

    private static String noUsers(String address) {
        return "node " + address + " runs release 0.9, which has no end users; upgrade it";
    }

    private List<Query> refuse(
            String address, List<Query> all, Predicate<Query> unreadable, RejectReason reason, String why) {
        List<Query> refused = all.stream().filter(unreadable).toList();
        List<ReadAnswer> answers = Collections.nCopies(refused.size(), new ReadAnswer.Refused(reason, why));
        loop.later(() -> step(new ShardEvent.QueriesAnswered(address, refused, answers, Optional.empty())));
        return all.stream().filter(unreadable.negate()).toList();
    }

    /** Answers the appends that a node could not read, and returns the others. */
    private List<Append> reject(String address, List<Append> all, Predicate<Append> unreadable, AppendOutcome answer) {
        List<Append> rejected = all.stream().filter(unreadable).toList();
        loop.later(() -> step(new ShardEvent.AppendsAnswered(
                address, rejected, Collections.nCopies(rejected.size(), answer), Optional.empty())));
        return all.stream().filter(unreadable.negate()).toList();
    }

    /** Returns false if {@link #pump} would send nothing. */
    boolean maySend() {
        return ordered || !core.wantsToSendTo(loop.now()).isEmpty();
    }

    /** Sends what the connections can take; the rest goes when they can. */
    void pump() {
        if (closed) {
            return; // all is answered, and a timer would outlive the client where threads are shared
        }
        OptionalLong release = unfinished == 0 ? releaseAtNanos : OptionalLong.empty();
        boolean unused = unfinished == 0 && abandoned || release.isPresent() && release.getAsLong() - loop.now() <= 0;
        if (unused && appends.closeIfEmpty()) {
            close();
            loop.forget(this);
            return;
        }
        for (String address : core.wantsToSendTo(loop.now())) {
            NodeConnection connection = loop.connect(address);
            boolean sent = true;
            while (sent) {
                if (!connection.canTake()) {
                    connection.block(this);
                    break;
                }
                sent = perform(core.step(
                        loop.now(), new ShardEvent.Ready(address, connection.maxRequests(), connection.maxBytes())));
            }
        }
        timer.wakeAt(core.wakeAtNanos(loop.now()));
        release.ifPresent(timer::wakeAt);
        gather();
    }

    /**
     * While appends are in flight, a further message is worth its cost only if it carries a fair share of what is on the way; until
     * then callers do not even wake this thread. Answers lower the share; and after half a millisecond what is there goes. With
     * little in flight, or when nobody came for so long, nothing is waited for. Nor is it for a leader in this process.
     */
    private void gather() {
        int share =
                quiet || core.leader().filter(loop::isLocal).isPresent() ? 1 : core.openAtLeader() / MESSAGES_IN_FLIGHT;
        if (appends.wakeAt(share)) {
            loop.execute(this::takeAppends);
        } else if (share > 1 && !looking) {
            looking = true;
            loop.schedule(this::look, LONGEST_GATHERING_NANOS);
        }
    }

    private void look() {
        looking = false;
        takeAppends();
    }

    /** The answers to what was in flight on a connection will not come. */
    void lost(String address, String cause, Iterable<InFlight.Group> groups) {
        List<Append> lostAppends = new ArrayList<>();
        List<Query> lostQueries = new ArrayList<>();
        for (InFlight.Group group : groups) {
            if (group.isOf(this)) {
                lostAppends.addAll(group.unansweredAppends());
                lostQueries.addAll(group.unansweredQueries());
            }
        }
        step(new ShardEvent.Lost(address, cause, lostAppends, lostQueries));
    }

    void close() {
        appends.close();
        queries.close();
        step(new ShardEvent.Submitted(appends.takeAll()));
        step(new ShardEvent.Asked(queries.takeAll()));
        step(new ShardEvent.Closed());
        closed = true;
        timer.stop();
    }
}
