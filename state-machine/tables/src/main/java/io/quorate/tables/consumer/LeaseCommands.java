package io.quorate.tables.consumer;

import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Extend;
import io.quorate.tables.wire.OutboxRequests.OnLease;
import io.quorate.tables.wire.OutboxRequests.Settle;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Sends a consumer's commands. Each may be repeated. A future fails with a {@link TypedShard.NoResultException} if its command does. */
public final class LeaseCommands {
    private static final Codec<Bytes> RAW = Codec.of(Function.identity(), Function.identity());

    private LeaseCommands() {}

    /** @param reason is shortened to what a shard keeps */
    public static Settle settle(String outbox, long lease, Verdict verdict, List<EventKey> events, String reason) {
        String kept = reason.substring(0, Math.min(reason.length(), OutboxRequests.MAX_REASON_CHARS));
        // The round trip replaces a lone surrogate, which a tuple cannot hold.
        return new Settle(outbox, lease, verdict, events, Bytes.utf8(kept).utf8());
    }

    /**
     * Sends a command, in parts if it exceeds the node's limit.
     *
     * @return false if it is an {@link Extend}, and the lease has lost a key
     */
    public static CompletableFuture<Boolean> send(ShardClient shard, OnLease command) {
        List<EventKey> events = command.events();
        boolean deletes = command instanceof Settle settle && settle.verdict() == Verdict.DONE;
        long lease = command instanceof Settle settle ? settle.lease() : ((Extend) command).lease();
        if (events.isEmpty() || lease == 0 && !deletes) {
            return CompletableFuture.completedFuture(true);
        }
        Bytes bytes = lease != 0
                ? command.encode()
                : new Reserved.Acknowledge(
                                command.outbox(),
                                events.stream().map(EventKey::encode).toList())
                        .encode();
        int half = events.size() / 2;
        return append(shard, bytes)
                .thenApply(result -> !(command instanceof Extend) || Extend.ANSWER.decode(result))
                .exceptionallyCompose(failure -> half > 0 && isTooLarge(failure)
                        ? send(shard, command.with(events.subList(0, half)))
                                .thenCompose(first -> send(shard, command.with(events.subList(half, events.size())))
                                        .thenApply(second -> first && second))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the result of a command. */
    public static CompletableFuture<Bytes> append(ShardClient shard, Bytes command) {
        return shard.append(command).thenApply(TypedShard.of(shard, RAW, RAW)::resultOf);
    }

    /** Does the same within a request to all shards of a route. It fails as a read does during a split, so that the route tries the halves. */
    public static CompletableFuture<Bytes> appendToEach(ShardClient shard, Bytes command) {
        return append(shard, command)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isHandOver(failure)
                                ? new ReadUnavailableException(
                                        reasonOf(failure).orElseThrow(),
                                        cause(failure).getMessage())
                                : failure));
    }

    static boolean isTooLarge(Throwable failure) {
        return reasonOf(failure).equals(Optional.of(RejectReason.TOO_LARGE));
    }

    /** Returns true if a shard has refused a request as it does during and after a split. */
    public static boolean isHandOver(Throwable failure) {
        return reasonOf(failure)
                .filter(reason -> reason == RejectReason.STANDBY || reason == RejectReason.UNKNOWN_SHARD)
                .isPresent();
    }

    static Optional<RejectReason> reasonOf(Throwable failure) {
        return switch (cause(failure)) {
            case ReadUnavailableException read -> Optional.of(read.reason());
            case TypedShard.NoResultException none
            when none.outcome() instanceof AppendOutcome.Rejected rejected -> Optional.of(rejected.reason());
            default -> Optional.empty();
        };
    }

    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
