package io.quorate.tables.courier;

import static io.quorate.statemachine.route.MessageSender.Courier.RETRY_MILLIS;

import io.quorate.statemachine.route.MessageSender.Network;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.SenderChannels;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.Batch;
import io.quorate.tables.wire.Messages.Blocked;
import io.quorate.tables.wire.Messages.Cause;
import io.quorate.tables.wire.Messages.Cursor;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.tables.wire.Messages.Receipt;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.retry.Backoff;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The messages from one shard to one receiver. Invariant: the receiver has handled each of its messages up to the cursor. So one batch is
 * under way at a time, and it begins with the first message after that. If both shards count, the batch names its predecessor, and the lane
 * sends nothing before a {@link CountCheck} has found the receiver complete.
 */
final class Lane {
    static final long DROP_TRACES_MILLIS = 60_000;

    private static final Backoff RETRIES = new Backoff(RETRY_MILLIS, 16 * RETRY_MILLIS);

    /** Several rounds of checks fit into this time, also in a large route. */
    private static final long STEADY_MILLIS = 60_000;

    private static final String ELSEWHERE =
            "it is being split, or its primary is in another cluster; all primaries of a route must be in one";

    /** Messages that the receiver has handled. {@code receiver} is empty if they were not counted. */
    record Handled(Optional<Peer> receiver, Bytes keys, List<Message> messages, long bytes) {}

    private record Sent(
            List<Message> messages,
            Id last,
            Optional<UUID> log,
            long atMillis,
            CompletableFuture<AppendOutcome> outcome) {}

    private final ShardId receiver;
    private final Bytes keys;
    private final BatchPace pace = new BatchPace();
    private int maxBytes;
    private Id after = Id.NONE;
    /** The last entry of a state in which nothing was pending after the cursor. */
    private long emptyAtLsn = -1;

    /** True while the counts must be compared before the next batch. */
    private boolean unchecked;

    private Optional<CompletableFuture<CountCheck.Compared>> check = Optional.empty();
    private Optional<CountCheck.Compared> compared = Optional.empty();
    private Optional<Long> answeringSinceMillis = Optional.empty();
    private Optional<Tally> lastHandled = Optional.empty();
    private Optional<Sent> sent = Optional.empty();
    private Optional<String> obstacle = Optional.empty();
    private boolean congested;

    /** A receiver that a node of release 0.9 leads rejects a message with a trace as malformed. Its leader may change. */
    private long dropsTracesUntilMillis = Long.MIN_VALUE;

    private Optional<Long> jammedSinceMillis = Optional.empty();
    private int failures;
    private long retryAtMillis = Long.MIN_VALUE;

    /** @param counts true if the sender does */
    Lane(ShardId receiver, Bytes keys, int maxBytes, boolean counts) {
        this.receiver = receiver;
        this.keys = keys;
        this.maxBytes = maxBytes;
        this.unchecked = counts;
    }

    ShardId receiver() {
        return receiver;
    }

    Bytes keys() {
        return keys;
    }

    /** Returns when the lane wants its next batch. */
    long dueMillis(long appliedLsn) {
        return unchecked || sent.isPresent() || emptyAtLsn >= appliedLsn ? Long.MAX_VALUE : retryAtMillis;
    }

    long checkDueMillis() {
        return unchecked && check.isEmpty() ? retryAtMillis : Long.MAX_VALUE;
    }

    boolean isSending() {
        return sent.isPresent();
    }

    boolean isUnchecked() {
        return unchecked;
    }

    /** Returns false for a shard that has only just begun to answer, and so may have gone back unnoticed. */
    boolean isSteady(long nowMillis) {
        return answeringSinceMillis
                .filter(since -> since + STEADY_MILLIS <= nowMillis)
                .isPresent();
    }

    boolean isChecking() {
        return check.isPresent();
    }

    boolean hasAnswer() {
        return sent.filter(request -> request.outcome().isDone()).isPresent()
                || check.filter(CompletableFuture::isDone).isPresent();
    }

    void check(CompletableFuture<CountCheck.Compared> started) {
        check = Optional.of(started);
    }

    private Optional<UUID> receiversLog() {
        return compared.flatMap(CountCheck.Compared::peer).flatMap(MessageLedger::log);
    }

    /** After a failure it asks for one message, so that a receiver which cannot take them logs little. */
    Cursor cursor() {
        return new Cursor(keys, after, maxBytes, failures > 0 ? 1 : pace.limit(), receiversLog());
    }

    /**
     * @param read the cursor for which the batch was read
     * @param lsn of the state in which it was read
     */
    void send(Cursor read, Batch batch, ShardId sender, long lsn, long nowMillis, Network network) {
        if (unchecked || !read.receiver().equals(receiversLog())) {
            return;
        }
        List<Message> messages = batch.messages().subList(0, pace.fitting(batch.messages()));
        boolean cut = messages.size() < batch.messages().size();
        emptyAtLsn = batch.more() || cut ? -1 : lsn;
        if (messages.isEmpty()) {
            after = batch.last();
            if (!batch.more()) {
                succeed();
            }
            return;
        }
        Optional<Peer> self = receiversLog()
                .flatMap(any -> compared.orElseThrow().own().log())
                .map(log -> new Peer(log, sender.value(), lsn));
        Optional<Tally> before = Stream.concat(batch.settled().stream(), lastHandled.stream())
                .max(Comparator.comparing(tally -> tally.last().id()))
                .filter(any -> self.isPresent());
        Bytes command = new Deliver(keys, messages, self, before).encode();
        command = nowMillis < dropsTracesUntilMillis ? Messages.withoutTraces(command) : command;
        Id last = cut ? messages.get(messages.size() - 1).id() : batch.last();
        sent = Optional.of(new Sent(messages, last, receiversLog(), nowMillis, network.append(receiver, command)));
    }

    /** Notes that the sender has no pending message at all. */
    void foundNone(long lsn) {
        emptyAtLsn = lsn;
        succeed();
    }

    /** Takes the receiver's answers, and passes on the messages that it has handled. Returns false after a failure. */
    boolean finish(long nowMillis, Consumer<Handled> handled) {
        boolean sound = sent.filter(request -> request.outcome().isDone()).isEmpty() || finishBatch(nowMillis, handled);
        return (check.filter(CompletableFuture::isDone).isEmpty() || finishCheck(nowMillis)) && sound;
    }

    private boolean finishCheck(long nowMillis) {
        CompletableFuture<CountCheck.Compared> answer = check.orElseThrow();
        check = Optional.empty();
        try {
            Optional<UUID> known = receiversLog();
            compared = Optional.of(answer.join());
            lastHandled = lastHandled.filter(any -> known.equals(receiversLog()));
            answeringSinceMillis = answeringSinceMillis.or(() -> Optional.of(nowMillis));
        } catch (CompletionException e) {
            answeringSinceMillis = Optional.empty();
            if (unchecked) {
                fail(new Receipt(0, Optional.of(reasonOf(e)), false, Optional.empty()), nowMillis);
            }
            return false;
        }
        if (unchecked) {
            succeed();
        }
        unchecked = false;
        return true;
    }

    private static String reasonOf(CompletionException failure) {
        return failure.getCause() instanceof ReadUnavailableException refused
                        && refused.reason() == RejectReason.STANDBY
                ? ELSEWHERE
                : CountCheck.reasonOf(failure);
    }

    private boolean finishBatch(long nowMillis, Consumer<Handled> handled) {
        Sent batch = sent.orElseThrow();
        AppendOutcome outcome = batch.outcome().join();
        sent = Optional.empty();
        Receipt receipt = receiptIn(outcome);
        List<Message> done = batch.messages().subList(0, receipt.handled());
        if (!done.isEmpty()) {
            long lsn = ((AppendOutcome.Committed) outcome).lsn().value();
            handled.accept(new Handled(
                    batch.log().map(log -> new Peer(log, receiver.value(), lsn)),
                    keys,
                    done,
                    done.stream()
                            .mapToLong(message -> message.request().length())
                            .sum()));
            lastHandled = batch.log().map(any -> SenderChannels.tallyOf(done.get(done.size() - 1), 0));
            pace.answered(done, nowMillis - batch.atMillis());
            after = done.get(done.size() - 1).id();
            succeed();
        }
        if (done.size() == batch.messages().size()) {
            after = batch.last();
            return true;
        }
        emptyAtLsn = -1;
        if (isTooLarge(outcome) && batch.messages().size() > 1) {
            maxBytes /= 2;
        } else if (batch.atMillis() >= dropsTracesUntilMillis
                && isInvalid(outcome)
                && batch.messages().stream().anyMatch(it -> it.trace().isPresent())) {
            dropsTracesUntilMillis = nowMillis + DROP_TRACES_MILLIS;
        } else {
            fail(receipt, nowMillis);
        }
        return false;
    }

    private void fail(Receipt receipt, long nowMillis) {
        obstacle = receipt.obstacle();
        congested = receipt.congested();
        jammedSinceMillis = receipt.cause().filter(Cause.JAM::equals).map(any -> jammedSinceMillis.orElse(nowMillis));
        retryAtMillis = nowMillis + RETRIES.pause(receipt.cause().isPresent() ? 0 : failures);
        failures++;
        if (receipt.cause().equals(Optional.of(Cause.GAP))) {
            // What is handled but not settled yet is still in the queue, and a check that is under way may be too old.
            unchecked = true;
            check = Optional.empty();
            after = Id.NONE;
            lastHandled = Optional.empty();
        }
    }

    private void succeed() {
        obstacle = Optional.empty();
        jammedSinceMillis = Optional.empty();
        failures = 0;
    }

    private static boolean isInvalid(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.INVALID;
    }

    static boolean isTooLarge(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.TOO_LARGE;
    }

    /** A message stays at its sender until the receiver's synchronous standbys have it too. */
    private static Receipt receiptIn(AppendOutcome outcome) {
        Optional<String> failure =
                outcome instanceof AppendOutcome.Rejected rejected && rejected.reason() == RejectReason.STANDBY
                        ? Optional.of(ELSEWHERE)
                        : failureOf(outcome);
        if (failure.isEmpty() && outcome instanceof AppendOutcome.Committed done) {
            if (done.missing().isEmpty()) {
                return Receipt.CODEC.decode(done.result().value());
            }
            failure = Optional.of(done.missing() + " has not confirmed them");
        }
        return new Receipt(0, failure, false, Optional.empty());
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

    /** @param stored the answer that the sender's state has, which holds until the lane knows better */
    boolean isStalled(boolean stored) {
        return obstacle.isPresent() ? !congested : unchecked && stored;
    }

    boolean isJammedSince(long millis) {
        return jammedSinceMillis.filter(since -> since <= millis).isPresent();
    }

    /** @param stored what the sender's state says, which holds until the lane knows better */
    List<Blocked> blocked(List<Blocked> stored) {
        return compared.map(known -> known.peer().stream()
                        .flatMap(peer -> peer.refused().stream())
                        .filter(load -> load.reaches(1))
                        .map(load -> new Blocked(keys, load.request())))
                .orElseGet(
                        () -> stored.stream().filter(blocked -> blocked.keys().equals(keys)))
                .toList();
    }

    Optional<String> obstacle() {
        return obstacle.map(reason -> "shard " + receiver + " does not take them: " + reason);
    }

    Stream<String> slowHandlers() {
        return pace.slowRequests().stream().map(name -> "the handler of " + name + " is slow in shard " + receiver);
    }
}
