package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.ClientRequest.AppendGroup;
import io.quorate.statemachine.client.wire.ClientRequest.Hello;
import io.quorate.statemachine.client.wire.ClientRequest.Locate;
import io.quorate.statemachine.client.wire.ClientRequest.Ping;
import io.quorate.statemachine.client.wire.ClientRequest.QueryGroup;
import io.quorate.statemachine.client.wire.ServerResponse;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.statemachine.client.wire.ServerResponse.Pong;
import io.quorate.statemachine.client.wire.ServerResponse.Welcome;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.NodeCommands;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the requests of one stream to the shards; every request is answered exactly once. Called by one thread at a time. */
final class RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);
    /** A query keeps its room even if its client has left. A client that is still waiting asks again. */
    private static final int MAX_QUERY_MILLIS = 60_000;

    private final ServedShards served;
    private final ResultRoom results;
    private final Optional<CallAccess> access;
    private final StreamCaller caller;
    private final ShownAnswers shown;
    private final Consumer<Answer> answers;
    /** Why nothing of this stream can be served; empty if it can. */
    private Optional<String> wrongCluster = Optional.empty();

    /** The shard of the previous request and its group id; both are null before the first. */
    private ShardDescriptor lastShard;

    private UUID lastGroup;

    /** The waits of this stream that replicas hold. Any thread removes them. */
    private final Set<CompletableFuture<QueryResult>> waits = ConcurrentHashMap.newKeySet();

    RequestHandler(ServedShards served, ResultRoom results, StreamCaller caller, Consumer<Answer> answers) {
        this.caller = caller;
        this.access = caller.access();
        this.served = served;
        this.shown = new ShownAnswers(access);
        this.answers = answer -> answers.accept(shown.of(answer));
        this.results = results;
    }

    /** A group id takes an MD5 hash to compute, and most streams address one shard. */
    private UUID groupOf(ShardDescriptor shard) {
        if (shard != lastShard) {
            lastGroup = shard.groupId();
            lastShard = shard;
        }
        return lastGroup;
    }

    /** Answers that a request will get. */
    static int count(ClientRequest request) {
        if (request instanceof AppendGroup group) {
            return group.records().size();
        }
        return request instanceof QueryGroup group ? group.queries().size() : 1;
    }

    /** Credit that a request takes. */
    static long bytes(ClientRequest request) {
        long bytes = 0;
        if (request instanceof AppendGroup group) {
            for (LogRecord record : group.records()) {
                bytes += record.length();
            }
        } else if (request instanceof QueryGroup group) {
            for (Bytes query : group.queries()) {
                bytes += query.length();
            }
        }
        return bytes;
    }

    void handle(ClientRequest request) {
        switch (request) {
            case AppendGroup group -> handleAppends(group);
            case QueryGroup group -> {
                DeferredWakeups.during(() -> handleQueries(group)); // They then share one round of confirmation.
            }
            case Locate locate -> handleLocate(locate);
            case Ping ping -> ready(ping.id(), new Pong(ping.id()));
            case Hello hello -> handleHello(hello);
        }
    }

    private void ready(long id, ServerResponse response) {
        answers.accept(new Answer.Ready(id, 0, response));
    }

    private void handleHello(Hello hello) {
        ServedNode identity = served.identity();
        wrongCluster = hello.cluster()
                .filter(wanted -> !wanted.equals(identity.cluster()))
                .map(wanted -> "node " + identity.self().node() + " belongs to cluster " + identity.cluster()
                        + ", the request is for cluster " + wanted);
        StreamLimits limits = served.limits();
        ready(
                0,
                new Welcome(
                        Math.min(Hello.PROTOCOL, hello.protocol()),
                        identity.cluster(),
                        identity.self(),
                        limits.maxRequests(),
                        limits.maxBytes(),
                        limits.maxRequestBytes()));
    }

    private Optional<String> denial(AccessRole needed, String action, ShardId shard) {
        return access.isEmpty() ? Optional.empty() : access.get().refusal(needed, action, shard);
    }

    /** A router reads its route from the metadata. Every role may list the routes, so it may also do that. */
    private boolean mayReadRoutes(ShardId shard) {
        return shard.equals(ShardId.METADATA)
                && access.filter(call -> call.caller().hasOnAnyShard(AccessRole.READER))
                        .isPresent();
    }

    private Optional<LimitedRequests> limitsOn(ShardId shard) {
        return access.isEmpty() ? Optional.empty() : access.get().limits(shard, served.locator(), answers);
    }

    private void handleLocate(Locate locate) {
        Optional<LimitedRequests> limits = limitsOn(locate.shard());
        if (limits.isPresent()) {
            limits.get().locate(locate.id(), () -> answerLocate(locate));
            return;
        }
        Optional<String> denial = mayReadRoutes(locate.shard())
                ? Optional.empty()
                : denial(AccessRole.READER, "locating shard", locate.shard());
        if (denial.isPresent()) {
            refuse(locate.id(), 0, RejectReason.PERMISSION_DENIED, denial.get());
            return;
        }
        answerLocate(locate);
    }

    /** Any thread may call this. */
    private void answerLocate(Locate locate) {
        if (wrongCluster.isPresent()) {
            refuse(locate.id(), 0, RejectReason.WRONG_IDENTITY, wrongCluster.get());
            return;
        }
        Optional<String> unavailable = served.locator().whyUnavailable(locate.shard());
        if (unavailable.isPresent()) {
            // A client would conclude that the shard does not exist if all its nodes answered that they do not serve
            // it.
            refuse(
                    locate.id(),
                    0,
                    RejectReason.UNAVAILABLE,
                    "node " + served.identity().self().node() + " " + unavailable.get());
            return;
        }
        ready(locate.id(), locate(locate));
    }

    private Location locate(Locate locate) {
        ShardLocator locator = served.locator();
        Optional<ManagedShard> shard =
                served.directory().find(locate.shard()).filter(replica -> !locator.isSuperseded(replica));
        Location location = locate(locate, shard);
        return locator.floorOf(locate.shard())
                .map(floor -> shard.map(replica -> new GenerationFloor(
                                floor.era(), replica.descriptor().generation()))
                        .orElse(floor))
                .map(location::withFloor)
                .orElse(location);
    }

    private Location locate(Locate locate, Optional<ManagedShard> shard) {
        if (shard.isEmpty()) {
            List<Peer> others = served.locator().peersOf(locate.shard());
            return new Location(locate.id(), Optional.empty(), Optional.empty(), Optional.empty(), 0, Lsn.ZERO, others);
        }
        LogStatus now = shard.get().status();
        if (now.leader().isEmpty()) {
            served.locator().wantLeader(locate.shard());
        }
        return new Location(
                locate.id(),
                Optional.of(now.self()),
                Optional.of(shard.get().descriptor().groupId()),
                now.leader(),
                now.epoch(),
                now.applied(),
                now.peers(),
                shard.get().ordering());
    }

    /** The shard that is meant, or why it cannot be served. */
    private record Target(Optional<ManagedShard> shard, RejectReason reason, String message) {}

    private Target find(ShardId id, Optional<UUID> life, Optional<String> denial) {
        if (denial.isPresent()) {
            return new Target(Optional.empty(), RejectReason.PERMISSION_DENIED, denial.get());
        }
        if (wrongCluster.isPresent()) {
            return new Target(Optional.empty(), RejectReason.WRONG_IDENTITY, wrongCluster.get());
        }
        Optional<ManagedShard> shard = served.directory().find(id);
        if (shard.isEmpty()) {
            return new Target(
                    Optional.empty(),
                    RejectReason.UNKNOWN_SHARD,
                    "node " + served.identity().self().node() + " does not serve shard " + id);
        }
        UUID present = groupOf(shard.get().descriptor());
        if (life.filter(wanted -> !wanted.equals(present)).isPresent()) {
            return new Target(
                    Optional.empty(),
                    RejectReason.UNKNOWN_SHARD,
                    "shard " + id + " has a new generation: it was removed and recreated,"
                            + " or recovered from a lost majority, with group " + present
                            + "; the request is for group " + life.get());
        }
        return new Target(shard, RejectReason.UNAVAILABLE, "");
    }

    private void refuse(long id, int credit, RejectReason reason, String message) {
        answers.accept(new Answer.Refused(id, credit, Optional.empty(), reason, message));
    }

    private Optional<String> denialOf(AppendGroup group) {
        if (group.shard().equals(ShardId.METADATA)) {
            return denial(AccessRole.NODE, "appending to shard", group.shard());
        }
        boolean ofNodes = access.isPresent()
                && group.records().stream().anyMatch(record -> NodeCommands.includes(record.payload()));
        return ofNodes
                ? denial(AccessRole.OPERATOR, "correcting rows or settling messages of shard", group.shard())
                : denial(AccessRole.WRITER, "appending to shard", group.shard());
    }

    private void handleAppends(AppendGroup group) {
        Optional<LimitedRequests> limits = limitsOn(group.shard());
        Target target = find(group.shard(), group.life(), limits.isPresent() ? Optional.empty() : denialOf(group));
        if (limits.isPresent() && target.shard().isPresent()) {
            limits.get().screen(group, target.shard().get(), permitted -> append(permitted, target));
        } else {
            append(group, target);
        }
    }

    private void append(AppendGroup group, Target target) {
        boolean room = target.shard().isPresent() && served.takeRoom(AppendAnswers.room(group));
        if (room) {
            ManagedShard shard = target.shard().get();
            auditCorrections(group);
            AppendAnswers pending = new AppendAnswers(served, shard, group, answers);
            try {
                if (shard.ordering() == Ordering.PER_ORIGIN) {
                    appendTranslated(shard, group, pending);
                } else {
                    shard.appendAll(
                            caller.records(group.records(), shard.knowsCallers()),
                            group.concern(),
                            Duration.ofMillis(group.timeoutMillis()),
                            group.ordered(),
                            pending);
                }
            } catch (RuntimeException bug) {
                LOG.error("[{}] appends failed other than by an outcome", group.shard(), bug);
                pending.failed(bug);
            }
            return;
        }
        RejectReason reason = target.shard().isPresent() ? RejectReason.QUEUE_FULL : target.reason();
        String message = target.shard().isPresent() ? full() : target.message();
        long id = group.firstId();
        for (LogRecord record : group.records()) {
            refuse(id++, record.length(), reason, message);
        }
    }

    private void auditCorrections(AppendGroup group) {
        for (LogRecord record : group.records()) {
            Optional<String> action = NodeCommands.audited(record.payload(), group.shard());
            if (action.isPresent()) {
                CallAccess.audit(access, served.identity().self().node(), action.get());
            }
        }
    }

    /** Rejects the records that cannot be translated, and appends the others. */
    private void appendTranslated(ManagedShard shard, AppendGroup group, AppendAnswers pending) {
        List<LogRecord> anonymous = caller.records(group.records(), false);
        List<LogRecord> records = new ArrayList<>(group.records().size());
        int[] positions = new int[group.records().size()];
        for (int position = 0; position < positions.length; position++) {
            try {
                records.add(KvTranslation.record(anonymous.get(position)));
                positions[records.size() - 1] = position;
            } catch (IllegalArgumentException refused) {
                pending.completed(position, new Rejected(RejectReason.INVALID, refused.getMessage()));
            }
        }
        if (!records.isEmpty()) {
            shard.appendAll(
                    records,
                    group.concern(),
                    Duration.ofMillis(group.timeoutMillis()),
                    (index, outcome) -> pending.completed(positions[index], outcome));
        }
    }

    private String full() {
        return "node " + served.identity().self().node() + " has requests of "
                + served.limits().maxTotalBytes() + " bytes in work";
    }

    private String unread() {
        return "results wait to be read: ask for less at a time, or for smaller parts ("
                + served.limits().maxBytes() + " bytes of a stream may wait, and with requests "
                + served.limits().maxTotalBytes() + " of a node)";
    }

    private void handleQueries(QueryGroup group) {
        AccessRole needed = group.shard().equals(ShardId.METADATA) ? AccessRole.OPERATOR : AccessRole.READER;
        boolean routes =
                mayReadRoutes(group.shard()) && group.queries().stream().allMatch(RouteJson::isLookup);
        Optional<LimitedRequests> limits = limitsOn(group.shard());
        Target target = find(
                group.shard(),
                group.life(),
                routes || limits.isPresent() ? Optional.empty() : denial(needed, "reading shard", group.shard()));
        Duration timeout = Duration.ofMillis(Math.min(group.timeoutMillis(), MAX_QUERY_MILLIS));
        long id = group.firstId();
        for (Bytes query : group.queries()) {
            if (target.shard().isEmpty()) {
                refuse(id, query.length(), target.reason(), target.message());
            } else {
                ManagedShard shard = target.shard().get();
                Optional<Bytes> permitted = limits.isPresent()
                        ? limits.get().screen(id, query, shard).map(shown::withOriginalDigest)
                        : Optional.of(query);
                if (permitted.isPresent()) {
                    query(
                            new PendingQuery(id, query.length(), shard),
                            caller.query(permitted.get(), shard.knowsCallers()),
                            group,
                            timeout);
                }
            }
            id++;
        }
    }

    private void query(PendingQuery pending, Bytes query, QueryGroup group, Duration timeout) {
        ManagedShard shard = pending.shard;
        if (results.isFull()) {
            refuse(pending.id, pending.credit, RejectReason.QUEUE_FULL, unread());
        } else if (!served.takeRoom(pending.credit + ServedShards.REQUEST_BYTES)) {
            refuse(pending.id, pending.credit, RejectReason.QUEUE_FULL, full());
        } else {
            try {
                CompletableFuture<QueryResult> answer = shard.query(
                        shard.ordering() == Ordering.PER_ORIGIN ? KvTranslation.query(query) : query,
                        group.consistency(),
                        timeout,
                        group.tagOf((int) (pending.id - group.firstId())));
                if (WaitQuery.isOne(query)) {
                    waits.add(answer);
                    answer.whenComplete((result, failure) -> waits.remove(answer));
                }
                answer.whenComplete(pending);
            } catch (RuntimeException failure) {
                pending.accept(null, failure);
            }
        }
    }

    /** Ends the waits of a client that has left or is leaving, so that they keep no room. */
    void endWaits() {
        QueryResult changed = new QueryResult(Lsn.ZERO, WaitQuery.Outcome.CHANGED.encode());
        DeferredWakeups.during(() -> waits.forEach(wait -> wait.complete(changed)));
    }

    /** Waits for a query. */
    private final class PendingQuery implements BiConsumer<QueryResult, Throwable> {
        private final long id;
        private final int credit;
        private final ManagedShard shard;

        PendingQuery(long id, int credit, ManagedShard shard) {
            this.id = id;
            this.credit = credit;
            this.shard = shard;
        }

        @Override
        public void accept(QueryResult original, Throwable failure) {
            QueryResult result = failure == null ? shown.of(shard, original) : original;
            served.giveRoomBack(credit + ServedShards.REQUEST_BYTES);
            if (failure != null) {
                refuse(Completions.cause(failure));
            } else if (result.value().length() > served.limits().maxMessageBytes() - 1024) {
                refuse(
                        RejectReason.TOO_LARGE,
                        "result of " + result.value().length() + " bytes; ask for less at a time");
            } else if (!results.take(result.value().length())) {
                refuse(RejectReason.QUEUE_FULL, unread());
            } else {
                answers.accept(new Answer.Found(id, credit, result));
            }
        }

        private void refuse(Throwable failure) {
            if (failure instanceof ReadUnavailableException unavailable) {
                answers.accept(new Answer.Refused(
                        id,
                        credit,
                        Optional.of(shard),
                        unavailable.reason(),
                        String.valueOf(unavailable.getMessage()),
                        unavailable.owner()));
            } else if (failure instanceof IllegalArgumentException malformed) {
                refuse(RejectReason.INVALID, shown.markIfLimited(String.valueOf(malformed.getMessage())));
            } else {
                LOG.error("[{}] query failed", shard.descriptor().shard(), failure);
                refuse(
                        RejectReason.UNAVAILABLE,
                        "internal error: " + StoredText.of(shard.descriptor().shard(), failure.toString()));
            }
        }

        private void refuse(RejectReason reason, String message) {
            answers.accept(new Answer.Refused(id, credit, Optional.of(shard), reason, message));
        }
    }
}
