package io.quorate.tables;

import static io.quorate.statemachine.route.MessageSender.Courier.RETRY_MILLIS;

import io.quorate.statemachine.route.MessageSender.Network;
import io.quorate.tables.wire.Messages.Batch;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Receipt;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The messages from one shard to one receiver. Invariant: the receiver has handled each of its messages up to the cursor. So one batch is
 * under way at a time, and it begins with the first message after that.
 */
final class Lane {
    /** The pause after a failure doubles this often. */
    private static final int MAX_DOUBLINGS = 4;

    private record Sent(Batch batch, CompletableFuture<AppendOutcome> outcome) {}

    private final ShardId receiver;
    private final Bytes keys;
    private int maxBytes;
    private Id after = Id.NONE;
    /** The last entry of a state in which nothing was pending after the cursor. */
    private long emptyAtLsn = -1;

    private Optional<Sent> sent = Optional.empty();
    private Optional<String> obstacle = Optional.empty();
    private boolean congested;
    private int failures;
    private long retryAtMillis = Long.MIN_VALUE;

    Lane(ShardId receiver, Bytes keys, int maxBytes) {
        this.receiver = receiver;
        this.keys = keys;
        this.maxBytes = maxBytes;
    }

    Bytes keys() {
        return keys;
    }

    /** Returns when the lane wants its next batch. */
    long dueMillis(long appliedLsn) {
        return sent.isPresent() || emptyAtLsn >= appliedLsn ? Long.MAX_VALUE : retryAtMillis;
    }

    boolean isSending() {
        return sent.isPresent();
    }

    boolean hasAnswer() {
        return sent.filter(request -> request.outcome().isDone()).isPresent();
    }

    /** After a failure it asks for one message, so that a receiver which cannot take them logs little. */
    Cursor cursor() {
        return new Cursor(keys, after, failures > 0 ? 0 : maxBytes);
    }

    /** @param lsn of the state in which the batch was read */
    void send(Batch batch, long lsn, Network network) {
        emptyAtLsn = batch.more() ? -1 : lsn;
        if (!batch.messages().isEmpty()) {
            sent = Optional.of(new Sent(batch, network.append(receiver, new Deliver(keys, batch.messages()).encode())));
        } else {
            after = batch.last();
            if (!batch.more()) {
                succeed();
            }
        }
    }

    /** Notes that the sender has no pending message at all. */
    void foundNone(long lsn) {
        emptyAtLsn = lsn;
        succeed();
    }

    /** Takes the receiver's answer, and passes on the messages that it has handled. Returns false if any are left. */
    boolean finish(long nowMillis, Consumer<Id> handled) {
        Batch batch = sent.orElseThrow().batch();
        AppendOutcome outcome = sent.orElseThrow().outcome().join();
        sent = Optional.empty();
        Receipt receipt = receiptIn(outcome);
        List<Message> done = batch.messages().subList(0, receipt.handled());
        done.forEach(message -> handled.accept(message.id()));
        if (done.size() == batch.messages().size()) {
            after = batch.last();
            succeed();
            return true;
        }
        after = done.isEmpty() ? after : done.get(done.size() - 1).id();
        emptyAtLsn = -1;
        if (isTooLarge(outcome) && batch.messages().size() > 1) {
            maxBytes /= 2;
        } else {
            obstacle = receipt.obstacle();
            congested = receipt.congested();
            retryAtMillis = nowMillis + (RETRY_MILLIS << Math.min(failures++, MAX_DOUBLINGS));
        }
        return false;
    }

    private void succeed() {
        obstacle = Optional.empty();
        failures = 0;
    }

    static boolean isTooLarge(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.TOO_LARGE;
    }

    /** A message stays at its sender until the receiver's synchronous standbys have it too. */
    private static Receipt receiptIn(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.STANDBY) {
            return new Receipt(
                    0,
                    Optional.of("it is being split, or its primary is in another cluster; all primaries of a route must"
                            + " be in one"),
                    false);
        }
        Optional<String> failure = failureOf(outcome);
        if (failure.isEmpty() && outcome instanceof AppendOutcome.Committed done) {
            return done.missing().isEmpty()
                    ? Receipt.CODEC.decode(done.result().value())
                    : new Receipt(0, Optional.of(done.missing() + " has not confirmed them"), false);
        }
        return new Receipt(0, failure, false);
    }

    /** Returns empty if a command was committed and accepted. */
    static Optional<String> failureOf(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed done) {
            return done.result().refused() ? Optional.of(done.result().value().utf8()) : Optional.empty();
        } else if (outcome instanceof AppendOutcome.Rejected rejected) {
            return Optional.of(rejected.message());
        }
        return Optional.of(
                outcome instanceof AppendOutcome.Indeterminate unknown ? unknown.message() : "the outcome is unknown");
    }

    boolean isStalled() {
        return obstacle.isPresent() && !congested;
    }

    Optional<String> obstacle() {
        return obstacle.map(reason -> "shard " + receiver + " does not take them: " + reason);
    }
}
