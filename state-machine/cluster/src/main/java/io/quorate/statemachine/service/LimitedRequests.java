package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.NamedRequests;
import io.quorate.statemachine.access.Permission;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.wire.ClientRequest.AppendGroup;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.route.RouteJson;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks one group of requests to one shard, from a caller that has permissions in place of a role. The shard's application says which
 * permission a request needs, and the metadata says which routes the shard is in.
 *
 * <p>A request runs only if the routes that the node already knows allow it. Otherwise it is refused, and a new reading of the routes decides
 * only the reason. So no request waits in the node or is overtaken, and the half of a recent split is never denied by mistake.
 */
final class LimitedRequests {
    private static final Set<EntryKind> SESSION_KINDS =
            Set.of(EntryKind.SESSION_OPEN, EntryKind.SESSION_TOUCH, EntryKind.SESSION_CLOSE);

    private final AccessControl control;
    private final Caller caller;
    private final ShardLocator locator;
    private final ShardId shard;
    private final Consumer<Answer> answers;

    /** The refusals so far, so that a group causes one reading and one line in the audit log for each permission. */
    private final Map<Optional<Permission>, CompletableFuture<Rejected>> refusals = new HashMap<>();

    LimitedRequests(
            AccessControl control, Caller caller, ShardLocator locator, ShardId shard, Consumer<Answer> answers) {
        this.control = control;
        this.caller = caller;
        this.locator = locator;
        this.shard = shard;
        this.answers = answers;
    }

    /** Answers the forbidden records of a group, and passes on each run of the others. */
    void screen(AppendGroup group, ManagedShard replica, Consumer<AppendGroup> permitted) {
        List<LogRecord> records = group.records();
        Optional<CompletableFuture<Rejected>> refusal = Optional.empty();
        int from = 0;
        for (int at = 0; at < records.size(); at++) {
            LogRecord record = records.get(at);
            if (refusal.isEmpty() || !group.ordered()) {
                refusal = refusalOf(ask(replica, names -> permissionOf(record, names)), AccessRole.WRITER)
                        .or(() -> objectionToSession(record, replica.hostedApplication())
                                .map(CompletableFuture::completedFuture));
            }
            if (refusal.isPresent()) {
                pass(group, from, at, permitted);
                refuse(group.firstId() + at, record.length(), refusal.get());
                from = at + 1;
            }
        }
        pass(group, from, records.size(), permitted);
    }

    private static Optional<Permission> permissionOf(LogRecord record, NamedRequests names) {
        if (record.kind() == EntryKind.USER) {
            return names.permissionOfCommand(record.payload());
        }
        return SESSION_KINDS.contains(record.kind()) ? Optional.of(Permission.SESSION) : Optional.empty();
    }

    private static Optional<Rejected> objectionToSession(LogRecord record, ShardApplication replica) {
        boolean leads = replica.leads(); // First, because the level may be raised meanwhile.
        return objectionToSession(record, replica.featureLevel(), leads);
    }

    /** Below feature level 13 a session has no owner, so a caller that guesses its id would get the answers to others' commands. */
    static Optional<Rejected> objectionToSession(LogRecord record, int featureLevel, boolean leads) {
        if (featureLevel >= VersionSupport.SERVICES || record.kind() == EntryKind.USER && record.writer() == 0) {
            return Optional.empty();
        }
        return Optional.of(new Rejected(
                leads && featureLevel > 1 ? RejectReason.INVALID : RejectReason.UNAVAILABLE,
                "the log is of feature level " + featureLevel + ", and the sessions of a caller without a role need "
                        + VersionSupport.SERVICES + "; raise it with 'quorate shards upgrade'"));
    }

    private static void pass(AppendGroup group, int from, int to, Consumer<AppendGroup> permitted) {
        if (from < to) {
            permitted.accept(new AppendGroup(
                    group.firstId() + from,
                    group.shard(),
                    group.life(),
                    group.concern(),
                    group.timeoutMillis(),
                    group.records().subList(from, to),
                    group.ordered()));
        }
    }

    /** Returns the query to run. If that is empty, this answers the request. */
    Optional<Bytes> screen(long id, Bytes query, ManagedShard replica) {
        if (shard.equals(ShardId.METADATA)) {
            return screenLookup(id, query);
        }
        Bytes inner = WaitQuery.unwrap(query);
        Optional<CompletableFuture<Rejected>> refusal =
                refusalOf(ask(replica, names -> names.permissionOfQuery(inner)), AccessRole.READER);
        refusal.ifPresent(reason -> refuse(id, query.length(), reason));
        return refusal.isPresent()
                ? Optional.empty()
                : ask(replica, names -> Optional.of(WaitQuery.withQuery(query, names.queryForLimitedCaller(inner))));
    }

    /** A router reads its own route, and needs nothing else of the metadata. */
    private Optional<Bytes> screenLookup(long id, Bytes query) {
        Optional<String> route = RouteJson.lookedUp(query);
        if (caller.routes().keySet().stream().anyMatch(own -> route.equals(Optional.of(own.value())))) {
            return Optional.of(query);
        }
        refuse(
                id,
                query.length(),
                denied(route.map(name -> control.deny(caller, Permission.DESCRIPTION, name))
                        .orElseGet(() -> control.deny(caller, AccessRole.OPERATOR, "reading shard " + shard))));
        return Optional.empty();
    }

    /** Runs the answer to a request for the shard's location, on any thread, or refuses that request. */
    void locate(long id, Runnable answer) {
        Optional<CompletableFuture<Rejected>> refusal = shard.equals(ShardId.METADATA)
                ? Optional.empty()
                : refusalOf(Optional.of(Permission.DESCRIPTION), AccessRole.READER);
        refusal.ifPresentOrElse(
                pending -> pending.thenAccept(rejected -> {
                    if (rejected.reason() == RejectReason.QUEUE_FULL || rejected.reason() == RejectReason.STANDBY) {
                        answer.run();
                    } else {
                        refuse(id, 0, pending);
                    }
                }),
                answer);
    }

    static Optional<NamedRequests> namesOf(ManagedShard replica) {
        return replica.ordering() == Ordering.TOTAL
                        && replica.hostedApplication().instance() instanceof NamedRequests names
                ? Optional.of(names)
                : Optional.empty();
    }

    private static <T> Optional<T> ask(ManagedShard replica, Function<NamedRequests, Optional<T>> question) {
        try {
            return namesOf(replica).flatMap(question);
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** @param needed empty if only the role would do */
    private Optional<CompletableFuture<Rejected>> refusalOf(Optional<Permission> needed, AccessRole role) {
        if (needed.filter(this::isGranted).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(refusals.computeIfAbsent(
                needed,
                any -> needed.map(this::explain)
                        .orElseGet(() -> denied(control.deny(caller, role, "this request to shard " + shard)))));
    }

    private boolean isGranted(Permission needed) {
        return caller.may(needed, shard)
                || locator.routesOf(shard).stream().anyMatch(route -> caller.may(needed, route));
    }

    private CompletableFuture<Rejected> explain(Permission needed) {
        if (caller.routes().keySet().stream().noneMatch(route -> caller.may(needed, route))) {
            return denied(lacks(needed));
        }
        return locator.readRoutesOf(shard).handle((split, failure) -> {
            if (failure != null) {
                return new Rejected(
                        RejectReason.UNAVAILABLE,
                        "permissions depend on the routes of shard " + shard + ", which cannot be read: "
                                + Completions.cause(failure).getMessage());
            } else if (isGranted(needed)) {
                return new Rejected(RejectReason.QUEUE_FULL, "the node had to read the routes first; try again");
            }
            // A router takes this answer as the sign to read its route again.
            return split
                    ? new Rejected(RejectReason.STANDBY, "shard " + shard + " has handed its keys over; use its route")
                    : new Rejected(RejectReason.PERMISSION_DENIED, lacks(needed));
        });
    }

    private String lacks(Permission needed) {
        return control.deny(caller, needed, "shard " + shard);
    }

    private static CompletableFuture<Rejected> denied(String message) {
        return CompletableFuture.completedFuture(new Rejected(RejectReason.PERMISSION_DENIED, message));
    }

    private void refuse(long id, int credit, CompletableFuture<Rejected> refusal) {
        refusal.thenAccept(rejected -> answers.accept(
                new Answer.Refused(id, credit, Optional.empty(), rejected.reason(), rejected.message())));
    }
}
