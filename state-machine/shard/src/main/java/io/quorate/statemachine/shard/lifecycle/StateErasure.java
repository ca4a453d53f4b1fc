package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.StateFacts;
import io.quorate.wal.apply.ResultErasure;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Deletes the copies of rows that Quorate keeps in a shard's state, through entries of the log. It runs on the leader, and blocks. */
record StateErasure(AppliedState state, ShardAppends appends, Duration timeout) {

    /** Returns a sentence for each copy that stays, with the step that removes it. */
    List<String> run(boolean discardJournals) {
        List<String> remains = new ArrayList<>();
        if (state.application() instanceof MessageSender sender
                && sender.hasJournals(query -> state.reader().query(query).value())) {
            if (discardJournals) {
                sender.discardJournals(command -> commit(LogRecord.sessionless(EntryKind.USER, command)));
            } else {
                remains.add("the journals keep delivered messages for 24 hours, in case a shard of the route goes back;"
                        + " purge again once they are empty, or with --discard-journals");
            }
        }
        StateFacts facts = state.facts();
        Optional<Bytes> routingKeys = state.application() instanceof MessageSender sender
                ? sender.queue(query -> state.reader().query(query).value()).erasureOfRoutingKeys()
                : Optional.empty();
        if (facts.versions().featureLevel() >= VersionSupport.SAFE_DEFAULTS) {
            routingKeys.ifPresent(command -> commit(LogRecord.sessionless(EntryKind.USER, command)));
            eraseResults();
        } else if (facts.idempotencyBytes() > 0 || facts.openSessions() > 0 || routingKeys.isPresent()) {
            remains.add(
                    "the stored results of commands and the routing keys of the last messages stay below feature level "
                            + VersionSupport.SAFE_DEFAULTS + "; run 'quorate shards upgrade "
                            + state.descriptor().shard() + "', and purge again");
        }
        return remains;
    }

    private void eraseResults() {
        Bytes next = ResultErasure.FIRST.encode();
        while (next.length() > 0) {
            next = commit(ResultErasure.decode(next).record());
        }
    }

    private Bytes commit(LogRecord record) {
        return switch (appends.appendInternal(record, timeout).join()) {
            case Committed done when !done.result().refused() -> done.result().value();
            case Committed refused ->
                throw new IllegalStateException(refused.result().value().utf8());
            case Rejected rejected -> throw new IllegalStateException(rejected.message());
            case AppendOutcome unknown ->
                throw new IllegalStateException("an entry has the outcome " + unknown + "; try again");
        };
    }
}
