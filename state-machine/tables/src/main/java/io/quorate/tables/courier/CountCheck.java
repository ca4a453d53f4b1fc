package io.quorate.tables.courier;

import io.quorate.statemachine.route.MessageSender.Network;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.messages.Imbalance;
import io.quorate.tables.messages.Marks;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.messages.Origins;
import io.quorate.tables.messages.RouteAudit;
import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.Loss;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.AdvanceLoss;
import io.quorate.tables.wire.Messages.Disown;
import io.quorate.tables.wire.Messages.Forget;
import io.quorate.tables.wire.Messages.Introduce;
import io.quorate.tables.wire.Messages.LossStep;
import io.quorate.tables.wire.Messages.Rewind;
import io.quorate.tables.wire.Messages.Standbys;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Compares a shard's counts with those of its route, and mends or names each difference. Every step is a command that may be repeated, so a
 * check may stop anywhere, and the next one goes on. It has no state, and its steps run on the threads that complete the network's futures.
 */
record CountCheck(ShardId self, Network network) {
    private static final long KEEP_BYTES = 64L << 20;
    private static final long KEEP_MILLIS = Duration.ofHours(24).toMillis();
    /** Rows leave the journals in groups, and not one at each check. */
    private static final long SLACK_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final long SLACK_BYTES = 1 << 20;
    private static final long MAX_BYTES = 1L << 30;
    /** Stands for the log of a receiver below feature level 13, to which no channel leads. */
    private static final UUID NO_LOG = new UUID(0, 0);

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /**
     * The ledgers of the sender and then of one receiver.
     *
     * @param peer empty if the receiver is below feature level 13
     */
    record Compared(MessageLedger own, Optional<MessageLedger> peer) {}

    /** A step has failed for a reason that an operator can read. */
    private static final class Obstacle extends RuntimeException {
        private static final long serialVersionUID = 1;

        Obstacle(String reason) {
            super(reason);
        }
    }

    static String reasonOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    CompletableFuture<MessageLedger> readOwn() {
        return network.read(MessageLedger.query())
                .thenCompose(answer -> introduced(self, MessageLedger.decode(answer.value())))
                .thenApply(own -> own.orElseThrow(() -> new Obstacle(self + " is below feature level 13")));
    }

    private CompletableFuture<Optional<MessageLedger>> introduced(ShardId shard, MessageLedger ledger) {
        if (ledger.log().isPresent()) {
            return CompletableFuture.completedFuture(Optional.of(ledger));
        }
        return network.logOf(shard)
                .thenCompose(log -> log.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : commit(shard, new Introduce(log.get()))
                                .thenApply(answer -> Optional.of(MessageLedger.decode(answer))));
    }

    /**
     * Reads a receiver's ledger, and returns to the queue what that has lost.
     *
     * @param first true if the lane waits for the result before it sends a batch
     */
    CompletableFuture<Compared> compare(MessageLedger own, ShardId receiver, Bytes keys, boolean first) {
        return network.query(receiver, MessageLedger.query())
                .thenApply(answer -> MessageLedger.decode(answer.value()))
                .thenCompose(ledger -> introduced(receiver, ledger)
                        .thenCompose(peer -> checkForks(own, receiver, keys, peer.orElse(ledger), first)
                                .thenApply(_ -> peer)))
                .thenCompose(peer -> {
                    List<Channel> channels =
                            MessageLedger.channelsTo(own.channels(), peer.flatMap(MessageLedger::log), keys);
                    List<Tally> delivered = channels.stream()
                            .flatMap(channel -> channel.delivered().stream())
                            .toList();
                    Compared compared = new Compared(own, peer);
                    if (peer.isEmpty() && !delivered.isEmpty()) {
                        throw new Obstacle(
                                "it is below feature level 13 again; run 'quorate shards upgrade " + receiver + "'");
                    } else if (peer.isEmpty()
                            || delivered.stream().allMatch(Marks.of(peer.get().marks())::reach)) {
                        return CompletableFuture.completedFuture(compared);
                    }
                    Peer behind = new Peer(peer.get().log().orElseThrow(), receiver.value(), 0);
                    List<OriginMarks> marks = peer.get().marks().stream()
                            .filter(of -> own.sent().stream()
                                    .anyMatch(sent -> Origins.inOneSeries(sent.origin(), of.origin())))
                            .toList();
                    return rewind(behind, keys, marks, 0).thenApply(done -> compared);
                });
    }

    private CompletableFuture<Void> checkForks(
            MessageLedger own, ShardId name, Bytes keys, MessageLedger peer, boolean first) {
        ForkCheck.Receiver receiver = new ForkCheck.Receiver(name, peer.log().orElse(NO_LOG), keys);
        List<OriginMarks> marks = peer.marks();
        return ForkCheck.run(this, own, receiver, marks, first)
                .thenCompose(_ -> first ? UndecidedMessages.report(this, own, receiver, marks) : DONE);
    }

    private CompletableFuture<Void> rewind(Peer receiver, Bytes keys, List<OriginMarks> marks, long fromRow) {
        return commit(self, new Rewind(receiver, keys, marks, self.value(), fromRow))
                .thenCompose(
                        next -> next.isEmpty() ? DONE : rewind(receiver, keys, marks, new TupleReader(next).integer()));
    }

    /**
     * Records the messages that this shard has applied, and whose senders have gone back.
     *
     * @param route the ledgers of all shards, each read after {@code own}
     * @return true if there are any
     */
    CompletableFuture<Boolean> audit(MessageLedger own, Map<ShardId, MessageLedger> route) {
        List<Imbalance.Undone> found = RouteAudit.undoneAt(self, own, route);
        // The origins of a series join one loss, and must do so in the order of the ledger.
        CompletableFuture<?> recorded = DONE;
        for (Imbalance.Undone it : found) {
            Disown command = new Disown(it.origin(), it.after(), it.upTo(), it.sender(), it.receiver(), it.count());
            recorded = recorded.thenCompose(_ -> commit(self, command));
        }
        return recorded.thenApply(done -> !found.isEmpty());
    }

    /**
     * Lists and reports the shard's losses, and only then lets its journals shrink.
     *
     * @param peers empty while the route is unknown, as it is after each start; any shard may then need the journals
     * @param steady the peers that have answered for long enough that their checks no longer need the journals
     */
    CompletableFuture<Void> tidy(MessageLedger own, Collection<ShardId> peers, Collection<ShardId> steady) {
        long dueMillis = network.wallClockMillis() - KEEP_MILLIS - SLACK_MILLIS;
        boolean full = own.journals().stream().anyMatch(journal -> journal.bytes() > MAX_BYTES);
        boolean old = own.journals().stream()
                .anyMatch(journal -> journal.bytes() > KEEP_BYTES + SLACK_BYTES
                        || journal.bytes() > 0 && journal.oldestMillis() < dueMillis);
        boolean due = full || old && !peers.isEmpty() && steady.containsAll(peers);
        return each(own.losses(), this::report)
                .thenCompose(done -> due ? standbys(peers, steady).thenCompose(this::forget) : DONE);
    }

    private CompletableFuture<?> report(Loss loss) {
        if (loss.search().isPresent()) {
            return commit(self, new AdvanceLoss(loss.id(), LossStep.LIST))
                    .thenCompose(next -> next.isEmpty()
                            ? DONE
                            : report(Loss.CODEC.decode(next)).thenRun(() -> {}));
        }
        return loss.reported()
                ? DONE
                : network.reportLoss(loss.id(), loss.describe(self.value()))
                        .thenCompose(done -> commit(self, new AdvanceLoss(loss.id(), LossStep.REPORT)));
    }

    /** A peer that does not answer, or has only just returned, may lack anything. */
    private CompletableFuture<List<Standbys>> standbys(Collection<ShardId> peers, Collection<ShardId> steady) {
        List<CompletableFuture<Optional<Standbys>>> asked = peers.stream()
                .map(peer -> network.confirmedByStandbys(peer)
                        .thenApply(lsn -> steady.contains(peer) ? lsn : Optional.of(Lsn.ZERO))
                        .exceptionally(unknown -> Optional.of(Lsn.ZERO))
                        .thenApply(lsn -> lsn.map(it -> new Standbys(peer.value(), it.value()))))
                .toList();
        return each(asked, answer -> answer)
                .thenApply(done ->
                        asked.stream().flatMap(answer -> answer.join().stream()).toList());
    }

    private CompletableFuture<Void> forget(List<Standbys> standbys) {
        return commit(self, new Forget(KEEP_BYTES, KEEP_MILLIS, standbys, MAX_BYTES))
                .thenCompose(more -> Forget.ANSWER.decode(more) ? forget(standbys) : DONE);
    }

    static <T> CompletableFuture<Void> each(List<T> items, Function<T, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(items.stream().map(step).toArray(CompletableFuture<?>[]::new));
    }

    CompletableFuture<Bytes> commit(ShardId shard, Messages.Request command) {
        return network.append(shard, command.encode()).thenApply(outcome -> {
            Lane.failureOf(outcome).ifPresent(reason -> {
                throw new Obstacle(reason);
            });
            return ((AppendOutcome.Committed) outcome).result().value();
        });
    }
}
