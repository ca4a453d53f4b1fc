package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A shard leader's part in the backup of a route. The commands and queries are the caller's, and reach only a {@link MessageSender}. Blocking. */
final class CutOperations {
    private CutOperations() {}

    /** A shard that takes no writes applies no messages either, so a failed append is only reported. */
    static BackupOps.Held hold(ManagedShard shard, BackupOps.MessageHold request, Duration timeout) {
        VersionOperations.checkLeads(shard);
        boolean hasMessages = senderOf(shard).isPresent();
        // At a lower level, a replica may be of a release that cannot decode the command.
        if (!hasMessages || shard.status().versions().featureLevel() < VersionSupport.SERVICES) {
            return new BackupOps.Held(hasMessages, Optional.empty());
        }
        AppendOutcome outcome = shard.append(
                        LogRecord.sessionless(EntryKind.USER, request.command()), WriteConcern.MAJORITY, timeout)
                .join();
        try {
            VersionOperations.committed(outcome, "its messages are held");
            return new BackupOps.Held(true, Optional.empty());
        } catch (AdminException e) {
            return new BackupOps.Held(true, Optional.of(e.getMessage()));
        }
    }

    static BackupOps.Fixed fix(
            SnapshotOperations snapshots, ManagedShard shard, BackupOps.Fix request, Duration timeout) {
        Application application = senderOf(shard)
                .orElseThrow(() -> new AdminException(
                        AdminError.REFUSED, "the application of shard " + request.shard() + " has no messages"));
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        Optional<LogOps.Snapshot> copy = snapshots
                .beginBackup(
                        shard,
                        request.smallPages(),
                        timeout,
                        Optional.of(state -> answer.completeAsync(
                                () -> application.query(
                                        CallerQuery.anonymous(request.query()), state.view(Keyspace.USER)),
                                Runnable::run)))
                .copy();
        try {
            return new BackupOps.Fixed(
                    copy,
                    copy.map(begun -> answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                            .join()));
        } catch (CompletionException e) {
            copy.ifPresent(snapshots::end);
            throw new AdminException(
                    e.getCause() instanceof TimeoutException ? AdminError.BEHIND : AdminError.FAILED,
                    "the state of shard " + request.shard() + " was not fixed: " + e.getCause(),
                    e);
        }
    }

    private static Optional<Application> senderOf(ManagedShard shard) {
        return Optional.of(shard.hostedApplication().instance()).filter(MessageSender.class::isInstance);
    }
}
