package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.hosted.VersionSurvey;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Asks the members of a group what they can apply, and raises the versions in force once all of them can. A member that comes or
 * changes its build between the question and the entry parks at the entry, by name: the question spares an outage, it does not
 * carry the safety. Thread-safe.
 */
public final class VersionAgreement {
    private final ShardContext shard;
    private final AppliedState state;

    public VersionAgreement(ShardContext shard) {
        this.shard = shard;
        this.state = shard.state();
    }

    public CompletableFuture<VersionSurvey> survey() {
        Map<PeerId, VersionSupport> support = new ConcurrentHashMap<>();
        Map<PeerId, String> silent = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (Peer peer : shard.group().peers()) {
            if (peer.id().equals(shard.node().self())) {
                support.put(peer.id(), state.support());
                continue;
            }
            answers.add(shard.node()
                    .peers()
                    .versions(peer, shard.descriptor().groupId())
                    .handle((can, failure) -> {
                        if (failure == null) {
                            support.put(peer.id(), can);
                        } else {
                            silent.put(peer.id(), String.valueOf(failure.getMessage()));
                        }
                        return null;
                    }));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(nothing -> new VersionSurvey(state.facts().versions(), support, silent));
    }

    /** @param append submits a record on this leader */
    public CompletableFuture<AppendOutcome> raise(
            LogVersions wanted, Function<LogRecord, CompletableFuture<AppendOutcome>> append) {
        return survey().thenCompose(survey -> {
            List<String> objections = survey.objections(wanted);
            if (!objections.isEmpty()) {
                String why = "not raised to " + wanted + ": " + String.join("; ", objections);
                RejectReason reason = survey.awaitsAnswers(wanted) ? RejectReason.UNAVAILABLE : RejectReason.INVALID;
                return CompletableFuture.completedFuture(new Rejected(reason, why));
            }
            return append.apply(LogRecord.sessionless(EntryKind.VERSIONS, wanted.encode()));
        });
    }
}
