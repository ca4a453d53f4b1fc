package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Disclosure;
import io.quorate.statemachine.access.NamedRequests;
import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Applies the rule of {@link Disclosure} to the answers of one stream. It changes only what is sent, so the outcomes that a shard stores and
 * compares are the same for every caller. Thread-safe.
 */
final class ShownAnswers {
    /** A watch whose digest was forgotten only reads again. */
    private static final int MAX_DIGESTS = 256;

    private final Optional<CallAccess> access;

    /** For each answer to a query that was changed, from the digest of what was sent to that of the original. Guarded by itself. */
    private final SequencedMap<Bytes, Bytes> digests = new LinkedHashMap<>();

    ShownAnswers(Optional<CallAccess> access) {
        this.access = access;
    }

    Answer of(Answer answer) {
        if (access.isEmpty() || access.get().caller().has(AccessRole.OPERATOR)) {
            return answer;
        }
        return switch (answer) {
            case Answer.Refused it ->
                new Answer.Refused(it.id(), it.credit(), it.shard(), it.reason(), shown(it.message()), it.owner());
            case Answer.Appended it ->
                new Answer.Appended(it.id(), it.credit(), it.shard(), of(it.shard(), it.outcome()));
            case Answer.Found _, Answer.Ready _ -> answer;
        };
    }

    private AppendOutcome of(ManagedShard shard, AppendOutcome outcome) {
        return switch (outcome) {
            case Rejected it -> new Rejected(it.reason(), shown(it.message()), it.owner());
            case Indeterminate it -> new Indeterminate(shown(it.message()), it.forgotten());
            case Committed it
            when it.result().refused() ->
                limitedBy(shard)
                        .map(names -> names.refusalForLimitedCaller(it.result().value(), this::shown))
                        .map(text -> new Committed(it.lsn(), new ApplyResult(true, text), it.missing(), it.revision()))
                        .orElse(it);
            default -> outcome;
        };
    }

    /** Returns the answer to a query, which may be one of the library's refusals. */
    QueryResult of(ManagedShard shard, QueryResult result) {
        Bytes value = limitedBy(shard)
                .map(names -> names.answerForLimitedCaller(result.value(), this::shown))
                .orElse(result.value());
        if (value.equals(result.value())) {
            return result;
        }
        synchronized (digests) {
            digests.putLast(WaitQuery.digestOf(value), WaitQuery.digestOf(result.value()));
            if (digests.size() > MAX_DIGESTS) {
                digests.pollFirstEntry();
            }
        }
        return new QueryResult(result.applied(), value, result.revision());
    }

    /** Gives a wait the digest of the original answer. The replica would otherwise report a change at once, again and again. */
    Bytes withOriginalDigest(Bytes query) {
        if (!WaitQuery.isOne(query)) {
            return query;
        }
        WaitQuery wait = WaitQuery.decode(query);
        synchronized (digests) {
            return new WaitQuery(wait.query(), digests.getOrDefault(wait.digest(), wait.digest()), wait.first())
                    .encode();
        }
    }

    /** Marks the message of a failure in a shard. A caller with a role needs no mark, because it may read each shard that it may ask. */
    String markIfLimited(String message) {
        return isLimited() ? StoredText.ofAnyShard(message) : message;
    }

    private boolean isLimited() {
        return access.isPresent() && access.get().caller().isLimited();
    }

    private Optional<NamedRequests> limitedBy(ManagedShard shard) {
        return isLimited() ? LimitedRequests.namesOf(shard) : Optional.empty();
    }

    private String shown(String message) {
        return access.orElseThrow().shown(message);
    }
}
